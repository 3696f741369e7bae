namespace Sluice.Scenarios.Capacity;

/// <summary>How many things of one kind a node has accepted, and why no more.</summary>
/// <param name="Count">How many.</param>
/// <param name="Ending">Why no more.</param>
/// <param name="Detail">The request and its error, or the bound.</param>
internal sealed record Figure(int Count, Ending Ending, string Detail)
{
    /// <summary>True if the node had used up its descriptors, so that the figure says nothing of its memory.</summary>
    public bool IsBoundOfDescriptors { get; init; }

    /// <summary>What went wrong for the <see cref="ExistingClient"/> afterwards, or null.</summary>
    public string? Harm { get; init; }

    /// <summary>Returns what Sluice must not do.</summary>
    /// <param name="kafka">The figure of Apache Kafka, if it was measured.</param>
    public IEnumerable<string> FindProblems(Figure? kafka)
    {
        if (Count < kafka?.Count) yield return $"Sluice takes {Count:N0}, and Apache Kafka {kafka.Count:N0}";
        if (Ending is Ending.RefusesForGood or Ending.Forgets or Ending.Stalls or Ending.Dies) yield return $"Sluice {DescribeEnding()}";
        if (Harm is not null) yield return $"the full node fails an existing client ({Harm})";
    }

    public override string ToString() =>
        $"{Count,10:N0}, then {DescribeEnding()}{(IsBoundOfDescriptors ? "; this is only a bound of descriptors (ulimit -n)" : "")}";

    private string DescribeEnding() => Ending switch
    {
        Ending.Refuses => $"refuses ({Detail})",
        Ending.RefusesForGood => $"refuses with an error that clients don't retry ({Detail})",
        Ending.Forgets => $"forgets ({Detail})",
        Ending.Stalls => $"stalls ({Detail})",
        Ending.Dies => $"dies ({Detail})",
        Ending.BoundOfCount => "the campaign stops; this is only a bound of count (--most)",
        _ => "the campaign stops; this is only a bound of time (--seconds)",
    };
}
