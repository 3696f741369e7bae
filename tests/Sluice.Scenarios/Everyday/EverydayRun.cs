using System.Diagnostics;

namespace Sluice.Scenarios.Everyday;

/// <summary>
/// Producers and consumers work all the time, and late readers come one after the other. First the nodes are restarted in turn, and then
/// they are left alone and measured. The first problem ends the run.
/// </summary>
internal sealed class EverydayRun(
    ProcessCluster cluster, Restarts restarts, PacedLoad load, Readers readers, RecordJudge judge, EverydayOptions options)
{
    private const int Samples = 60;

    /// <summary>A node that has just started fills its pools and caches. That is left out.</summary>
    private const int WarmUpSamples = 12;

    private readonly Stopwatch _clock = Stopwatch.StartNew();

    /// <summary>What the run has done and measured, if it came to its end.</summary>
    public List<string> Report { get; } = [];

    public async Task RunAsync()
    {
        using var abort = new CancellationTokenSource();
        Task play = GuardAsync(PlayAsync(abort.Token));
        var producers = new Progress();
        while (!play.IsCompleted && judge.Problems.Count == 0)
        {
            await Task.Delay(1_000);
            if (restarts.FindEnded() is { } ended) judge.Fail($"node {ended.Id} has ended by itself");
            if (restarts.IsUnderWay) continue;
            readers.FindStalls();
            if (producers.IsStalled(judge.Pending > 0, judge.Acknowledged))
                judge.Fail($"for {Progress.MostIdleLooks} s none of {judge.Pending} records was acknowledged");
        }
        await abort.CancelAsync();
        await play;
    }

    private async Task GuardAsync(Task part)
    {
        try
        {
            await part;
        }
        catch (Exception failure)
        {
            bool isAborted = failure is OperationCanceledException && judge.Problems.Count > 0;
            if (!isAborted) judge.Fail(failure.ToString());
        }
    }

    private async Task PlayAsync(CancellationToken abort)
    {
        using var stopWriting = CancellationTokenSource.CreateLinkedTokenSource(abort);
        readers.StartFollowing();
        Task writing = GuardAsync(load.RunAsync(stopWriting.Token));
        await Task.WhenAll(GuardAsync(RestartAndMeasureAsync(abort)), GuardAsync(ReadLateAsync(abort)));
        await stopWriting.CancelAsync();
        await writing.WaitAsync(SluiceProgram.Patience, CancellationToken.None); // a burst must not outlive its producers
        abort.ThrowIfCancellationRequested();
        while (judge.Pending > 0) await Task.Delay(200, abort);
        await readers.CatchUpAsync(abort);
        Report.InsertRange(0,
        [
            $"{PacedLoad.Producers} producers wrote {judge.Acknowledged:N0} records with {load.Bytes / 1_000_000:N0} MB to "
            + $"{options.Layout.Partitions:N0} partitions in {_clock.Elapsed.TotalMinutes:0.0} min; {load.LargeRecords} had nearly 1 MB",
            $"{readers.Kinds.Length} readers followed them, {readers.Kinds.Length * options.LateRounds} came late, "
            + $"and there were {cluster.Nodes.Count * options.RestartRounds} restarts",
        ]);
    }

    private async Task RestartAndMeasureAsync(CancellationToken abort)
    {
        var random = new Random(options.Seed);
        int count = cluster.Nodes.Count * options.RestartRounds;
        int firstKill = random.Next(2);
        for (int turn = 0; turn < count; turn++)
        {
            await WaitUntilAsync(options.RestartTime * (turn + 1) / (count + 1), abort);
            await load.NextBurst.WaitAsync(abort);
            await Task.Delay(random.Next(50), abort);
            (NodeProcess node, bool kills, TimeSpan start) =
                (cluster.Nodes[turn % cluster.Nodes.Count], turn % 2 == firstKill, _clock.Elapsed);
            await restarts.RestartAsync(node, kills, abort);
            Say($"node {node.Id} was {(kills ? "killed" : "stopped")}, and leads again", start);
        }
        await MeasureAsync(abort);
    }

    private async Task MeasureAsync(CancellationToken abort)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = SluiceProgram.Patience };
        NodeSamples[] nodes = [.. cluster.Nodes.Select(node => new NodeSamples(node, new($"{options.MetricsListener(node.Id)}/metrics")))];
        TimeSpan pause = options.QuietTime / Samples;
        await Task.Delay(pause * WarmUpSamples, abort);
        TimeSpan start = _clock.Elapsed;
        for (int sample = WarmUpSamples; sample < Samples; sample++)
        {
            await Task.Delay(pause, abort);
            foreach (NodeSamples node in nodes) await node.TakeAsync(http, abort);
        }
        TimeSpan time = _clock.Elapsed - start;
        double cores = nodes.Sum(static node => node.ProcessorSeconds) / time.TotalSeconds;
        Report.Add($"in {time.TotalMinutes:0.0} min without restarts the nodes used {cores:0.00} cores; lowest sample of each third:");
        Report.AddRange(nodes.Select(static node => $"    {node}"));
        Report.Add($"growth counts if it goes on through the thirds, and exceeds {NodeSamples.HeapAllowanceMiB} MiB of heap, "
            + $"{NodeSamples.MemoryAllowanceMiB} MiB resident or {NodeSamples.DescriptorAllowance} descriptors");
        foreach (string problem in nodes.SelectMany(static node => node.FindProblems())) judge.Fail(problem);
    }

    /// <summary>Late readers never overlap, because one would bring the records into the cache at which another is stuck.</summary>
    private async Task ReadLateAsync(CancellationToken abort)
    {
        var kinds = readers.Kinds;
        new Random(options.Seed).Shuffle(kinds);
        int count = kinds.Length * options.LateRounds;
        for (int turn = 0; turn < count; turn++)
        {
            await WaitUntilAsync(options.Whole * (turn + 1) / (count + 1), abort);
            await PageCache.DropAsync(cluster.Nodes);
            (ClientLibrary library, bool hasSmallLimits) = kinds[turn % kinds.Length];
            TimeSpan start = _clock.Elapsed;
            (string name, long records) = await readers.ReadLateAsync(library, hasSmallLimits, abort);
            Say($"{name} has read {records:N0} records", start);
        }
    }

    private Task WaitUntilAsync(TimeSpan time, CancellationToken abort) =>
        Task.Delay(TimeSpan.FromTicks(Math.Max(0, (time - _clock.Elapsed).Ticks)), abort);

    private void Say(string text, TimeSpan start)
    {
        TimeSpan now = _clock.Elapsed;
        Console.WriteLine($"{(int)now.TotalMinutes,3}:{now.Seconds:00} {text} ({(now - start).TotalSeconds:0} s)");
    }
}
