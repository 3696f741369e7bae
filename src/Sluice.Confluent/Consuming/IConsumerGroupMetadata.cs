#nullable disable

namespace Sluice.Confluent;

/// <summary>A consumer as a member of its group, for transactions that commit its offsets.</summary>
public interface IConsumerGroupMetadata;

internal sealed record Membership(ConsumerGroupMetadata Member) : IConsumerGroupMetadata;
