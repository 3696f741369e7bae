using System.Diagnostics;

namespace Sluice.Simulation.Runs;

/// <summary>Hands out the seeds of one simulation to workers, until all have run, one fails, or the time is over.</summary>
internal sealed class Campaign(Arguments arguments, TextWriter output)
{
    private const double ReportSeconds = 60;
    private readonly Lock _lock = new(); // for everything below
    private readonly Stopwatch _watch = new();
    private readonly Tally _tally = new();
    private readonly List<long> _operations = []; // of each seed

    private long _begun;
    private TimeSpan _cpuTime;
    private double _nextReport = ReportSeconds;

    /// <summary>Seeds that failed.</summary>
    public int Failures { get; private set; }

    public long Seeds { get; private set; }

    private string Name => arguments.Kind.Length > 0 ? arguments.Kind.TrimStart('-') : "node";

    private string Summary => $"{Name}: {Seeds} seeds from {arguments.From}, {Failures} failed, {_cpuTime.TotalSeconds:0} s of CPU time";

    /// <summary>Keeps a worker busy until no seed is left to begin. Each worker calls this on a thread of its own.</summary>
    public void RunOn(Worker worker)
    {
        while (TryBegin(out ulong seed)) Add(worker.Run(arguments, seed));
    }

    public void Report()
    {
        Counter[] missing = [.. arguments.RequiredCounters.Where(counter => _tally.Counts[(int)counter] == 0)];
        if (missing.Length > 0 && Failures == 0)
        {
            Failures++;
            output.WriteLine($"FAILED {Name}: these seeds test too little, because they have no {string.Join(" and no ", missing)}");
        }
        output.WriteLine($"{Summary}\n{_tally}");
        _operations.Sort();
        if (_operations.Count == 0 || _operations[^1] == 0) return; // not every simulation counts them
        output.WriteLine($"  client operations per seed: {_operations[_operations.Count / 2]} in the median, at least {_operations[0]}");
    }

    private bool TryBegin(out ulong seed)
    {
        lock (_lock)
        {
            seed = arguments.From + (ulong)_begun;
            if (_begun >= arguments.Seeds || _watch.Elapsed.TotalSeconds >= arguments.Seconds) return false;
            if (_cpuTime >= arguments.CpuLimit || Failures >= arguments.MostFailures) return false;
            if (_begun++ > 0) return true;
            output.WriteLine($"{Name}: simulating from seed {arguments.From}");
            _watch.Start();
            return true;
        }
    }

    private void Add(SeedBatchResult result)
    {
        lock (_lock)
        {
            Seeds += result.Seeds;
            Failures += result.Failures;
            _cpuTime += result.CpuTime;
            _tally.Add(result.Tally);
            _operations.AddRange(result.Operations);
            if (_watch.Elapsed.TotalSeconds < _nextReport || Seeds >= arguments.Seeds) return;
            _nextReport = _watch.Elapsed.TotalSeconds * 1.5;
            output.WriteLine(Summary);
        }
    }
}
