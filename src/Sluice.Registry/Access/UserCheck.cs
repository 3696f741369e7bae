using System.Security.Cryptography;
using System.Text;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Registry.Store;

namespace Sluice.Registry.Access;

/// <summary>Logs in to the cluster as a user, and asks what that user may do. So super users and any authorizer count.</summary>
internal sealed class UserCheck(RegistryOptions options)
{
    /// <summary>The first that tells the authorized operations.</summary>
    private const short MetadataVersion = 8;

    public static byte[] Hash(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));

    public async Task<Rights> RunAsync(string name, string password, CancellationToken cancellation)
    {
        if (options.Users is not { } users)
        {
            bool isRight = CryptographicOperations.FixedTimeEquals(Hash(password), Hash(options.Password!));
            return isRight && name == "admin" ? Rights.All : Rights.None;
        }
        foreach (SaslMechanism mechanism in users.Mechanisms)
        {
            await using var client = new KafkaClient(Configure(users.Config, mechanism, name, password), users.Options);
            try
            {
                await client.PingAsync(cancellation);
                return await AskAsync(client, cancellation);
            }
            catch (KafkaException e) when (e.Error.Code == ErrorCode.SaslAuthenticationFailed)
            {
                // The user may have a password for the next mechanism.
            }
        }
        return Rights.None;
    }

    private static ClientConfig Configure(ClientConfig shared, SaslMechanism mechanism, string name, string password)
    {
        var config = new ClientConfig { ClientId = "sluice-registry" };
        foreach ((string key, string value) in shared)
        {
            if (!key.StartsWith("sasl.", StringComparison.Ordinal)) config.Set(key, value);
        }

        // Without SASL, the cluster would not look at the password.
        bool hasTls = shared.SecurityProtocol is SecurityProtocol.Ssl or SecurityProtocol.SaslSsl;
        config.SecurityProtocol = hasTls ? SecurityProtocol.SaslSsl : SecurityProtocol.SaslPlaintext;
        (config.SaslMechanism, config.SaslUsername, config.SaslPassword) = (mechanism, name, password);
        return config;
    }

    private async Task<Rights> AskAsync(KafkaClient client, CancellationToken cancellation)
    {
        var request = new MetadataRequest
        {
            Topics = [new() { Name = options.Topic }], AllowAutoTopicCreation = false, IncludeTopicAuthorizedOperations = true,
        };
        IReadOnlyList<BrokerDescription> brokers = (await client.Admin.DescribeClusterAsync(cancellation)).Brokers;

        // Some of them may be down, or have addresses that don't work from here.
        await foreach (Task<MetadataResponse> asked in Task.WhenEach(brokers.Select(
            broker => client.SendAsync<MetadataResponse>(broker, ApiKey.Metadata, MetadataVersion, request, cancellation))))
        {
            if (!asked.IsCompletedSuccessfully || (await asked).Topics is not [{ TopicAuthorizedOperations: var allowed }]) continue;
            return Rights.LogIn | Grant(AclOperation.Read, Rights.Read) | Grant(AclOperation.Write, Rights.Read | Rights.Write);

            Rights Grant(AclOperation operation, Rights rights) => (allowed & (1 << (int)operation)) != 0 ? rights : Rights.None;
        }
        throw new IOException("No broker has told the user's permissions. That needs Kafka 2.3.");
    }
}
