namespace Sluice.Scenarios.Rig;

/// <summary>A consumer of a <see cref="ClientLibrary"/>.</summary>
/// <param name="Name">Its client id and its group.</param>
/// <param name="OnRecord">Gets each record.</param>
/// <param name="OnError">Gets the errors after which the consumer goes on.</param>
internal sealed record ConsumerPlan(string Name, Action<ReadRecord> OnRecord, Action<string> OnError)
{
    /// <summary>The topic that it subscribes to, if any.</summary>
    public string? Topic { get; init; }

    /// <summary>Otherwise, the partitions that it reads from offset 0. An offset that was read once must stay readable.</summary>
    public IReadOnlyList<TopicPartition> Partitions { get; init; } = [];

    public string[] Settings
    {
        get => [$"group.id={Name}", "check.crcs=true", $"auto.offset.reset={(Topic is null ? "none" : "earliest")}", .. field];
        init;
    } = [];
}
