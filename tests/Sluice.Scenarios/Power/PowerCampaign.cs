using Sluice.TestKit.Histories;

namespace Sluice.Scenarios.Power;

/// <summary>
/// Cuts the power of all nodes at once while producers write: <c>./campaign power</c>. With <c>sluice.log.flush.before.ack</c>, every
/// acknowledged record must be there. Without it, some must be lost, or the cuts would prove nothing.
/// </summary>
internal sealed class PowerCampaign(string program, string fileSystem, Dictionary<string, int> numbers)
{
    private const string Topic = "records";

    /// <summary>With many, the logs share their flushes through the journal.</summary>
    private const int Partitions = 22;

    private const int RecordsBetweenCuts = 1_000;

    private readonly Random _random = new(numbers["--seed"]);

    public static async Task<int> RunAsync(string[] words)
    {
        (string program, string fileSystem) = (SluiceProgram.Path, "ext4");
        Dictionary<string, int> numbers =
            new() { ["--cuts"] = 10, ["--nodes"] = 3, ["--seed"] = Random.Shared.Next(1_000_000), ["--port"] = 27_000 };
        foreach (string[] option in words.Chunk(2))
        {
            if (option is ["--program", var file]) program = Path.GetFullPath(file);
            else if (option is ["--on", "ext4" or "xfs" or "btrfs"]) fileSystem = option[1];
            else if (!CampaignOptions.TrySetNumber(numbers, option)) return CampaignOptions.Refuse();
        }
        if (numbers["--cuts"] < 1 || numbers["--nodes"] < 1) return CampaignOptions.Refuse();
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess || !File.Exists("/dev/fuse"))
            return CampaignOptions.Refuse("This campaign needs root on Linux, /dev/fuse and loop devices.");
        Console.WriteLine($"repeat: ./campaign power --on {fileSystem} {CampaignOptions.Format(numbers)}");
        var campaign = new PowerCampaign(program, fileSystem, numbers);
        bool hasPassed = await campaign.PlayAsync(flushes: false) & await campaign.PlayAsync(flushes: true);
        Console.WriteLine(hasPassed ? "all promises kept" : "FAILED");
        return hasPassed ? 0 : 1;
    }

    private static int CountAcknowledged(HistoryEntry[] history) => history.Count(static entry => entry.Kind == EntryKind.Acknowledged);

    private async Task<bool> PlayAsync(bool flushes)
    {
        string setting = $"sluice.log.flush.before.ack={(flushes ? "true" : "false")}";
        using var cluster = new ProcessCluster(program, numbers["--nodes"], numbers["--port"]);
        PowerDisk[] disks = [.. cluster.Nodes.Select(static node => new PowerDisk(node))];
        using var cleanup = new SignalCleanup(RemoveDisks);
        try
        {
            foreach (PowerDisk disk in disks) disk.Create(fileSystem);
            await cluster.StartAsync(setting);
            (IReadOnlyList<string> problems, int acknowledged) = await CutUnderLoadAsync(cluster, disks);
            int lost = problems.Count(static problem => problem.Contains(" is lost: ", StringComparison.Ordinal));
            Console.WriteLine($"{setting}: {lost:N0} of {acknowledged:N0} acknowledged records are lost");
            if (flushes ? problems.Count == 0 : lost > 0) return true;
            foreach (string problem in problems.Take(Program.MostProblems)) Console.WriteLine($"    {problem}");
        }
        catch (Exception failure)
        {
            Console.WriteLine($"{setting}: {failure}");
        }
        finally
        {
            RemoveDisks();
        }
        Console.WriteLine($"    logs: {string.Join(' ', cluster.KeepFiles())}");
        return false;

        void RemoveDisks() => Array.ForEach(disks, static disk => disk.Dispose());
    }

    private async Task<(IReadOnlyList<string> Problems, int Acknowledged)> CutUnderLoadAsync(ProcessCluster cluster, PowerDisk[] disks)
    {
        await cluster.Admin.CreateTopicAsync(Topic, Partitions);
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3) * (numbers["--cuts"] + 1));

        // A start may take longer than producers wait. What they have reported as delivered must be there all the same.
        await using var run = new ScenarioRun(cluster, Topic, _random.Next(), limit.Token) { Tolerance = Tolerance.Failure };
        run.Write(partitions: Partitions);
        run.Write(new ProducerConfig { LingerMs = 0 }, partitions: Partitions);
        for (int cut = 1; cut <= numbers["--cuts"]; cut++)
        {
            int seen = run.History.Read().Length;
            while (CountAcknowledged(run.History.Read(seen)) < RecordsBetweenCuts) await run.WaitAsync(100, 200);
            await run.WaitAsync(0, 3_000);
            cluster.ThrowIfFailed();

            // In every other cut, half of the cached blocks have reached the medium, in no order.
            bool isPartial = cut % 2 == 0;
            int blocks = disks.Sum(disk => disk.Device.CutPower(() => isPartial && _random.Next(2) == 0));
            cluster.Kill();
            foreach (PowerDisk disk in disks) disk.Reboot();
            Console.WriteLine($"    cut {cut}: the page caches are gone, and the devices have dropped {blocks} unflushed blocks");
            await cluster.HealAsync();
        }
        return (await run.FinishAsync(), CountAcknowledged(run.History.Read()));
    }
}
