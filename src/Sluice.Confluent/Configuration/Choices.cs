namespace Sluice.Confluent;

// The values of the settings that offer a choice. Their numbers are those of Confluent.Kafka.

public enum Partitioner { Random, Consistent, ConsistentRandom, Murmur2, Murmur2Random }

public enum AutoOffsetReset { Latest, Earliest, Error }

public enum MetadataRecoveryStrategy { None, Rebootstrap }

public enum BrokerAddressFamily { Any, V4, V6 }

public enum SecurityProtocol { Plaintext, Ssl, SaslPlaintext, SaslSsl }

public enum SslEndpointIdentificationAlgorithm { None, Https }

public enum SaslOauthbearerMethod { Default, Oidc }

public enum SaslOauthbearerGrantType { ClientCredentials, JwtBearer }

public enum SaslOauthbearerAssertionAlgorithm { RS256, ES256 }

public enum SaslOauthbearerMetadataAuthenticationType { None, AzureIMDS, AwsIam }

public enum PartitionAssignmentStrategy { Range, RoundRobin, CooperativeSticky }

public enum GroupProtocol { Classic, Consumer }

public enum IsolationLevel { ReadUncommitted, ReadCommitted }

public enum CompressionType { None, Gzip, Snappy, Lz4, Zstd }

public enum ClientDnsLookup { UseAllDnsIps, ResolveCanonicalBootstrapServersOnly }

public enum SaslMechanism { Gssapi, Plain, ScramSha256, ScramSha512, OAuthBearer }

public enum Acks { None = 0, Leader = 1, All = -1 }
