namespace Sluice.Streams;

public sealed partial class StreamsOptions
{
    /// <summary>Finds out the partitioner of the inputs, and stops the application if equal keys would not meet.</summary>
    public bool CheckPartitioner { get; set; } = true;

    /// <summary>
    /// The stores of earlier versions whose state is given up. While another unused store has data, a new step may not begin empty,
    /// because it may be a renamed one.
    /// </summary>
    public ISet<string> RetiredStores { get; } = new HashSet<string>();

    /// <summary>The stores that go on with their state, although a version without their steps has processed records meanwhile.</summary>
    public ISet<string> IncompleteStores { get; } = new HashSet<string>();

    /// <summary>Lets queries answer from state that may be behind: from standbys, and without contact with the brokers.</summary>
    public bool AllowStaleQueries { get; set; }
}
