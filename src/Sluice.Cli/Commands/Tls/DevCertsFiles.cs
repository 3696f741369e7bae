using System.Text;
using Sluice.Cli.Commands.Nodes;
using Sluice.Security.Tls;

namespace Sluice.Cli.Commands.Tls;

/// <summary>What <see cref="DevCertsCommand"/> writes. Apache Kafka can use the files too.</summary>
internal sealed class DevCertsFiles
{
    /// <summary>Java needs a password for a key store. It is the permissions of the files that protect the keys.</summary>
    public const string Password = "changeit";

    private readonly List<(string Name, byte[] Content, bool HasKey)> _files = [];
    private readonly string _folder;

    public DevCertsFiles(string folder, string[] hosts, string[] clients, int days)
    {
        _folder = folder;
        var authority = new DevelopmentCertificates(DateTimeOffset.UtcNow, days);
        _files.Add(("ca.pem", Encoding.ASCII.GetBytes(authority.AuthorityPem), false));
        _files.Add(("truststore.p12", authority.ToTrustStore(), false));
        Add("server", authority.IssueNode("CN=server", [.. hosts.Union(["localhost", "127.0.0.1", "::1"])]), $"""
            process.roles=broker,controller
            node.id=1
            log.dirs={FormatPath("data")}
            {string.Join('\n', UpSettings.OneReplica.Select(static name => $"{name}=1"))}

            listeners=SSL://localhost:9092,CONTROLLER://localhost:9093
            listener.security.protocol.map=SSL:SSL,CONTROLLER:SSL
            inter.broker.listener.name=SSL
            controller.listener.names=CONTROLLER
            controller.quorum.bootstrap.servers=localhost:9093

            ssl.client.auth=required
            ssl.principal.mapping.rules=RULE:^CN=([^,]+)$/$1/,DEFAULT
            """);
        foreach (string client in clients)
            Add(client, authority.IssueClient($"CN={client}"), "bootstrap.servers=localhost:9092\nsecurity.protocol=SSL");
    }

    public IEnumerable<string> Names => _files.Select(static file => file.Name);

    public void Write()
    {
        Directory.CreateDirectory(_folder);
        foreach ((string name, byte[] content, bool hasKey) in _files)
        {
            // An old file would keep its permissions, or be a link to another place.
            string path = Path.Combine(_folder, name);
            File.Delete(path);
            var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
            if (hasKey && !OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            using var file = new FileStream(path, options);
            file.Write(content);
        }
    }

    private void Add(string name, IssuedCertificate certificate, string settings)
    {
        _files.Add(($"{name}.pem", Encoding.ASCII.GetBytes(certificate.KeyPem + certificate.CertificatePem), true));
        _files.Add(($"{name}.p12", certificate.ToPkcs12(Password), true));
        _files.Add(($"{name}.properties", Encoding.ASCII.GetBytes($"""
            # Made by 'sluice tls dev-certs', for development only.
            {settings}
            ssl.keystore.type=PEM
            ssl.keystore.location={FormatPath($"{name}.pem")}
            ssl.truststore.type=PEM
            ssl.truststore.location={FormatPath("ca.pem")}

            """), false));
    }

    private string FormatPath(string name) =>
        string.Concat(Path.Combine(_folder, name).Select(static c => c == '\\' ? @"\\" : c is < ' ' or > '~' ? $"\\u{(int)c:x4}" : $"{c}"));
}
