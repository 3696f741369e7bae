using System.Net.NetworkInformation;

namespace Sluice.SampleTests;

/// <summary>A broker, a database and two instances of a sample, each in a process of its own. The second doesn't run at first.</summary>
internal sealed class Site : IAsyncDisposable
{
    private readonly TemporaryDirectory _data = new();

    private Site(string sample, int port, PostgresServer? postgres)
    {
        string address = $"localhost:{port}";
        string[] database = postgres is null ? [] : ["--postgres", postgres.ConnectionString];
        Postgres = postgres;
        Broker = new Child(
            SluiceProgram.Path, " ready in ",
            "up", "--until-eof", "--data", _data["sluice"], "--port", $"{port}", "--log-level", "WARN",
            "--override", "group.consumer.session.timeout.ms=3000", "--override", "group.consumer.min.session.timeout.ms=3000",
            "--override", "group.consumer.heartbeat.interval.ms=500", "--override", "group.consumer.min.heartbeat.interval.ms=500");
        Servers = [new($"http://127.0.0.1:{port + 2}"), new($"http://127.0.0.1:{port + 3}")];
        Instances =
            [.. Servers.Select(url => Child.OfSample(sample, ["--kafka", address, "--data", _data.Path, "--urls", $"{url}", .. database]))];
        Evidence = new Evidence(address, _data.Path, postgres?.ConnectionString);
    }

    public Child Broker { get; }

    public PostgresServer? Postgres { get; }

    public Uri[] Servers { get; }

    public Child[] Instances { get; }

    public Evidence Evidence { get; }

    public static async Task<Site> CreateAsync(string sample, string database)
    {
        // These ports are below those of outgoing connections, which could take one while its process is down.
        int[] taken = [.. IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(static address => address.Port / 10)];
        int port = Enumerable.Range(2610, 80).Except(taken).Shuffle().First() * 10;
        return new Site(sample, port, database == "PostgreSQL" ? await PostgresServer.CreateAsync(port + 4, flushes: true) : null);
    }

    public async Task StartAsync()
    {
        await Broker.StartAsync();
        await Instances[0].StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Child child in Instances.Append(Broker)) child.Dispose();
        if (Postgres is not null) await Postgres.DisposeAsync();
        _data.Dispose();
    }
}
