namespace Sluice.Scenarios.Capacity;

/// <summary>
/// Compares how much Sluice and Apache Kafka hold in the same small heap: <c>./campaign capacity</c>.
/// <para>Beyond its limit, Sluice must respond with a retriable error, and must keep serving an existing client.</para>
/// </summary>
internal sealed class CapacityCampaign(Campaign campaign)
{
    private const int HeapMiB = 384;
    private const int LogLineLength = 300;

    private readonly int _seconds = campaign.Number("--seconds", 300);
    private readonly int _most = campaign.Number("--most", int.MaxValue);
    private readonly int _port = campaign.Port();
    private readonly string[] _on = campaign.Choices("--on", ["sluice", "kafka"]);

    public void Run()
    {
        string[] names = campaign.Choices("--only", [.. Filling.All.Select(static filling => filling.Name)]);
        Needs.Linux();
        if (_on.Contains("kafka")) Needs.Kafka();
        campaign.Begin();
        foreach (Filling filling in Filling.All.Where(filling => names.Contains(filling.Name))) Compare(filling);
        if (_on.Length == 1) Console.WriteLine("nothing was compared");
    }

    private static string? FindLastComplaint(NodeProcess node) => node.Lines.LastOrDefault(static line =>
        line.Contains("WARN", StringComparison.OrdinalIgnoreCase) || line.Contains("ERROR", StringComparison.OrdinalIgnoreCase));

    private void Compare(Filling filling)
    {
        Console.WriteLine($"{filling.Name} ({filling.Shape})");
        try
        {
            Figure? kafka = _on is ["sluice"] ? null : Measure(filling, ApacheKafka.Program, static _ => false);
            Figure? sluice = _on is ["kafka"] ? null : Measure(filling, campaign.Program, figure => figure.FindProblems(kafka).Any());
            campaign.Report([.. sluice?.FindProblems(kafka) ?? []]);
        }
        catch (NodeFullException failure)
        {
            campaign.Report($"a node fails before any load ({failure.Message})");
        }
    }

    private Figure Measure(Filling filling, string program, Func<Figure, bool> hasFailed)
    {
        using var node = new NodeProcess(1, program, _port + 1) { HeapMiB = HeapMiB, KeepsFiles = true };
        campaign.Defer(node.Dispose);
        var run = new CapacityRun(node, Math.Min(filling.Most, _most), _seconds);
        try
        {
            Figure figure = run.Measure(filling);
            Console.WriteLine($"    {(node.IsApache ? "Kafka " : "Sluice")} {figure}");
            if (run.Usage is { } used)
                Console.WriteLine($"{"",23}{used.ProcessorSeconds:0} s of CPU, {used.MemoryMiB} MiB, {used.Descriptors:N0} descriptors");
            if (FindLastComplaint(node) is { } line) Console.WriteLine($"{"",23}log: {line[..Math.Min(line.Length, LogLineLength)]}");
            node.KeepsFiles = hasFailed(figure);
            return figure;
        }
        finally
        {
            if (node.KeepsFiles) Console.WriteLine($"{"",23}see {node.LogFile}");
        }
    }
}
