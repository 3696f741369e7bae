namespace Sluice.Scenarios.Scale;

/// <summary>One figure of a cell at one size, with its goal.</summary>
internal sealed record Measurement(string Name, double Value)
{
    public string Size { get; init; } = "";

    /// <summary>The highest value that passes.</summary>
    public double? Most { get; init; }

    /// <summary>The highest ratio to the same figure at a tenth of the size.</summary>
    public double? MostGrowth { get; init; }

    /// <summary>The highest ratio to Apache Kafka's figure, at the largest size that both have run.</summary>
    public double? MostOfKafka { get; init; }
}
