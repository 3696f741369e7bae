using System.Diagnostics;

namespace Sluice.Scenarios.Mirroring;

/// <summary>
/// Two mirrors race each other while Java's producers write, and everything is killed in turn. Then Java's consumer compares the clusters.
/// The way back is the same with a fifth of the records.
/// </summary>
internal sealed class MirrorRun(ProcessCluster kafka, ProcessCluster sluice, Random random) : IDisposable
{
    private readonly ClientProcesses _clients = new("Mirroring");
    private readonly string _program = sluice.Nodes[0].Program;
    private readonly List<Process> _mirrors = [];
    private int _written;
    private volatile bool _hasError;

    /// <summary><c>./campaign mirror</c></summary>
    public static async Task RunAsync(Campaign campaign)
    {
        (int records, int nodes) = (campaign.Number("--records", 1_000_000), campaign.Number("--nodes", 3, least: 1));
        (string program, int seed, int port) = (campaign.File("--kafka", "kafka"), campaign.Seed(), campaign.Port());
        Needs.Kafka();
        campaign.Begin();
        var kafka = campaign.Own(new ProcessCluster(program, nodes, port));
        var sluice = campaign.Own(new ProcessCluster(campaign.Program, 3, port + 20));
        string[] settings =
        [
            "log.cleaner.backoff.ms=2000", "broker.session.timeout.ms=9000", "replica.lag.time.max.ms=15000",
            "log.flush.start.offset.checkpoint.interval.ms=1000", "log.initial.task.delay.ms=1000",
        ];
        await kafka.StartAsync(settings);
        await sluice.StartAsync(settings);
        await campaign.Own(new MirrorRun(kafka, sluice, new Random(seed))).RunAsync(records);
    }

    private async Task RunAsync(int records)
    {
        var compacted = new Dictionary<string, string>
        {
            ["cleanup.policy"] = "compact",
            ["segment.ms"] = "3000",
            ["min.cleanable.dirty.ratio"] = "0.1",
        };
        foreach (string topic in (string[])["plain", "trimmed", "transactional", "compacted"])
            await kafka.Admin.EnsureTopicAsync(topic, 3, (short)kafka.Nodes.Count, topic == "compacted" ? compacted : null);
        await WriteAsync(kafka, records * 2 / 5, static () => { });
        (await kafka.Admin.DeleteRecordsAsync([new("trimmed", 0, 77)]))[0].EnsureSuccess();

        await MoveAsync(kafka, sluice, records / 10, rounds: 6);
        await MoveAsync(sluice, kafka, records / 20, rounds: 4);
    }

    public void Dispose()
    {
        while (_mirrors.Count > 0) KillOldestMirror();
        _clients.Dispose();
    }

    private static async Task FinishAsync(Process process, string what)
    {
        await process.WaitForExitAsync().WaitAsync(SluiceProgram.Patience);
        if (process.ExitCode != 0) throw new InvalidOperationException($"{what} has ended with {process.ExitCode}.");
    }

    private async Task MoveAsync(ProcessCluster from, ProcessCluster to, int recordsPerRound, int rounds)
    {
        for (int round = 0; round < rounds; round++)
        {
            while (_mirrors.Count < 2) StartMirror(from, to, "--interval", "3s");
            ProcessCluster hit = round % 2 == 0 ? to : from;
            await WriteAsync(from, recordsPerRound, () =>
            {
                NodeProcess node = hit.Nodes[random.Next(hit.Nodes.Count)];
                Console.WriteLine($"killing a mirror, and node {node.Id} of {(hit == kafka ? "Kafka" : "Sluice")}");
                ThrowIfMirrorHasEnded();
                KillOldestMirror();
                node.Kill();
                node.Start();
            });
            await hit.HealAsync();
        }
        ThrowIfMirrorHasEnded();
        while (_mirrors.Count > 0) KillOldestMirror();
        await FinishAsync(StartMirror(from, to, "--until-caught-up"), "The last mirror");
        KillOldestMirror();
        string[] words = ["Comparison", from.Servers, to.Servers, to == sluice ? "kept" : "translated"];
        await FinishAsync(_clients.Start("comparison", isJava: true, words, Console.WriteLine), "The comparison");
    }

    private async Task WriteAsync(ProcessCluster cluster, int records, Action disturb)
    {
        var underWay = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        string[] words = ["Load", cluster.Servers, $"{_written}", $"{_written += records}"];
        Task load = FinishAsync(_clients.Start("load", isJava: true, words, _ => underWay.TrySetResult()), "The load");
        await Task.WhenAny(underWay.Task, load);
        disturb();
        await load;
    }

    private Process StartMirror(ProcessCluster from, ProcessCluster to, params string[] flags)
    {
        Process mirror = SluiceProgram.Start(_program, null, ["mirror", "--from", from.Servers, "--to", to.Servers, .. flags]);
        int id = mirror.Id;
        mirror.OutputDataReceived += Print;
        mirror.ErrorDataReceived += Print;
        mirror.BeginOutputReadLine();
        mirror.BeginErrorReadLine();
        _mirrors.Add(mirror);
        return mirror;

        void Print(object sender, DataReceivedEventArgs line)
        {
            if (line.Data is null) return;
            Console.WriteLine($"    mirror {id}: {line.Data}");
            if (line.Data.StartsWith("error:", StringComparison.Ordinal)) _hasError = true;
        }
    }

    private void ThrowIfMirrorHasEnded()
    {
        if (_hasError || _mirrors.Any(static mirror => mirror.HasExited)) throw new InvalidOperationException("A mirror has given up.");
    }

    private void KillOldestMirror()
    {
        using Process mirror = _mirrors[0];
        _mirrors.RemoveAt(0);
        mirror.Kill();
        mirror.WaitForExit();
    }
}
