using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Amazon.Runtime;
using Sluice.Security.OAuth;
using Xunit;

namespace Sluice.ApplicationTests.HostedKafka;

/// <summary>All credentials are given, because the SDK's search for them would ask the metadata service of the machine.</summary>
public sealed class AmazonMskTests
{
    private const string Tokens = "sasl.mechanism=OAUTHBEARER";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_token_that_is_refused_is_replaced_by_one_with_the_renewed_credentials()
    {
        await using Gateway gateway = await Gateway.StartAsync();
        var role = new Role { Secret = "first" };
        var options = new KafkaClientOptions { GetOAuthToken = new MskIamTokens("eu-west-1", role).GetAsync };
        await using KafkaClient client = gateway.Connect(Tokens, options);
        gateway.Accepts = static login => IsSignedWith("first", login);
        await client.ProduceAsync("orders", "a", Token);

        (role.Secret, gateway.Accepts) = ("second", static login => IsSignedWith("second", login));
        await gateway.Cluster.Network.ResetConnectionsAsync();
        Task record = client.ProduceAsync("orders", "b", Token).AsTask();
        await gateway.Cluster.AdvanceAsync(TimeSpan.FromSeconds(11), Token);
        await record;
    }

    [Fact]
    public async Task A_token_ends_with_its_credentials()
    {
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        OAuthToken brief = await new MskIamTokens("eu-west-1", new Role { Expiration = now.AddMinutes(5).UtcDateTime }).GetAsync(Token);
        OAuthToken usual = await new MskIamTokens("eu-west-1", new BasicAWSCredentials("KEY", "secret")).GetAsync(Token);
        Assert.Equal(now.AddMinutes(5), brief.ExpiresAt);
        Assert.InRange(usual.ExpiresAt, now.AddMinutes(15), TimeProvider.System.GetUtcNow().AddMinutes(15));
    }

    /// <summary>Checks the token by the steps that AWS documents for Signature Version 4, without the SDK.</summary>
    private static bool IsSignedWith(string secret, string login)
    {
        var url = new Uri(Encoding.UTF8.GetString(Base64Url.DecodeFromChars(BearerMessage.Parse(Encoding.UTF8.GetBytes(login)).Token)));
        Dictionary<string, string> query = url.Query[1..].Split('&').Select(static pair => pair.Split('=', 2))
            .ToDictionary(static pair => pair[0], static pair => Uri.UnescapeDataString(pair[1]));
        if (!query.Remove("X-Amz-Signature", out string? signature) || !query.Remove("User-Agent")) return false;
        string time = query["X-Amz-Date"];
        string scope = $"{time[..8]}/eu-west-1/kafka-cluster/aws4_request";
        string canonicalQuery = "Action=kafka-cluster%3AConnect&X-Amz-Algorithm=AWS4-HMAC-SHA256"
            + $"&X-Amz-Credential={Uri.EscapeDataString($"KEY/{scope}")}&X-Amz-Date={time}&X-Amz-Expires=900"
            + $"&X-Amz-Security-Token={Uri.EscapeDataString(Role.Session)}&X-Amz-SignedHeaders=host";
        IEnumerable<string> sent = query.Select(static pair => $"{pair.Key}={Uri.EscapeDataString(pair.Value)}");
        if (string.Join('&', sent.Order(StringComparer.Ordinal)) != canonicalQuery) return false;

        string request = $"GET\n/\n{canonicalQuery}\nhost:kafka.eu-west-1.amazonaws.com\n\nhost\n{Hash("")}";
        byte[] key = scope.Split('/').Aggregate(Encoding.UTF8.GetBytes($"AWS4{secret}"), Sign);
        return signature == Convert.ToHexStringLower(Sign(key, $"AWS4-HMAC-SHA256\n{time}\n{scope}\n{Hash(request)}"));

        static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

        static byte[] Sign(byte[] key, string text) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(text));
    }

    private sealed class Role : AWSCredentials
    {
        public const string Session = "a+b/c==";

        public string Secret { get; set; } = "secret";

        public override ImmutableCredentials GetCredentials() => new("KEY", Secret, Session);
    }
}
