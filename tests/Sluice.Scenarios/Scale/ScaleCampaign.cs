using System.Diagnostics;
using Sluice.Scenarios.Capacity;

namespace Sluice.Scenarios.Scale;

/// <summary>Measures ordinary events in a large cluster, at a size and at ten times that size: <c>./campaign scale</c>.</summary>
internal sealed class ScaleCampaign(Campaign campaign, ScaleOptions options, ScaleTable table, bool isKafka)
{
    private const int StormPartitions = 30_000;
    private const int RestartPartitions = 100_000;

    private readonly Stopwatch _watch = Stopwatch.StartNew();

    public static void Run(Campaign campaign)
    {
        var options = new ScaleOptions(campaign);
        Needs.Linux("ss", "time");
        if (options.RunsKafka) Needs.Kafka();
        campaign.Begin();
        if (options.Hold > TimeSpan.Zero)
        {
            Hold(campaign, options);
            return;
        }
        var table = new ScaleTable();
        if (options.RunsSluice) new ScaleCampaign(campaign, options, table, isKafka: false).RunCells();
        if (options.RunsKafka) new ScaleCampaign(campaign, options, table, isKafka: true).RunCells();
        if (table.Print() is > 0 and int missed) campaign.Report($"{missed} goals were missed");
    }

    private static void Hold(Campaign campaign, ScaleOptions options)
    {
        using var cluster = new ScaleCluster(options, options.RunsKafka);
        campaign.Defer(cluster.EndNodes);
        Start(cluster);
        cluster.GrowTo(options.Brokers, options.Partitions);
        CommandCell.CreateGroups(cluster, options.Groups);
        Console.WriteLine($"ready for {options.Hold}: export SLUICE_BOOTSTRAP_SERVER={cluster.Brokers[0].Bootstrap}");
        cluster.TryAwait(static () => false, options.Hold);
    }

    private static void Start(ScaleCluster cluster)
    {
        cluster.Start();
        foreach (NodeProcess node in cluster.Nodes)
        {
            string role = node == cluster.ActiveController ? "active controller" : cluster.Brokers.Contains(node) ? "broker" : "controller";
            Console.WriteLine($"{node.Name}: {role}, process {node.Process.Id}, {node.LogFile}");
        }
    }

    private void RunCells()
    {
        // Among cells of one size, the lost zone comes last, because it leaves the most behind.
        Cell[] cells = [.. options.Divisors.SelectMany(ListCells).Where(IsWanted)
            .OrderBy(static cell => cell.Partitions).ThenBy(static cell => cell.Name == "zone")];
        if (cells.Length > 0) RunInCluster(cells);
        if (options.Cells.Contains("compaction")) RunCompaction();
    }

    private bool IsWanted(Cell cell)
    {
        bool suitsKafka = cell.Name != "commands" && cell.Partitions <= options.KafkaPartitions;
        return options.Cells.Contains(cell.Name) && (!isKafka || suitsKafka);
    }

    private IEnumerable<Cell> ListCells(int divisor)
    {
        (int brokers, int topics, int groups) = (options.Brokers / divisor, options.Topics / divisor, options.Groups / divisor);
        yield return new("idle", $"{brokers} brokers", brokers, Partitions: 0, IdleCell.Measure);
        yield return WithPartitions("storm", StormPartitions, StormCell.Measure);
        yield return new(
            "commands", $"{groups:N0} groups, {topics:N0} topics", options.Brokers, options.Topics * ScaleCluster.SmallTopic / divisor,
            cluster => CommandCell.Measure(cluster, groups));
        yield return WithPartitions("leaders", RestartPartitions, ControllerCells.BringLeadersBack);
        yield return WithPartitions("zone", options.Partitions, ControllerCells.LoseZone);

        Cell WithPartitions(string name, int most, Func<ScaleCluster, IEnumerable<Measurement>> measure)
        {
            int partitions = Math.Min(most, options.Partitions) / divisor;
            return new Cell(name, $"{partitions:N0} partitions", options.Brokers, partitions, measure);
        }
    }

    private void RunInCluster(Cell[] cells)
    {
        using var cluster = new ScaleCluster(options, isKafka);
        campaign.Defer(cluster.EndNodes);
        if (!TryRun("start", "5 nodes", () => Start(cluster))) return;
        foreach (Cell cell in cells)
        {
            int epoch = cluster.Pretended.Metadata.Epoch;
            if (!TryRun("set-up", cell.Size, () => cluster.GrowTo(cell.Brokers, cell.Partitions))) return;
            Add($"set-up for {cell.Name}", cell.Size, CountHarm(cluster, epoch, showsZero: false));
            epoch = cluster.Pretended.Metadata.Epoch;
            TryRun(cell.Name, cell.Size, () => Add(cell.Name, cell.Size, cell.Measure(cluster)));
            Add(cell.Name, cell.Size, CountHarm(cluster, epoch, showsZero: cell.Name is "zone" or "storm"));
            if (isKafka || (cell.Name != "zone" && cell != cells[^1])) continue;
            TryRun("longest step", cell.Size, () => Add("longest step", cell.Size, ControllerCells.ReadLongestSteps(cluster)));
        }
    }

    /// <summary>No cell may cause an election, or cost a healthy broker its place.</summary>
    private static IEnumerable<Measurement> CountHarm(ScaleCluster cluster, int epochBefore, bool showsZero)
    {
        List<string> verdicts = [];
        while (cluster.Pretended.Metadata.WrongVerdicts.TryDequeue(out string? verdict)) verdicts.Add(verdict);
        if (verdicts.Count > 0) Console.WriteLine($"        {string.Join(", ", verdicts.Take(Program.MostProblems))}");
        int elections = cluster.Pretended.Metadata.Epoch - epochBefore;
        if (showsZero || elections > 0) yield return new("elections in the quorum", elections) { Most = 0 };
        if (showsZero || verdicts.Count > 0) yield return new("healthy brokers demoted or fenced", verdicts.Count) { Most = 0 };
    }

    private void RunCompaction()
    {
        using var node = new NodeProcess(1, isKafka ? ApacheKafka.Program : options.Program) { KeepsFiles = options.KeepsFiles };
        campaign.Defer(node.Dispose);
        if (!TryRun("start", "1 node", () => NodeProcess.Standalone(node, ["log.cleaner.backoff.ms=500", .. options.Settings]))) return;
        foreach (int logs in options.Divisors.Select(divisor => options.Logs / divisor))
        {
            string size = $"{logs:N0} logs";
            TryRun("compaction", size, () => Add("compaction", size, CompactionCell.Measure(node, logs, options.Patience)));
        }
    }

    private void Add(string name, string size, IEnumerable<Measurement> figures)
    {
        foreach (Measurement figure in figures) table.Add(isKafka, figure with { Name = $"{name}: {figure.Name}", Size = size });
    }

    /// <summary>Work that doesn't come to its end is a missed goal.</summary>
    private bool TryRun(string name, string size, Action work)
    {
        Console.WriteLine($"{_watch.Elapsed.TotalSeconds,4:0} s  {(isKafka ? "Kafka" : "Sluice")}: {name}, {size}");
        try
        {
            work();
            return true;
        }
        catch (Exception failure) when (failure is TimeoutException or InvalidOperationException or IOException or NodeFullException
            or HttpRequestException or OperationCanceledException or System.Net.Sockets.SocketException)
        {
            Console.WriteLine($"        {failure.Message}");
            Add(name, size, [new("not finished", 1) { Most = 0 }]);
            return false;
        }
    }

    private sealed record Cell(string Name, string Size, int Brokers, int Partitions, Func<ScaleCluster, IEnumerable<Measurement>> Measure);
}
