using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Npgsql;
using Sluice.Operations.Reporting;
using Sluice.Pipes.Postgres;
using Sluice.PipeTests.FromPostgres;
using Xunit;

namespace Sluice.PipeTests;

public sealed class PostgresAddressTests
{
    [Theory]
    [InlineData("postgres://app@db/shop", "db 5432 shop app ")]
    [InlineData("postgresql://app:p%40ss@db:6000/my%20shop", "db 6000 my shop app p@ss")]
    [InlineData("postgres://app:12/a@b@[::1]:6000/shop", "::1 6000 shop app 12/a@b")]
    [InlineData("postgres://app:a://b@db/shop", "db 5432 shop app a://b")]
    [InlineData("postgres://app@[::1]", "::1 5432 app app ")]
    [InlineData("postgres://app:a:b@/a/b?&port=7&password=c=d?", "localhost 7 a/b app c=d?")]
    [InlineData("postgres://app@one:1,two:2/shop", "one:1,two:2 5432 shop app ")]
    [InlineData("postgres:///shop?host=/run/postgresql&user=a@b", "/run/postgresql 5432 shop a@b ")]
    public void A_URL_is_read_as_psql_reads_it(string url, string expected)
    {
        NpgsqlConnectionStringBuilder read = PostgresAddress.Parse(url, "p", _ => null).CreateSettings();

        Assert.Equal(expected, $"{read.Host} {read.Port} {read.Database} {read.Username} {read.Password}");
    }

    [Fact]
    public void Variables_give_what_the_URL_leaves_out()
    {
        var variables = new Dictionary<string, string> { ["PGPASSWORD"] = "secret", ["PGSSLMODE"] = "verify-full", ["PGUSER"] = "other" };

        PostgresAddress address = PostgresAddress.Parse("postgres://app@db/shop", "p", variables.GetValueOrDefault);

        Assert.True(address.CreateSettings() is { Username: "app", Password: "secret", SslMode: SslMode.VerifyFull });
        Assert.Equal("the database \"shop\" at db:5432", address.ToString());
    }

    [Theory]
    [InlineData("Host=db;Password=secret")]
    [InlineData("postgres://app:secret")]
    [InlineData("postgres://one:1,two:secret/shop")]
    [InlineData("postgres://db/shop?secret")]
    [InlineData("mysql://app:secret@db/shop")]
    [InlineData("postgres://app:secret?x@db/shop")]
    [InlineData("postgres://app:1?secret=x@db/shop")]
    [InlineData("postgres://app@db/shop?sslmode=secret")]
    public void A_malformed_URL_is_refused_without_being_repeated(string url)
    {
        var failure = Assert.Throws<CommandFailedException>(() => PostgresAddress.Parse(url, "p", _ => null));

        Assert.Equal(ExitCode.Usage, failure.Code);
        Assert.DoesNotContain("secret", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_connection_waits_for_locks_but_notices_a_server_that_has_gone()
    {
        PostgresAddress address = PostgresAddress.Parse("postgres://one:1,two:2", "p", static _ => "");

        Assert.True(address.CreateSettings() is
        {
            ApplicationName: "sluice-pipe.p", Pooling: false, Enlist: false, CommandTimeout: 0, TcpKeepAlive: true, Password: null,
        });
        Assert.Equal($"the database \"{Environment.UserName}\" at one:1,two:2", address.ToString());
    }

    [Theory]
    [InlineData("08006", "ERROR", 5, "Check the address")]
    [InlineData("40P01", "ERROR", 5, "Check the address")]
    [InlineData("53300", "FATAL", 5, "Check the address")]
    [InlineData("57P01", "FATAL", 5, "Check the address")]
    [InlineData("58030", "ERROR", 5, "Check the address")]
    [InlineData("55P03", "ERROR", 5, "Check the address")]
    [InlineData("25006", "ERROR", 5, "Check the address")]
    [InlineData("25P03", "FATAL", 5, "Check the address")]
    [InlineData("42501", "FATAL", 4, "GRANT CONNECT ON DATABASE \"shop\" TO \"app\";")]
    [InlineData("42501", "ERROR", 4, "lacks a right")]
    [InlineData("55000", "ERROR", 1, "Why (55000).")]
    public void Only_an_error_that_passes_by_itself_is_an_outage(string state, string severity, int exitCode, string advice)
    {
        PostgresAddress address = PostgresAddress.Parse("postgres://app@db/shop", "p", static _ => null);
        var error = new PostgresException("Why", severity, severity, state);

        Assert.Equal((exitCode, exitCode == 5), (address.Explain(error)!.Code, address.DescribeOutage(error) is not null));
        Assert.Contains(advice, address.Explain(error)!.Message);
    }

    [Fact]
    public void A_broken_connection_is_an_outage_but_a_wrong_certificate_is_not()
    {
        PostgresAddress address = PostgresAddress.Parse("postgres://app@db/shop", "p", static _ => null);
        Exception[] failures =
        [
            new SocketException(), new NpgsqlException("", new IOException()), new NpgsqlException("", new AggregateException()),
            new NpgsqlException("", new AuthenticationException()), new NpgsqlException("Other"), new IOException(),
        ];

        Assert.Equal(
            [(5, true), (5, true), (5, true), (5, false), (1, false), (null, false)],
            failures.Select(failure => (address.Explain(failure)?.Code, address.DescribeOutage(failure) is not null)));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Both_pipes_log_in_through_TLS_with_a_password_from_a_file()
    {
        await using PostgresServer server = await SharedPostgres.StartServerAsync();
        await using var rig = new SourceRig(new TestDatabase(server, "postgres"), await Testing.TestCluster.StartAsync());
        using var folder = new TemporaryDirectory();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = new CertificateRequest("CN=127.0.0.1", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        await File.WriteAllTextAsync(folder["root.pem"], certificate.ExportCertificatePem());
        await File.WriteAllTextAsync(folder["pgpass"], $"*:{server.Port}:postgres:app:se\\:cret\n");
        await File.WriteAllTextAsync(
            Path.Combine(server.Folder, "pg_hba.conf"), "hostssl all app 127.0.0.1/32 scram-sha-256\nhost all postgres 127.0.0.1/32 trust");

        // The server writes its key itself, because it accepts only a file of its own.
        await rig.ExecuteAsync($"""
            COPY (SELECT string_to_table('{certificate.ExportCertificatePem()}', chr(10))) TO PROGRAM 'cat > server.crt';
            COPY (SELECT string_to_table('{key.ExportPkcs8PrivateKeyPem()}', chr(10))) TO PROGRAM 'umask 077; cat > server.key';
            CREATE USER app SUPERUSER PASSWORD 'se:cret'; {SourceRig.Orders} CREATE TABLE copy (LIKE orders INCLUDING ALL)
            """);
        await rig.ExecuteAsync("ALTER SYSTEM SET ssl = on");
        await server.KillAsync();
        await server.StartAsync();
        string url = $"postgres://app@127.0.0.1:{server.Port}/postgres?passfile={folder["pgpass"]}&sslmode=verify-full";

        rig.Url = url;
        await rig.ExpectAsync([], 5, "TLS to", "Check sslmode and sslrootcert");
        rig.Url = $"{url}&sslrootcert={folder["root.pem"]}";
        await rig.CatchUpAsync();
        await rig.ExecuteAsync("INSERT INTO orders VALUES (1, 'tea')");
        await rig.CatchUpAsync();
        string[] sink = ["pipe", "to-postgres", "p", "--database", rig.Url, "--topic", rig.TopicOf(), "--table", "copy"];
        await RunningPipe.ExpectAsync(rig.Cluster, [.. sink, "--until-caught-up"], 0);

        Assert.Equal(["1|tea"], await rig.Database.QueryAsync("TABLE copy"));
    }

    [Fact]
    public async Task A_wrong_login_or_name_gets_a_message_with_the_fix()
    {
        await using TestDatabase database = await SharedPostgres.CreateDatabaseAsync();
        await database.ExecuteAsync($"CREATE USER {database.Unique} PASSWORD 'right' IN ROLE with_password");

        Assert.Matches("(?s)^4 The password of .* is wrong.*PGPASSWORD", await ConnectAsync(database.UrlFor($"{database.Unique}:secret")));
        Assert.Matches("(?s)^4 .* needs a password.*PGPASSWORD", await ConnectAsync(database.UrlFor(database.Unique)));
        Assert.Matches("(?s)^4 .*role \"nobody\" does not exist.*pg_hba", await ConnectAsync(database.UrlFor("nobody")));
        Assert.Matches("(?s)^3 .*CREATE DATABASE", await ConnectAsync(database.Url + "x"));
        Assert.Equal("connected", await ConnectAsync(database.UrlFor($"{database.Unique}:right")));
    }

    private static async Task<string> ConnectAsync(string url)
    {
        PostgresAddress address = PostgresAddress.Parse(url + "?connect_timeout=600", "p", _ => null);
        await using NpgsqlDataSource source = address.CreateDataSource();
        try
        {
            await using NpgsqlConnection connection = await source.OpenConnectionAsync();
            return "connected";
        }
        catch (Exception e) when (address.Explain(e) is { } failure)
        {
            Assert.DoesNotContain("secret", failure.Message, StringComparison.Ordinal);
            return $"{failure.Code} {failure.Message}";
        }
    }
}
