using System.Globalization;
using System.Text;
using System.Text.Json.Serialization;

namespace Sluice.Simulation.Runs;

/// <summary>Counts what happened in a run, or in many. It proves that the runs are not empty.</summary>
internal sealed class Tally
{
    private static readonly FaultKind[] Kinds = Enum.GetValues<FaultKind>();
    private static readonly LifePhase[] Phases = Enum.GetValues<LifePhase>();

    /// <summary>By <see cref="Counter"/>.</summary>
    public long[] Counts { get; init; } = new long[Enum.GetValues<Counter>().Length];

    /// <summary>By <see cref="FaultKind"/>, and by <see cref="LifePhase"/> within each kind.</summary>
    public long[] FaultCounts { get; init; } = new long[Kinds.Length * Phases.Length];

    /// <summary>What the node is doing now: faults are counted under it.</summary>
    [JsonIgnore]
    public LifePhase Phase { get; set; }

    public void Count(Counter counter, long by = 1) => Counts[(int)counter] += by;

    public void Count(FaultKind fault) => FaultCounts[((int)fault * Phases.Length) + (int)Phase]++;

    public bool Has(FaultKind fault) => FaultCounts.AsSpan((int)fault * Phases.Length, Phases.Length).ContainsAnyExcept(0L);

    public void Add(Tally other)
    {
        for (int i = 0; i < Counts.Length; i++) Counts[i] += other.Counts[i];
        for (int i = 0; i < FaultCounts.Length; i++) FaultCounts[i] += other.FaultCounts[i];
    }

    public override string ToString()
    {
        var text = new StringBuilder("  ");
        text.AppendJoin(", ", Enum.GetValues<Counter>().Where(one => Counts[(int)one] > 0).Select(one => $"{one} {Counts[(int)one]}"));
        text.Append(CultureInfo.InvariantCulture, $"\n  {"",-20}");
        foreach (LifePhase phase in Phases) text.Append(CultureInfo.InvariantCulture, $"{phase,10}");
        foreach (FaultKind kind in Kinds)
        {
            text.Append(CultureInfo.InvariantCulture, $"\n  {kind,-20}");
            foreach (long count in FaultCounts.AsSpan((int)kind * Phases.Length, Phases.Length))
            {
                text.Append(CultureInfo.InvariantCulture, $"{count,10}");
            }
        }
        return text.ToString();
    }
}
