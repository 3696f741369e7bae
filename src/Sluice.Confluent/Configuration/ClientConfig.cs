#nullable disable

namespace Sluice.Confluent;

/// <summary>The settings that all clients have. A property is null until it is set.</summary>
public class ClientConfig : Config
{
    public ClientConfig() { }

    public ClientConfig(ClientConfig config) : base(config) { }

    public ClientConfig(IDictionary<string, string> config) : base(config) { }

    public Acks? Acks { get => GetChoice<Acks>("acks"); set => SetObject("acks", value); }
    public bool? AllowAutoCreateTopics { get => GetBool("allow.auto.create.topics"); set => SetObject("allow.auto.create.topics", value); }
    public int? ApiVersionFallbackMs { get => GetInt("api.version.fallback.ms"); set => SetObject("api.version.fallback.ms", value); }
    public bool? ApiVersionRequest { get => GetBool("api.version.request"); set => SetObject("api.version.request", value); }
    public int? ApiVersionRequestTimeoutMs
    { get => GetInt("api.version.request.timeout.ms"); set => SetObject("api.version.request.timeout.ms", value); }
    public string BootstrapServers { get => Get("bootstrap.servers"); set => SetObject("bootstrap.servers", value); }
    public BrokerAddressFamily? BrokerAddressFamily
    { get => GetChoice<BrokerAddressFamily>("broker.address.family"); set => SetObject("broker.address.family", value); }
    public int? BrokerAddressTtl { get => GetInt("broker.address.ttl"); set => SetObject("broker.address.ttl", value); }
    public string BrokerVersionFallback { get => Get("broker.version.fallback"); set => SetObject("broker.version.fallback", value); }
    public ClientDnsLookup? ClientDnsLookup
    { get => GetChoice<ClientDnsLookup>("client.dns.lookup"); set => SetObject("client.dns.lookup", value); }
    public string ClientId { get => Get("client.id"); set => SetObject("client.id", value); }
    public string ClientRack { get => Get("client.rack"); set => SetObject("client.rack", value); }
    public int? ConnectionsMaxIdleMs { get => GetInt("connections.max.idle.ms"); set => SetObject("connections.max.idle.ms", value); }
    public string Debug { get => Get("debug"); set => SetObject("debug", value); }
    public bool? EnableMetricsPush { get => GetBool("enable.metrics.push"); set => SetObject("enable.metrics.push", value); }
    public bool? EnableRandomSeed { get => GetBool("enable.random.seed"); set => SetObject("enable.random.seed", value); }
    public bool? EnableSaslOauthbearerUnsecureJwt
    { get => GetBool("enable.sasl.oauthbearer.unsecure.jwt"); set => SetObject("enable.sasl.oauthbearer.unsecure.jwt", value); }
    public bool? EnableSslCertificateVerification
    { get => GetBool("enable.ssl.certificate.verification"); set => SetObject("enable.ssl.certificate.verification", value); }
    public string HttpsCaLocation { get => Get("https.ca.location"); set => SetObject("https.ca.location", value); }
    public string HttpsCaPem { get => Get("https.ca.pem"); set => SetObject("https.ca.pem", value); }
    public int? InternalTerminationSignal
    { get => GetInt("internal.termination.signal"); set => SetObject("internal.termination.signal", value); }
    public bool? LogConnectionClose { get => GetBool("log.connection.close"); set => SetObject("log.connection.close", value); }
    public bool? LogQueue { get => GetBool("log.queue"); set => SetObject("log.queue", value); }
    public bool? LogThreadName { get => GetBool("log.thread.name"); set => SetObject("log.thread.name", value); }
    public int? MaxInFlight { get => GetInt("max.in.flight"); set => SetObject("max.in.flight", value); }
    public int? MessageCopyMaxBytes { get => GetInt("message.copy.max.bytes"); set => SetObject("message.copy.max.bytes", value); }
    public int? MessageMaxBytes { get => GetInt("message.max.bytes"); set => SetObject("message.max.bytes", value); }
    public int? MetadataMaxAgeMs { get => GetInt("metadata.max.age.ms"); set => SetObject("metadata.max.age.ms", value); }
    public int? MetadataRecoveryRebootstrapTriggerMs
    { get => GetInt("metadata.recovery.rebootstrap.trigger.ms"); set => SetObject("metadata.recovery.rebootstrap.trigger.ms", value); }
    public MetadataRecoveryStrategy? MetadataRecoveryStrategy
    { get => GetChoice<MetadataRecoveryStrategy>("metadata.recovery.strategy"); set => SetObject("metadata.recovery.strategy", value); }
    public string PluginLibraryPaths { get => Get("plugin.library.paths"); set => SetObject("plugin.library.paths", value); }
    public int? ReceiveMessageMaxBytes { get => GetInt("receive.message.max.bytes"); set => SetObject("receive.message.max.bytes", value); }
    public int? ReconnectBackoffMaxMs { get => GetInt("reconnect.backoff.max.ms"); set => SetObject("reconnect.backoff.max.ms", value); }
    public int? ReconnectBackoffMs { get => GetInt("reconnect.backoff.ms"); set => SetObject("reconnect.backoff.ms", value); }
    public int? RetryBackoffMaxMs { get => GetInt("retry.backoff.max.ms"); set => SetObject("retry.backoff.max.ms", value); }
    public int? RetryBackoffMs { get => GetInt("retry.backoff.ms"); set => SetObject("retry.backoff.ms", value); }
    public string SaslKerberosKeytab { get => Get("sasl.kerberos.keytab"); set => SetObject("sasl.kerberos.keytab", value); }
    public string SaslKerberosKinitCmd { get => Get("sasl.kerberos.kinit.cmd"); set => SetObject("sasl.kerberos.kinit.cmd", value); }
    public int? SaslKerberosMinTimeBeforeRelogin
    { get => GetInt("sasl.kerberos.min.time.before.relogin"); set => SetObject("sasl.kerberos.min.time.before.relogin", value); }
    public string SaslKerberosPrincipal { get => Get("sasl.kerberos.principal"); set => SetObject("sasl.kerberos.principal", value); }
    public string SaslKerberosServiceName
    { get => Get("sasl.kerberos.service.name"); set => SetObject("sasl.kerberos.service.name", value); }
    public SaslMechanism? SaslMechanism { get => GetChoice<SaslMechanism>("sasl.mechanism"); set => SetObject("sasl.mechanism", value); }
    public SaslOauthbearerAssertionAlgorithm? SaslOauthbearerAssertionAlgorithm
    {
        get => GetChoice<SaslOauthbearerAssertionAlgorithm>("sasl.oauthbearer.assertion.algorithm");
        set => SetObject("sasl.oauthbearer.assertion.algorithm", value);
    }
    public string SaslOauthbearerAssertionClaimAud
    { get => Get("sasl.oauthbearer.assertion.claim.aud"); set => SetObject("sasl.oauthbearer.assertion.claim.aud", value); }
    public int? SaslOauthbearerAssertionClaimExpSeconds
    {
        get => GetInt("sasl.oauthbearer.assertion.claim.exp.seconds");
        set => SetObject("sasl.oauthbearer.assertion.claim.exp.seconds", value);
    }
    public string SaslOauthbearerAssertionClaimIss
    { get => Get("sasl.oauthbearer.assertion.claim.iss"); set => SetObject("sasl.oauthbearer.assertion.claim.iss", value); }
    public bool? SaslOauthbearerAssertionClaimJtiInclude
    {
        get => GetBool("sasl.oauthbearer.assertion.claim.jti.include");
        set => SetObject("sasl.oauthbearer.assertion.claim.jti.include", value);
    }
    public int? SaslOauthbearerAssertionClaimNbfSeconds
    {
        get => GetInt("sasl.oauthbearer.assertion.claim.nbf.seconds");
        set => SetObject("sasl.oauthbearer.assertion.claim.nbf.seconds", value);
    }
    public string SaslOauthbearerAssertionClaimSub
    { get => Get("sasl.oauthbearer.assertion.claim.sub"); set => SetObject("sasl.oauthbearer.assertion.claim.sub", value); }
    public string SaslOauthbearerAssertionFile
    { get => Get("sasl.oauthbearer.assertion.file"); set => SetObject("sasl.oauthbearer.assertion.file", value); }
    public string SaslOauthbearerAssertionJwtTemplateFile
    { get => Get("sasl.oauthbearer.assertion.jwt.template.file"); set => SetObject("sasl.oauthbearer.assertion.jwt.template.file", value); }
    public string SaslOauthbearerAssertionPrivateKeyFile
    { get => Get("sasl.oauthbearer.assertion.private.key.file"); set => SetObject("sasl.oauthbearer.assertion.private.key.file", value); }
    public string SaslOauthbearerAssertionPrivateKeyPassphrase
    {
        get => Get("sasl.oauthbearer.assertion.private.key.passphrase");
        set => SetObject("sasl.oauthbearer.assertion.private.key.passphrase", value);
    }
    public string SaslOauthbearerAssertionPrivateKeyPem
    { get => Get("sasl.oauthbearer.assertion.private.key.pem"); set => SetObject("sasl.oauthbearer.assertion.private.key.pem", value); }
    public string SaslOauthbearerClientId
    { get => Get("sasl.oauthbearer.client.id"); set => SetObject("sasl.oauthbearer.client.id", value); }
    public string SaslOauthbearerClientSecret
    { get => Get("sasl.oauthbearer.client.secret"); set => SetObject("sasl.oauthbearer.client.secret", value); }
    public string SaslOauthbearerConfig { get => Get("sasl.oauthbearer.config"); set => SetObject("sasl.oauthbearer.config", value); }
    public string SaslOauthbearerExtensions
    { get => Get("sasl.oauthbearer.extensions"); set => SetObject("sasl.oauthbearer.extensions", value); }
    public SaslOauthbearerGrantType? SaslOauthbearerGrantType
    { get => GetChoice<SaslOauthbearerGrantType>("sasl.oauthbearer.grant.type"); set => SetObject("sasl.oauthbearer.grant.type", value); }
    public SaslOauthbearerMetadataAuthenticationType? SaslOauthbearerMetadataAuthenticationType
    {
        get => GetChoice<SaslOauthbearerMetadataAuthenticationType>("sasl.oauthbearer.metadata.authentication.type");
        set => SetObject("sasl.oauthbearer.metadata.authentication.type", value);
    }
    public SaslOauthbearerMethod? SaslOauthbearerMethod
    { get => GetChoice<SaslOauthbearerMethod>("sasl.oauthbearer.method"); set => SetObject("sasl.oauthbearer.method", value); }
    public string SaslOauthbearerScope { get => Get("sasl.oauthbearer.scope"); set => SetObject("sasl.oauthbearer.scope", value); }
    public string SaslOauthbearerSubClaimName
    { get => Get("sasl.oauthbearer.sub.claim.name"); set => SetObject("sasl.oauthbearer.sub.claim.name", value); }
    public string SaslOauthbearerTokenEndpointUrl
    { get => Get("sasl.oauthbearer.token.endpoint.url"); set => SetObject("sasl.oauthbearer.token.endpoint.url", value); }
    public string SaslPassword { get => Get("sasl.password"); set => SetObject("sasl.password", value); }
    public string SaslUsername { get => Get("sasl.username"); set => SetObject("sasl.username", value); }
    public SecurityProtocol? SecurityProtocol
    { get => GetChoice<SecurityProtocol>("security.protocol"); set => SetObject("security.protocol", value); }
    public int? SocketConnectionSetupTimeoutMs
    { get => GetInt("socket.connection.setup.timeout.ms"); set => SetObject("socket.connection.setup.timeout.ms", value); }
    public bool? SocketKeepaliveEnable { get => GetBool("socket.keepalive.enable"); set => SetObject("socket.keepalive.enable", value); }
    public int? SocketMaxFails { get => GetInt("socket.max.fails"); set => SetObject("socket.max.fails", value); }
    public bool? SocketNagleDisable { get => GetBool("socket.nagle.disable"); set => SetObject("socket.nagle.disable", value); }
    public int? SocketReceiveBufferBytes
    { get => GetInt("socket.receive.buffer.bytes"); set => SetObject("socket.receive.buffer.bytes", value); }
    public int? SocketSendBufferBytes { get => GetInt("socket.send.buffer.bytes"); set => SetObject("socket.send.buffer.bytes", value); }
    public int? SocketTimeoutMs { get => GetInt("socket.timeout.ms"); set => SetObject("socket.timeout.ms", value); }
    public string SslCaCertificateStores { get => Get("ssl.ca.certificate.stores"); set => SetObject("ssl.ca.certificate.stores", value); }
    public string SslCaLocation { get => Get("ssl.ca.location"); set => SetObject("ssl.ca.location", value); }
    public string SslCaPem { get => Get("ssl.ca.pem"); set => SetObject("ssl.ca.pem", value); }
    public string SslCertificateLocation { get => Get("ssl.certificate.location"); set => SetObject("ssl.certificate.location", value); }
    public string SslCertificatePem { get => Get("ssl.certificate.pem"); set => SetObject("ssl.certificate.pem", value); }
    public string SslCipherSuites { get => Get("ssl.cipher.suites"); set => SetObject("ssl.cipher.suites", value); }
    public string SslCrlLocation { get => Get("ssl.crl.location"); set => SetObject("ssl.crl.location", value); }
    public string SslCurvesList { get => Get("ssl.curves.list"); set => SetObject("ssl.curves.list", value); }
    public SslEndpointIdentificationAlgorithm? SslEndpointIdentificationAlgorithm
    {
        get => GetChoice<SslEndpointIdentificationAlgorithm>("ssl.endpoint.identification.algorithm");
        set => SetObject("ssl.endpoint.identification.algorithm", value);
    }
    public string SslEngineId { get => Get("ssl.engine.id"); set => SetObject("ssl.engine.id", value); }
    public string SslEngineLocation { get => Get("ssl.engine.location"); set => SetObject("ssl.engine.location", value); }
    public string SslKeyLocation { get => Get("ssl.key.location"); set => SetObject("ssl.key.location", value); }
    public string SslKeyPassword { get => Get("ssl.key.password"); set => SetObject("ssl.key.password", value); }
    public string SslKeyPem { get => Get("ssl.key.pem"); set => SetObject("ssl.key.pem", value); }
    public string SslKeystoreLocation { get => Get("ssl.keystore.location"); set => SetObject("ssl.keystore.location", value); }
    public string SslKeystorePassword { get => Get("ssl.keystore.password"); set => SetObject("ssl.keystore.password", value); }
    public string SslProviders { get => Get("ssl.providers"); set => SetObject("ssl.providers", value); }
    public string SslSigalgsList { get => Get("ssl.sigalgs.list"); set => SetObject("ssl.sigalgs.list", value); }
    public int? StatisticsIntervalMs { get => GetInt("statistics.interval.ms"); set => SetObject("statistics.interval.ms", value); }
    public string TopicBlacklist { get => Get("topic.blacklist"); set => SetObject("topic.blacklist", value); }
    public int? TopicMetadataPropagationMaxMs
    { get => GetInt("topic.metadata.propagation.max.ms"); set => SetObject("topic.metadata.propagation.max.ms", value); }
    public int? TopicMetadataRefreshFastIntervalMs
    { get => GetInt("topic.metadata.refresh.fast.interval.ms"); set => SetObject("topic.metadata.refresh.fast.interval.ms", value); }
    public int? TopicMetadataRefreshIntervalMs
    { get => GetInt("topic.metadata.refresh.interval.ms"); set => SetObject("topic.metadata.refresh.interval.ms", value); }
    public bool? TopicMetadataRefreshSparse
    { get => GetBool("topic.metadata.refresh.sparse"); set => SetObject("topic.metadata.refresh.sparse", value); }
}

public enum MetadataRecoveryStrategy { None, Rebootstrap }

public enum BrokerAddressFamily { Any, V4, V6 }

public enum SecurityProtocol { Plaintext, Ssl, SaslPlaintext, SaslSsl }

public enum SslEndpointIdentificationAlgorithm { None, Https }

public enum SaslOauthbearerMethod { Default, Oidc }

public enum SaslOauthbearerGrantType { ClientCredentials, JwtBearer }

public enum SaslOauthbearerAssertionAlgorithm { RS256, ES256 }

public enum SaslOauthbearerMetadataAuthenticationType { None, AzureIMDS, AwsIam }

public enum ClientDnsLookup { UseAllDnsIps, ResolveCanonicalBootstrapServersOnly }

public enum SaslMechanism { Gssapi, Plain, ScramSha256, ScramSha512, OAuthBearer }

public enum Acks { None = 0, Leader = 1, All = -1 }
