using System.Diagnostics;

namespace Sluice.Scenarios.Chaos;

/// <summary>Lets clients write and read while faults hit the nodes, and checks afterwards that the cluster has kept its promises.</summary>
internal sealed class ChaosRun : IDisposable
{
    private const int WriterCount = 3;

    private readonly ChaosCluster _cluster;
    private readonly ClientLog _log;
    private readonly Acknowledgements[] _partitions =
        [.. Enumerable.Range(0, ChaosCluster.PartitionCount).Select(static _ => new Acknowledgements())];

    private readonly Writer[] _writers;
    private readonly Reader _reader;
    private readonly SortedDictionary<string, List<double>> _gaps = [];

    public ChaosRun(ChaosCluster cluster)
    {
        _cluster = cluster;
        _log = new ClientLog(cluster.ClientLog);
        _writers = [.. Enumerable.Range(0, WriterCount).Select(number => new Writer(number, _partitions, _log))];
        _reader = new Reader("reader", _log);
    }

    public void Run(Fault[] faults)
    {
        WaitUntilWritable();
        for (int i = 0; i < faults.Length; i++)
        {
            Console.Write($"{DateTime.UtcNow:HH:mm:ss.fff} round {i + 1}: {faults[i]}");
            RunRound(faults[i]);
        }
        Finish();
        Console.WriteLine("Longest time without an acknowledgement:");
        foreach ((string fault, List<double> gaps) in _gaps)
        {
            gaps.Sort();
            Console.WriteLine($"{fault}: {gaps.Count} times; median {gaps[gaps.Count / 2]:0.0} s, longest {gaps[^1]:0.0} s");
        }
        Console.WriteLine($"{faults.Length} rounds, {_partitions.Sum(static one => one.Count)} records: all promises kept");
    }

    public void Dispose()
    {
        foreach (Writer writer in _writers) writer.Dispose();
        _reader.Dispose();
        _log.Dispose();
    }

    private void RunRound(Fault fault)
    {
        if (fault.BeginsInSync) _cluster.WaitUntilInSync();
        foreach (Acknowledgements partition in _partitions) partition.TakeLongestGap();
        ChaosNode node = _cluster.Find(fault.Victim);
        ChaosNode? second = fault.Second is null ? null : _cluster.Find(fault.Second.Victim);
        if (second == node) second = null;
        _cluster.Begin(fault.Kind, node);
        if (second is not null) _cluster.Begin(fault.Second!.Kind, second);
        Thread.Sleep(fault.LastsMs);
        _cluster.End(fault.Kind, node);
        if (second is not null) _cluster.End(fault.Second!.Kind, second);
        WaitUntilWritable();
        double[] gaps = [.. _partitions.Select(static one => one.TakeLongestGap().TotalSeconds)];
        string nodes = second is null ? $"node {node.Id}" : $"nodes {node.Id} and {second.Id}";
        Console.WriteLine($": {nodes}: {string.Join(' ', gaps.Select(static gap => $"{gap:0.0}"))} s");
        string name = second is null ? $"{fault.Kind} {(fault.Victim >= Victim.Node1 ? "a node" : fault.Victim)}" : "two faults";
        if (!_gaps.TryGetValue(name, out List<double>? known)) _gaps[name] = known = [];
        known.Add(gaps.Max());
    }

    /// <summary>Waits until all partitions accept new records.</summary>
    private void WaitUntilWritable()
    {
        long now = Stopwatch.GetTimestamp();
        Patience.WaitUntil("all partitions accept records", () =>
        {
            _cluster.CheckNodesRun();
            foreach (Writer writer in _writers) writer.Check();
            _reader.Check();
            return _partitions.All(one => one.HasOneSentAfter(now));
        });
    }

    private void Finish()
    {
        foreach (Writer writer in _writers) writer.Finish();
        _cluster.WaitUntilInSync();
        List<WrittenRecord>[] seen = _reader.Finish(), all;
        using (var last = new Reader("last-reader", _log)) all = last.Finish();
        string[] problems = [.. _partitions.SelectMany((one, i) => one.Compare(all[i]).Select(problem => $"partition {i}: {problem}"))];
        if (problems.Length > 0) throw new ViolationException($"{problems.Length} problems\n{string.Join('\n', problems.Take(20))}");
        for (int i = 0; i < all.Length; i++)
        {
            if (!seen[i].SequenceEqual(all[i])) throw new ViolationException($"partition {i} was read differently before");
        }
        _cluster.StopNodes();
        _cluster.CompareLogs();
    }
}
