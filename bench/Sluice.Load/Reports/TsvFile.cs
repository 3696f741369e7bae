using System.Globalization;
using Sluice.Load.Cells;
using Sluice.Load.Measuring;

namespace Sluice.Load.Reports;

/// <summary>Writes every run as a line of tab-separated values, including those that don't count. "NaN" means "not measured".</summary>
internal sealed class TsvFile : IDisposable
{
    private static readonly (string Name, Func<RunResult, double> Value)[] Columns =
    [
        ("cost", run => run.Cost), ("seconds", run => run.Seconds), ("count_per_s", run => run.CountPerSecond),
        ("mib_per_s", run => run.MiBPerSecond), ("p50_ms", run => run.P50Ms), ("p99_ms", run => run.P99Ms), ("p999_ms", run => run.P999Ms),
        ("user_s", run => run.Server.Cpu.UserSeconds), ("system_s", run => run.Server.Cpu.SystemSeconds),
        ("rss_mib", run => run.Server.ResidentMiB), ("peak_mib", run => run.Server.PeakMiB),
        ("allocated_bytes", run => run.Server.AllocatedBytes), ("allocated_per_count", run => run.AllocatedPerCount),
        ("also", run => run.Also), ("dirty_mib", run => run.DirtyMiB), ("writeback_mib", run => run.WritebackMiB),
        ("load_cores", run => run.LoadCores), ("foreign_cores", run => run.ForeignCores),
        ("compiling_share", run => run.CompilingShare), ("journal_s", run => run.JournalSeconds),
    ];

    private readonly List<string> _lines = [];
    private readonly StreamWriter? _writer;

    public TsvFile(string? path)
    {
        if (path is not null) _writer = new StreamWriter(path) { AutoFlush = true };
        Add(["cell", "server", "pair", "kept", "unit", "also_unit", .. Columns.Select(column => column.Name)]);
    }

    /// <summary>The lines so far, even if there is no file.</summary>
    public IReadOnlyList<string> Lines => _lines;

    public void Write(Cell cell, string server, int pair, bool isKept, RunResult result)
    {
        IEnumerable<string> values = Columns.Select(column => column.Value(result).ToString("R", CultureInfo.InvariantCulture));
        Add([cell.Name, server, pair.ToString(CultureInfo.InvariantCulture), isKept ? "1" : "0", cell.Unit, cell.AlsoUnit, .. values]);
    }

    /// <summary>A failure is a line without a cost.</summary>
    public void WriteFailure(Cell cell, string server) =>
        Add([cell.Name, server, "NaN", "0", cell.Unit, cell.AlsoUnit, .. Columns.Select(_ => "NaN")]);

    public void Dispose() => _writer?.Dispose();

    private void Add(string[] fields)
    {
        _lines.Add(string.Join('\t', fields));
        _writer?.WriteLine(_lines[^1]);
    }
}
