using Sluice.Cli.Commands.Doctor;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Support.Clients;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Commands;

public sealed class FailedLoginTests
{
    private const string Doctor = "doctor --timeout 10m";

    [Theory]
    [InlineData(Doctor, "", 0, "This user sees 0 topics")]
    [InlineData(Doctor, "security.protocol=SASL_PLAINTEXT", 5, "expects TLS")]
    [InlineData(Doctor, "security.protocol=SSL", 4, "expects a login. Set security.protocol=SASL_SSL")]
    [InlineData(Doctor, "ssl.truststore.certificates=", 4, "does not accept the certificate")]
    [InlineData(Doctor, "sasl.mechanism=SCRAM-SHA-256", 4, "Set sasl.mechanism to one of: PLAIN.")]
    [InlineData(Doctor, "sasl.password=hunter3", 4, "has refused the login with PLAIN")]
    [InlineData("topic list", "sasl.password=hunter3", 4, "Check the name of the user and the password.")]
    [InlineData("topic list", "sasl.mechanism=SCRAM-SHA-256", 4, "does not offer SCRAM-SHA-256")]
    [InlineData("topic create a", "", 4, "Cannot create")]
    [InlineData("kafka-topics --list", "sasl.password=hunter3", 1, "topic command : Authentication failed: Invalid username or password\n")]
    [InlineData("kafka-topics --list", "ssl.truststore.certificates=", 1, "errors.SslAuthenticationException: SSL handshake failed\n")]
    [InlineData("kafka-console-consumer --topic a", "sasl.password=hunter3", 0, "SaslAuthenticationException: Authentication failed")]
    [Trait("Category", "Slow")]
    public async Task A_command_says_why_it_does_not_get_in(string command, string setting, int exitCode, string expected)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(Secure, TestContext.Current.CancellationToken);
        using var directory = new TemporaryDirectory();
        IEnumerable<string> lines = cluster.CreateClientConfig("alice").Select(static one => $"{one.Key}={one.Value.Replace('\n', ' ')}");
        string[] patience = ["default.api.timeout.ms=600000", "socket.connection.setup.timeout.ms=600000"];
        File.WriteAllLines(directory["settings"], [.. lines, .. patience, setting]);

        ProgramResult result = await Task.Run(
            () => RunningCommand.Run($"{command} --bootstrap-server {cluster.BootstrapServers} --command-config {directory["settings"]}"));

        Assert.True(result.ExitCode == exitCode && result.ToString().Contains(expected, StringComparison.Ordinal), result.ToString());
        Assert.DoesNotContain("hunter", result.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_outage_of_the_provider_of_tokens_is_not_blamed_on_the_cluster()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            static options => (options.User("alice", "a").SaslMechanisms, options.UseTcp) = ([SaslMechanism.OAuthBearer], true),
            TestContext.Current.CancellationToken);
        using var directory = new TemporaryDirectory();
        File.WriteAllLines(directory["settings"],
        [
            "security.protocol=SASL_PLAINTEXT", "sasl.mechanism=OAUTHBEARER", "sasl.oauthbearer.token.endpoint.url=http://127.0.0.1:1",
            "sasl.oauthbearer.client.credentials.client.id=a", "sasl.oauthbearer.client.credentials.client.secret=b",
            "default.api.timeout.ms=600000", "socket.connection.setup.timeout.ms=600000",
        ]);

        ProgramResult result = await Task.Run(
            () => RunningCommand.Run($"topic list -b {cluster.BootstrapServers} --command-config {directory["settings"]}"));

        Assert.StartsWith("error: The cluster responds, but the OAuth provider does not.", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("AWS_MSK_IAM", "Check the credentials for your cloud")]
    [InlineData("OAUTHBEARER", "Check the credentials for your cloud")]
    [InlineData("GSSAPI", "Check its address")]
    public void A_cloud_that_gives_no_token_is_not_taken_for_a_wrong_address(string mechanism, string advice)
    {
        ClientProperties settings = new ClientProperties().Set("security.protocol", "SASL_SSL").Set("sasl.mechanism", mechanism);
        Assert.Contains(advice, new ChosenCluster(settings, null).DescribeFailedProvider("No token."), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(-1, "has expired")]
    [InlineData(27, "expires in")]
    [InlineData(29, "is valid for 28 more days")]
    public void The_doctor_warns_four_weeks_before_a_certificate_expires(int days, string expected)
    {
        var certificate = new CertificateDescription("CN=a", "CN=b", DateTimeOffset.UtcNow.AddDays(days).AddHours(-1));
        Finding finding = SecurityFindings.JudgeCertificate(certificate, "broker 1");
        Assert.Equal(days > 28 ? Verdict.Ok : Verdict.Warning, finding.Verdict);
        Assert.Contains(expected, finding.Message, StringComparison.Ordinal);
    }

    private static void Secure(TestClusterOptions options)
    {
        options.User("alice", "hunter2").SaslMechanisms = [SaslMechanism.Plain];
        (options.UseTcp, options.UseTls, options.UseAuthorizer) = (true, true, true);
    }
}
