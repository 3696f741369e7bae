namespace Sluice.Scenarios.Scale;

/// <summary>Collects the figures, and judges those of Sluice. Apache Kafka is only measured.</summary>
internal sealed class ScaleTable
{
    private const string Failed = "FAILED";

    private readonly List<Measurement> _sluice = [];
    private readonly List<Measurement> _kafka = [];

    public void Add(bool isKafka, Measurement figure)
    {
        (isKafka ? _kafka : _sluice).Add(figure);
        Console.WriteLine($"        {figure.Name}: {Format(figure)}");
    }

    /// <summary>Returns the number of missed goals.</summary>
    public int Print()
    {
        List<string[]> rows = [["Figure", "Size", "Sluice", "Kafka", "Goal", "Verdict"]];
        var keys = _sluice.Concat(_kafka).Select(static one => (one.Name, one.Size)).Distinct();
        foreach (var key in keys.GroupBy(static key => key.Name).SelectMany(static sizes => sizes))
        {
            Measurement? sluice = _sluice.Find(one => (one.Name, one.Size) == key);
            Measurement? kafka = _kafka.Find(one => (one.Name, one.Size) == key);
            (string goal, double? most) = sluice is null ? ("", null) : FindGoal(sluice);
            string verdict = most is null ? "" : sluice!.Value <= most ? "ok" : Failed;
            rows.Add([key.Name, key.Size, Format(sluice), Format(kafka), goal, verdict]);
        }

        int[] widths = [.. rows[0].Select((_, column) => rows.Max(row => row[column].Length))];
        rows.Insert(1, [.. widths.Select(static width => new string('-', width))]);
        foreach (string[] row in rows)
            Console.WriteLine($"| {string.Join(" | ", row.Zip(widths, static (text, width) => text.PadRight(width)))} |");
        return rows.Count(static row => row[^1] == Failed);
    }

    private static string Format(Measurement? figure) => figure?.Value switch
    {
        null => "",
        double.NaN => "unknown",
        >= 100 and var large => $"{large:N0}",
        var small => $"{small:0.##}",
    };

    private (string Text, double? Most) FindGoal(Measurement figure)
    {
        Measurement smallest = _sluice.First(one => one.Name == figure.Name);
        Measurement? kafka = _kafka.FindLast(one => one.Name == figure.Name);
        return figure switch
        {
            { Most: { } most } => (most == 0 ? "0" : $"≤ {most}", most),
            { MostGrowth: { } ratio } when smallest.Size != figure.Size => ($"≤ {ratio} × the smaller size", ratio * smallest.Value),
            { MostOfKafka: { } ratio } when kafka?.Size == figure.Size => ($"≤ {ratio:0.##} × Kafka", ratio * kafka.Value),
            _ => ("", null),
        };
    }
}
