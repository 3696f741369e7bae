using System.Text;
using Sluice.Security.Tls;
using Xunit;

namespace Sluice.CliTests.Commands;

public sealed class ConfigCheckTests : IDisposable
{
    private const string Tls = "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:SSL\ninter.broker.listener.name=PLAINTEXT\n";
    private const string OAuth = "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT\n"
        + "inter.broker.listener.name=PLAINTEXT\nsasl.enabled.mechanisms=OAUTHBEARER\n" + Keys;

    private const string Keys = "sasl.oauthbearer.jwks.endpoint.url=https://localhost/\n";
    private const string Issuer = "sasl.oauthbearer.expected.issuer";
    private const string TrustStore = "ssl.truststore.location";

    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("log.dirs=\"/srv/kafka\"", "log.dirs", "quotes")]
    [InlineData("log.dirs=/srv/kafka # the big disk", "log.dirs", "comment")]
    [InlineData(@"log.dirs=C:\kafka\data", "log.dirs", "backslash")]
    [InlineData("log.dirs=~/kafka", "log.dirs", "No shell")]
    [InlineData("num.partitions=3\nnum.partitions=1", "num.partitions", "sets it again")]
    [InlineData("listener.name.plaintext.ssl.keystore.location=/nowhere.p12", "listener.name.plaintext.ssl.keystore.location", "exist")]
    [InlineData(Tls + "ssl.keystore.location=$FILE", "ssl.keystore.location", "would not start")]
    public void What_is_hardly_meant_gets_a_warning(string lines, string setting, string words)
    {
        string[] row = Assert.Single(Check(lines)).Split('\t');

        Assert.Equal((setting, "warning"), (row[0], row[1]));
        Assert.Contains(words, row[3], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(OAuth, Issuer)]
    [InlineData($"{OAuth}listener.name.controller.{Issuer}=a", Issuer)]
    [InlineData($"{Tls}ssl.client.auth=required", TrustStore)]
    [InlineData($"{Tls}{Keys}ssl.client.auth=requested", TrustStore)]
    [InlineData($"{Tls}ssl.client.auth=required\nssl.keystore.location=/nowhere.p12", TrustStore)]
    public void A_listener_that_would_let_strangers_in_is_an_error_on_any_machine(string lines, string setting)
    {
        string row = Assert.Single(Check(lines, exitCode: 1), one => one.StartsWith($"{setting}\t", StringComparison.Ordinal));

        Assert.Matches($"\terror\t.*Add the line {setting}=", row);
    }

    [Fact]
    public void An_open_listener_hides_no_warning_about_the_file_of_another_setting() => Assert.Equal(
        [$"{TrustStore} error", "ssl.keystore.location warning"],
        Check($"{Tls}ssl.client.auth=required\nssl.keystore.location=/nowhere.p12", exitCode: 1)
            .Select(static row => string.Join(' ', row.Split('\t')[..2])));

    [Theory]
    [InlineData(Keys)]
    [InlineData($"{OAuth}listener.name.plaintext.oauthbearer.{Issuer}=a")]
    [InlineData($"{OAuth}sasl.oauthbearer.allow.unverified.issuer=true")]
    [InlineData($"{Tls}{Keys}ssl.client.auth=required\nlistener.name.plaintext.{TrustStore}=$FILE")]
    public void A_listener_that_says_whom_it_trusts_passes(string lines) => Assert.Empty(Check(lines));

    [Fact]
    public void A_file_that_names_no_folder_gets_a_warning() =>
        Assert.Matches("^log.dirs\twarning\t.*/tmp/kafka-logs", Assert.Single(Check("", folder: "")));

    [Fact]
    public void Settings_and_certificates_in_UTF16_pass()
    {
        var authority = new DevelopmentCertificates(DateTimeOffset.UtcNow);
        IssuedCertificate own = authority.IssueNode("CN=node", "localhost");
        File.WriteAllText(_folder["node.pem"], (own.KeyPem + own.CertificatePem).ReplaceLineEndings("\r\n"), Encoding.Unicode);
        File.WriteAllText(_folder["ca.pem"], authority.AuthorityPem, Encoding.Unicode);

        Assert.Empty(Check($"{Tls}ssl.keystore.location={Name("node.pem")}\nssl.truststore.location={Name("ca.pem")}"));
    }

    private string Name(string file) => _folder[file].Replace('\\', '/');

    private string[] Check(string lines, int exitCode = 0, string folder = "log.dir=/srv/sluice")
    {
        File.WriteAllText(_folder["server.properties"], $"""
            process.roles=broker,controller
            node.id=1
            listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
            controller.listener.names=CONTROLLER
            controller.quorum.bootstrap.servers=localhost:9093,localhost:9095
            {folder}
            {lines.Replace("$FILE", Name("server.properties"), StringComparison.Ordinal)}
            """, Encoding.Unicode);
        ProgramResult result = new RunningCommand(["config", "check", _folder["server.properties"]]).Wait();
        Assert.True(result.ExitCode == exitCode, result.ToString());
        return [.. result.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries).Skip(1)];
    }
}
