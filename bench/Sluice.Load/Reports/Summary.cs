using Sluice.Load.Cells;
using Sluice.Load.Servers;

namespace Sluice.Load.Reports;

/// <summary>
/// One row for each cell, and the chart. Both are made from the lines of <see cref="TsvFile"/>, so that a run and its file give the same.
/// </summary>
internal sealed class Summary
{
    private const double MostCompilingShare = 0.2;

    private readonly CellRuns[] _cells;
    private readonly string[] _servers;
    private readonly string[] _brokers;
    private readonly string? _kafka;
    private readonly string? _sluice;

    private Summary(CellRuns[] cells)
    {
        _cells = cells;
        _servers = [.. cells.SelectMany(cell => cell.Servers).Distinct().Order(StringComparer.Ordinal).OrderBy(ServerSource.KindOf)];
        _brokers = Array.FindAll(_servers, server => ServerSource.KindOf(server) != ServerKind.Floor);
        _kafka = Array.Find(_servers, server => ServerSource.KindOf(server) == ServerKind.Kafka);
        _sluice = Array.Find(_servers, server => ServerSource.KindOf(server) == ServerKind.Sluice);
    }

    /// <summary>If several files have a cell, the last one counts.</summary>
    public static Summary Read(IEnumerable<IReadOnlyList<string>> files) => new(
    [
        .. files.SelectMany(lines => TsvRun.Read(lines).GroupBy(run => run.Cell))
            .GroupBy(cell => cell.Key, (_, versions) => new CellRuns([.. versions.Last()])),
    ]);

    public void Report(TextWriter output, string? chartPath)
    {
        string each = string.Join(" : ", _brokers.Select(Label));
        string[] ratio = _kafka is null || _sluice is null ? [] : [$"{Label(_kafka)} ÷ {Label(_sluice)}"];
        string[] titles = ["Work", "Unit", .. _servers.Select(Label), .. ratio, $"Per second, {each}", "p99 ms", "p99.9 ms", "Also"];
        output.WriteLine($"| {string.Join(" | ", titles)} |");
        output.WriteLine($"|{string.Concat(titles.Select(_ => "---|"))}");
        foreach (CellRuns cell in _cells) output.WriteLine($"| {string.Join(" | ", Row(cell))} |");
        if (chartPath is null) return;
        (string, double)[] bars =
        [
            .. from cell in _cells
               where cell.Unit.StartsWith("CPU-", StringComparison.Ordinal) && cell.Has(_kafka) && cell.Has(_sluice)
               select (cell.Title + (IsWarming(cell, _kafka!) ? " (warming)" : ""), Ratio(cell)),
        ];
        if (bars.Length == 0) throw new ArgumentException("--chart: no cell has the CPU time of both Apache Kafka and Sluice");
        File.WriteAllText(chartPath, Chart.Draw(bars));
    }

    private static string Label(string server) => server switch
    {
        "kafka" => "Kafka",
        "sluice" => "Sluice",
        "floor" => "Floor",
        _ => server,
    };

    private static string Cost(CellRuns cell, string server)
    {
        if (!cell.Has(server)) return "";
        if (cell.HasFailed(server)) return "failed";
        bool isWarming = IsWarming(cell, server);
        return Figures.Range(cell.Of(server, "cost")) + (cell.IsNoisy(server) ? ", noisy" : "") + (isWarming ? ", warming" : "");
    }

    private static bool IsWarming(CellRuns cell, string server) => cell.Of(server, "compiling_share").Median > MostCompilingShare;

    private double Ratio(CellRuns cell) => cell.Cost(_kafka!) / cell.Cost(_sluice!);

    private IEnumerable<string> Row(CellRuns cell)
    {
        yield return cell.Title == cell.Name ? $"`{cell.Name}`" : $"{cell.Title} (`{cell.Name}`)";
        yield return cell.Unit;
        foreach (string server in _servers) yield return Cost(cell, server);
        if (_kafka is not null && _sluice is not null) yield return double.IsNaN(Ratio(cell)) ? "" : $"**{Figures.Short(Ratio(cell))}**";
        yield return cell.Unit.StartsWith("CPU-", StringComparison.Ordinal) ? Medians(cell, "count_per_s") : "";
        yield return Medians(cell, "p99_ms");
        yield return Medians(cell, "p999_ms");
        yield return string.Join("; ", Remarks(cell));
    }

    private IEnumerable<string> Remarks(CellRuns cell)
    {
        if (Medians(cell, "also") is { Length: > 0 } also) yield return $"{also} {cell.AlsoUnit}";
        if (cell.Cell is ManyPartitionsCell && Medians(cell, "rss_mib") is { Length: > 0 } memory) yield return $"{memory} MiB when idle";
        if (Array.Find(_cells, other => other.Name == cell.Cell?.ComparedWith) is { } compared)
            yield return $"{Each(cell, server => cell.Cost(server) / compared.Cost(server))} × `{compared.Name}`";
    }

    private string Medians(CellRuns cell, string column) => Each(cell, server => cell.Of(server, column).Median);

    private string Each(CellRuns cell, Func<string, double> figure)
    {
        double[] figures = [.. _brokers.Where(cell.Has).Select(figure)];
        return Array.TrueForAll(figures, double.IsNaN) ? "" : string.Join(" : ", figures.Select(Figures.Short));
    }
}
