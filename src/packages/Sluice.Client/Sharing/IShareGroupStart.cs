namespace Sluice.Sharing;

/// <summary>Sees to it that a share group skips no jobs of the topics that are new to it.</summary>
internal interface IShareGroupStart
{
    /// <summary>Returns false if the consumer must not subscribe to the topics yet.</summary>
    /// <exception cref="KafkaException">The group would skip jobs, and the consumer may not change that.</exception>
    Task<bool> TryArrangeAsync(IReadOnlyList<string> topics, MissedJobReport report, CancellationToken stop);
}
