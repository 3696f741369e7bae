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
    private readonly string[] _kafkas;
    private readonly string? _sluice;

    private Summary(CellRuns[] cells)
    {
        _cells = cells;
        _servers = [.. cells.SelectMany(cell => cell.Servers).Distinct().Order(StringComparer.Ordinal).OrderBy(ServerSource.KindOf)];
        _brokers = Array.FindAll(_servers, server => ServerSource.KindOf(server) != ServerKind.Floor);
        _sluice = _servers.Except([ServerSource.UnflushedSluice])
            .FirstOrDefault(server => ServerSource.KindOf(server) == ServerKind.Sluice);
        _kafkas = _sluice is null ? [] : Array.FindAll(_servers, server => ServerSource.KindOf(server) == ServerKind.Kafka);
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
        IEnumerable<string> ratios = _kafkas.Select(kafka => $"{Label(kafka)} ÷ {Label(_sluice!)}");
        string[] titles = ["Work", "Unit", .. _servers.Select(Label), .. ratios, $"Per second, {each}", "p99 ms", "p99.9 ms", "Also"];
        output.WriteLine($"| {string.Join(" | ", titles)} |");
        output.WriteLine($"|{string.Concat(titles.Select(_ => "---|"))}");
        foreach (CellRuns cell in _cells) output.WriteLine($"| {string.Join(" | ", Row(cell))} |");
        if (chartPath is null) return;
        string? plain = _kafkas.FirstOrDefault();
        ChartRow[] bars =
        [
            .. from cell in _cells
               where cell.Unit.StartsWith("CPU-", StringComparison.Ordinal) && cell.Has(plain) && cell.Has(_sluice)
               select new ChartRow(
                   cell.Title + (IsWarming(cell, plain!) ? " (warming)" : ""), Ratio(cell, plain!),
                   cell.Has(ServerSource.FlushingKafka) ? Ratio(cell, ServerSource.FlushingKafka) : null),
        ];
        if (bars.Length == 0) throw new ArgumentException("--chart: no cell has the CPU time of both Apache Kafka and Sluice");
        File.WriteAllText(chartPath, Chart.Draw(bars));
    }

    private static string Label(string server) => server switch
    {
        "kafka" => "Kafka",
        ServerSource.FlushingKafka => "Kafka, flushing",
        ServerSource.UnflushedSluice => "Sluice, not flushing",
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

    // The floor for an awaited record is one flush, plus a round trip to a server that doesn't flush.
    private static string? CompareWithDisk(CellRuns cell, DiskFigure figure, string server)
    {
        double disk = cell.Of(server, "also").Median;
        if (figure == DiskFigure.WriteRate) return $"reaches {Figures.Percent(cell.Of(server, "mib_per_s").Median / disk)} of that";
        if (figure != DiskFigure.FlushTime || !cell.Has(ServerSource.UnflushedSluice)) return null;
        double floorMs = disk + RoundTripMs(ServerSource.UnflushedSluice);
        return $"takes {Figures.Short(RoundTripMs(server) / floorMs)} × the floor of {Figures.Short(floorMs)} ms";

        double RoundTripMs(string name) => 1000 / cell.Of(name, "count_per_s").Median;
    }

    private static bool IsWarming(CellRuns cell, string server) => cell.Of(server, "compiling_share").Median > MostCompilingShare;

    private double Ratio(CellRuns cell, string kafka) => cell.Cost(kafka) / cell.Cost(_sluice!);

    private IEnumerable<string> Row(CellRuns cell)
    {
        yield return cell.Title == cell.Name ? $"`{cell.Name}`" : $"{cell.Title} (`{cell.Name}`)";
        yield return cell.Unit;
        foreach (string server in _servers) yield return Cost(cell, server);
        foreach (double ratio in _kafkas.Select(kafka => Ratio(cell, kafka)))
            yield return double.IsNaN(ratio) ? "" : $"**{Figures.Short(ratio)}**";
        yield return cell.Unit.StartsWith("CPU-", StringComparison.Ordinal) ? Medians(cell, "count_per_s") : "";
        yield return Medians(cell, "p99_ms");
        yield return Medians(cell, "p999_ms");
        yield return string.Join("; ", Remarks(cell));
    }

    private IEnumerable<string> Remarks(CellRuns cell)
    {
        if (Medians(cell, "also") is { Length: > 0 } also) yield return $"{also} {cell.AlsoUnit}";
        if (cell.Cell is ClosedLoopCell { DiskFigure: var figure })
        {
            foreach (string sluice in _brokers.Except([ServerSource.UnflushedSluice]).Where(server => cell.Of(server, "also").Median > 0))
            {
                if (CompareWithDisk(cell, figure, sluice) is { } comparison) yield return $"{Label(sluice)} {comparison}";
            }
        }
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
