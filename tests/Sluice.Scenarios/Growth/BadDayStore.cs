using Xunit;

namespace Sluice.Scenarios.Growth;

/// <summary>Backups in SeaweedFS, behind a proxy that throttles, stalls and breaks bodies. The commands are also killed.</summary>
internal sealed class BadDayStore : IDisposable
{
    private const string Url = "s3://tiered/backups";

    private static readonly TimeSpan Throttling = TimeSpan.FromSeconds(15);

    private readonly StoreServer _server = new("seaweed", ServerProperties.FreePort());
    private readonly TemporaryDirectory _directory = new();
    private readonly FaultyStoreProxy _proxy;
    private readonly Machines _machines;
    private readonly Random _random;

    public BadDayStore(Machines machines, int seed)
    {
        (_machines, _random) = (machines, new Random(seed));
        _proxy = new FaultyStoreProxy(_server.Port) { Choose = ChooseUsualFault };
        File.WriteAllLines(_directory["store.properties"],
        [
            $"sluice.remote.storage.endpoint=http://{_proxy.Address}", "sluice.remote.storage.region=us-east-1",
            "sluice.remote.storage.access.key.id=S3RVER", "sluice.remote.storage.secret=S3RVER",
        ]);
    }

    private string[] Login => ["--store-config", _directory["store.properties"]];

    /// <summary>With enough patience for a busy machine.</summary>
    private string[] Creation => ["backup", "create", Url, .. Login, "-X", "default.api.timeout.ms=120000"];

    public Task StartAsync() => _server.StartAsync();

    public string Create() => _machines.Type(Creation);

    public string Restore(string nodeFolder) => _machines.Type(["backup", "restore", Url, nodeFolder, .. Login]);

    /// <summary>The first run is killed when only its manifest is missing. The second meets a store that throttles for a while.</summary>
    public void CreateAfterKill()
    {
        Kill(Creation, static line => line.Split('?')[0].EndsWith(".backup", StringComparison.Ordinal));
        DateTimeOffset? first = null;
        _proxy.Choose = line => DateTimeOffset.UtcNow - (first ??= DateTimeOffset.UtcNow) < Throttling
            ? StoreFault.SlowDown
            : ChooseUsualFault(line);
        string output = Create();
        Assert.Contains("Waiting for the store, for up to", output, StringComparison.Ordinal);
        Assert.Contains("Going on with the backup", output, StringComparison.Ordinal);
        _machines.Type(["backup", "verify", Url, .. Login]);
    }

    /// <summary>The first run is killed when it has begun to write. The second meets a body that stalls.</summary>
    public void RestoreAfterKill(string nodeFolder)
    {
        Kill(["backup", "restore", Url, nodeFolder, .. Login], _ => File.Exists($"{nodeFolder}/data/unfinished-restore"));
        Assert.Contains("has not finished", _machines.Fail("server", nodeFolder), StringComparison.Ordinal);
        int stalls = 1;
        _proxy.Choose = line => IsReadOfChunk(line) && stalls-- > 0 ? StoreFault.StalledBody : ChooseUsualFault(line);
        Assert.Contains("Going on with the restore", Restore(nodeFolder), StringComparison.Ordinal);
    }

    public string DescribeFaults() =>
        string.Join(", ", _proxy.Requests.CountBy(static request => request.Fault).Select(static one => $"{one.Value} {one.Key}"));

    public void Dispose()
    {
        _proxy.Dispose();
        _server.Dispose();
        _directory.Dispose();
    }

    private static bool IsReadOfChunk(string line) =>
        line.StartsWith("GET", StringComparison.Ordinal) && line.Contains("/chunks/", StringComparison.Ordinal);

    private StoreFault ChooseUsualFault(string line) => _random.Next(100) switch
    {
        < 10 => StoreFault.SlowDown,
        < 15 => StoreFault.Outage,
        < 20 => StoreFault.LostResponse,
        < 50 when IsReadOfChunk(line) => StoreFault.BrokenBody,
        _ => StoreFault.None,
    };

    /// <summary>Runs a command up to a request, which stalls, and kills it.</summary>
    private void Kill(string[] words, Func<string, bool> isLast)
    {
        int before = _proxy.Requests.Count;
        _proxy.Choose = line => isLast(line) ? StoreFault.Stall : ChooseUsualFault(line);
        using ChildProcess command = _machines.Launch(words);
        Until.Holds(() => !command.IsRunning || _proxy.Requests.Skip(before).Any(static request => request.Fault == StoreFault.Stall));
        command.ThrowIfFailed();
        command.Kill();
        Console.WriteLine("the command is killed");
    }
}
