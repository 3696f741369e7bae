using System.Diagnostics;
using Sluice.Load.Measuring;
using Sluice.Load.Reports;
using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.TestKit;

namespace Sluice.Load.Cells;

/// <summary>Runs a <see cref="ZonesCell"/>. Each process is in one zone, so the owners of a connection say whether it crosses.</summary>
internal sealed class ZonesWorkload(ZonesCell cell, Server server, RunPlace place) : IWorkload
{
    private const int Partitions = 6, BatchBytes = 16 << 10, BatchesPerSecond = 320, Batches = 6 * BatchesPerSecond;
    private const int RecordBytes = 1_000;

    private readonly Topic _topic = new(server, place, Partitions);
    private readonly AdminConnection[] _leaders = [.. server.Nodes.Select(static node => new AdminConnection(node.Endpoint))];
    private readonly List<ChildProcess> _groups = [];
    private readonly Dictionary<int, int> _zones = new() { [Environment.ProcessId] = 1 };
    private long _written = Partitions; // A new topic has one record in each partition.
    private long _read;

    public void Warm(double seconds)
    {
        foreach (Node node in server.Nodes)
        {
            var group = new ChildProcess(
                "kcat", "-F", "/dev/null", "-b", $"{node.Endpoint.Host}:{node.Endpoint.Port}", "-X", $"client.rack=zone-{node.Id}",
                "-X", "auto.offset.reset=earliest", "-q", "-u", "-f", @".\n", "-G", $"{_topic.Name}-{node.Id}", _topic.Name)
            {
                OnLine = line => Interlocked.Add(ref _read, line == "." ? 1 : 0),
            };
            _groups.Add(group);
            group.Start();
            _zones[group.Process.Id] = _zones[node.ProcessId] = node.Id;
        }
        WriteAndRead(10 * Partitions);
    }

    public Sample Run()
    {
        const double produced = (double)Batches * BatchBytes;
        (long ownBefore, long diskBefore) = (ReadOwnCount(), ReadDiskBytes());
        SocketBytes before = SocketBytes.Read();
        double seconds = WriteAndRead(Batches);
        Dictionary<string, double> crossings = SocketBytes.Read().Since(before)
            .Where(sent => _zones.TryGetValue(sent.From, out int from) && _zones.TryGetValue(sent.To, out int to) && from != to)
            .AggregateBy(sent => NameKind(sent.From, sent.To), 0.0, static (sum, sent) => sum + (sent.Bytes / produced)).ToDictionary();
        string kinds = string.Join(", ", crossings.Select(static kind => $"{kind.Key} {kind.Value:F4}").Order(StringComparer.Ordinal));
        Progress.Say($"{cell.Name}: {server.Name}: {kinds}; in segments {(ReadDiskBytes() - diskBefore) / produced:F4}");
        double own = server.Source.Kind == ServerKind.Sluice ? (ReadOwnCount() - ownBefore) / produced : double.NaN;
        return new Sample { Seconds = seconds, Count = Batches, Bytes = produced, Cost = crossings.Values.Sum(), Also = own };
    }

    public void Dispose()
    {
        foreach (ChildProcess group in _groups) group.Dispose();
        foreach (AdminConnection leader in _leaders) leader.Dispose();
        _topic.Dispose();
    }

    private double WriteAndRead(int batches)
    {
        byte[] batch = Requests.Batch(BatchBytes, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), RecordBytes);
        var watch = Stopwatch.StartNew();
        for (int i = 0; i < batches; i++)
        {
            while (watch.Elapsed.TotalSeconds * BatchesPerSecond < i) Thread.Sleep(1);
            _leaders[i % _leaders.Length].Produce(_topic.Name, i % Partitions, batch, Requests.AllAcks);
        }
        _written += batches * Requests.RecordCount(BatchBytes, RecordBytes);
        long expected = _written * _groups.Count;
        if (!Until.Holds(() => Volatile.Read(ref _read) == expected, TimeSpan.FromMinutes(2)))
            throw new TimeoutException($"the groups have read {_read} of {expected} records");
        return watch.Elapsed.TotalSeconds;
    }

    private string NameKind(int from, int to)
    {
        if (from == Environment.ProcessId || to == Environment.ProcessId) return "producer";
        return _groups.Exists(group => group.Process.Id == from || group.Process.Id == to) ? "consumers" : "nodes";
    }

    private long ReadOwnCount()
    {
        const int otherRack = 1;
        return ServerUsage.Sum(
            server, static usage => usage.ProduceBytes[otherRack] + usage.ConsumeBytes[otherRack] + usage.ReplicationBytes[otherRack]);
    }

    private long ReadDiskBytes() => server.Nodes
        .SelectMany(node => new DirectoryInfo(node.DataDirectory!).EnumerateDirectories($"{_topic.Name}-*"))
        .SelectMany(static partition => partition.EnumerateFiles("*.log")).Sum(static segment => segment.Length);
}
