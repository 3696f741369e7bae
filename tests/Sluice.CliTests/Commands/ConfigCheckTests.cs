using System.Text;
using Sluice.Security.Tls;
using Xunit;

namespace Sluice.CliTests.Commands;

public sealed class ConfigCheckTests : IDisposable
{
    private const string Tls = "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:SSL\ninter.broker.listener.name=PLAINTEXT\n";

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
    [InlineData("sasl.oauthbearer.jwks.endpoint.url=https://localhost/", "sasl.oauthbearer.expected.issuer", "won't start")]
    public void What_is_hardly_meant_gets_a_warning(string lines, string setting, string words)
    {
        string[] row = Assert.Single(Check(lines)).Split('\t');

        Assert.Equal((setting, "warning"), (row[0], row[1]));
        Assert.Contains(words, row[3], StringComparison.Ordinal);
    }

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

    private string[] Check(string lines)
    {
        File.WriteAllText(_folder["server.properties"], $"""
            process.roles=broker,controller
            node.id=1
            listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
            controller.listener.names=CONTROLLER
            controller.quorum.bootstrap.servers=localhost:9093,localhost:9095
            {lines.Replace("$FILE", Name("server.properties"), StringComparison.Ordinal)}
            """, Encoding.Unicode);
        ProgramResult result = new RunningCommand(["config", "check", _folder["server.properties"]]).Wait();
        Assert.True(result.ExitCode == 0, result.ToString());
        return [.. result.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries).Skip(1)];
    }
}
