using System.Diagnostics;
using System.Globalization;
using System.Text.Json;

namespace Sluice.Simulation.Runs;

/// <summary>
/// Runs seeds on all processors until one fails or the time is over. Each process runs some hundred seeds, because the native buffers of
/// killed nodes are freed only when their process ends.
/// </summary>
internal sealed class Campaign(Arguments arguments, TextWriter output)
{
    private const long SeedsPerProcess = 400;
    private const double ReportSeconds = 60;
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly Lock _lock = new(); // for everything below
    private readonly Tally _tally = new();
    private readonly List<long> _operations = []; // of each seed

    private long _begun;
    private double _nextReport = ReportSeconds;

    /// <summary>Seeds that failed.</summary>
    public int Failures { get; private set; }

    public long Seeds { get; private set; }

    public void Run()
    {
        output.WriteLine($"simulating from seed {arguments.From}");
        Parallel.For(0, Environment.ProcessorCount, _ =>
        {
            while (TryBegin(out ulong from, out long seeds)) RunProcess(from, seeds);
        });
        output.WriteLine($"{Summary}\n{_tally}");
        _operations.Sort();
        if (_operations.Count == 0 || _operations[^1] == 0) return; // not every simulation counts them
        output.WriteLine($"  client operations per seed: {_operations[_operations.Count / 2]} in the median, at least {_operations[0]}");
    }

    private bool TryBegin(out ulong from, out long seeds)
    {
        lock (_lock)
        {
            from = arguments.From + (ulong)_begun;
            long share = ((arguments.Seeds - 1) / Environment.ProcessorCount) + 1;
            seeds = Math.Min(Math.Min(SeedsPerProcess, share), arguments.Seeds - _begun);
            if (seeds <= 0 || _watch.Elapsed.TotalSeconds >= arguments.Seconds || Failures >= arguments.MostFailures) return false;
            _begun += seeds;
            return true;
        }
    }

    private void RunProcess(ulong from, long seeds)
    {
        double seconds = Math.Max(1, arguments.Seconds - _watch.Elapsed.TotalSeconds);
        var start = new ProcessStartInfo(Environment.ProcessPath!) { RedirectStandardOutput = true };
        bool isHosted = Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet";
        if (isHosted) start.ArgumentList.Add(Environment.GetCommandLineArgs()[0]);
        string[] words = ["--batch", $"{seeds}", "--from", $"{from}", "--with", $"{arguments.HardFaults}"];
        foreach (string word in words) start.ArgumentList.Add(word);
        if (arguments.Kind.Length > 0) start.ArgumentList.Add(arguments.Kind);
        if (arguments.ForcesWindows) start.ArgumentList.Add("--windows");
        start.ArgumentList.Add("--seconds");
        start.ArgumentList.Add(((long)Math.Min(seconds, int.MaxValue)).ToString(CultureInfo.InvariantCulture));
        start.ArgumentList.Add("--failures");
        start.ArgumentList.Add((arguments.MostFailures - Failures).ToString(CultureInfo.InvariantCulture));
        using Process process = Process.Start(start)!;
        SeedBatchResult? result = null;
        while (process.StandardOutput.ReadLine() is { } line)
        {
            if (line.StartsWith(SeedBatch.ResultMark, StringComparison.Ordinal))
            {
                result = JsonSerializer.Deserialize<SeedBatchResult>(line.AsSpan(SeedBatch.ResultMark.Length));
            }
            else
            {
                lock (_lock) output.WriteLine(line);
            }
        }
        process.WaitForExit();
        lock (_lock) Add(result, $"the process of seeds {from} to {from + (ulong)seeds - 1} ended with {process.ExitCode}");
    }

    private void Add(SeedBatchResult? result, string end)
    {
        if (result is null)
        {
            output.WriteLine($"FAILED: {end}");
            Failures = arguments.MostFailures;
            return;
        }
        Seeds += result.Seeds;
        Failures += result.Failures;
        _tally.Add(result.Tally);
        _operations.AddRange(result.Operations);
        if (_watch.Elapsed.TotalSeconds < _nextReport || Seeds >= arguments.Seeds) return;
        _nextReport = _watch.Elapsed.TotalSeconds * 1.5;
        output.WriteLine(Summary);
    }

    private string Summary =>
        $"{Seeds} seeds from {arguments.From}, {Failures} failed, {Seeds / _watch.Elapsed.TotalSeconds:0.0} seeds/s";
}
