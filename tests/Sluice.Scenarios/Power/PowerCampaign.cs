using Sluice.TestKit.Histories;

namespace Sluice.Scenarios.Power;

/// <summary>
/// Cuts the power of all nodes at once while producers write: <c>./campaign power</c>. With default settings, every acknowledged
/// record must be there. With flushing turned off, some must be lost, or the cuts would prove nothing.
/// </summary>
internal sealed class PowerCampaign(Campaign campaign)
{
    private const string Topic = "records";

    /// <summary>With many, the logs share their flushes through the journal.</summary>
    private const int Partitions = 22;

    private const int RecordsBetweenCuts = 1_000;

    private readonly Random _random = new(campaign.Seed());
    private readonly int _cuts = campaign.Number("--cuts", 10, least: 1);
    private readonly string _fileSystem = campaign.Choice("--on", "ext4", "xfs", "btrfs");

    public async Task RunAsync()
    {
        (int nodes, int port) = (campaign.Number("--nodes", 3, least: 1), campaign.Port(27_000));
        Needs.Root();
        Needs.That(File.Exists("/dev/fuse"), "it needs /dev/fuse and loop devices.");
        campaign.Begin();
        foreach (bool flushes in (bool[])[false, true])
            await campaign.PlayAsync(() => PlayAsync(campaign.Own(new ProcessCluster(campaign.Program, nodes, port)), flushes));
    }

    private static int CountAcknowledged(HistoryEntry[] history) => history.Count(static entry => entry.Kind == EntryKind.Acknowledged);

    private async Task PlayAsync(ProcessCluster cluster, bool flushes)
    {
        string[] settings = flushes ? [] : ["sluice.log.flush.before.ack=false"];
        PowerDisk[] disks = [.. cluster.Nodes.Select(node => campaign.Own(new PowerDisk(node)))];
        foreach (PowerDisk disk in disks) disk.Create(_fileSystem);
        await cluster.StartAsync(settings);
        (IReadOnlyList<string> problems, int acknowledged) = await CutUnderLoadAsync(cluster, disks);
        int lost = problems.Count(static problem => problem.Contains(" is lost: ", StringComparison.Ordinal));
        Console.WriteLine($"{(flushes ? "default settings" : settings[0])}: {lost:N0} of {acknowledged:N0} acknowledged records are lost");
        if (flushes) campaign.Report(problems);
        else if (lost == 0) campaign.Report("Nothing was lost without flushes, so the cuts prove nothing.");
    }

    private async Task<(IReadOnlyList<string> Problems, int Acknowledged)> CutUnderLoadAsync(ProcessCluster cluster, PowerDisk[] disks)
    {
        await cluster.Admin.CreateTopicAsync(Topic, Partitions);
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3) * (_cuts + 1));

        // A start may take longer than producers wait. What they have reported as delivered must be there all the same.
        await using var run = new ScenarioRun(cluster, Topic, _random.Next(), limit.Token) { Tolerance = Tolerance.Failure };
        run.Write(partitions: Partitions);
        run.Write(new ProducerConfig { LingerMs = 0 }, partitions: Partitions);
        for (int cut = 1; cut <= _cuts; cut++)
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
