using System.Diagnostics;

namespace Sluice.StreamsTests.Rules;

/// <summary>A consumer of one partition whose records the test hands to the task itself.</summary>
internal class PlayedConsumer<T> : IConsumer<T, T>
{
    private readonly HashSet<TopicPartition> _resumed = [];

    public Dictionary<TopicPartition, TopicPartitionOffset> Committed { get; } = [];

    public long Position { get; set; }

    public IReadOnlySet<TopicPartition> Assignment => _resumed;

    public ConsumerGroupMetadata Group { get; set; } = new("app", "member", 0, InstanceId: "instance");

    public Task<IReadOnlyDictionary<TopicPartition, TopicPartitionOffset>> GetCommittedAsync(
        IEnumerable<TopicPartition>? partitions, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyDictionary<TopicPartition, TopicPartitionOffset>>(Committed);

    public virtual void Seek(TopicPartitionOffset position) => Position = position.Offset.Value;

    public virtual PartitionProgress? GetProgress(TopicPartition partition) =>
        new(partition, Position, default, Position, true, default);

    public void Resume(params ReadOnlySpan<TopicPartition> partitions) => _resumed.UnionWith(partitions.ToArray());

    public IReadOnlyDictionary<string, double> GetMetrics() => throw Unused();

    public Activity? StartProcessing(in ConsumeResult<T, T> record) => null;

    public Activity? StartProcessing(ConsumeBatch<T, T> batch) => null;

    public void Subscribe(params ReadOnlySpan<string> topics) => throw Unused();

    public void SubscribePattern(string pattern) => throw Unused();

    public void Assign(params ReadOnlySpan<TopicPartitionOffset> partitions) => throw Unused();

    public Task UnsubscribeAsync() => throw Unused();

    public IAsyncEnumerable<ConsumeResult<T, T>> ConsumeAsync(CancellationToken cancellationToken) => throw Unused();

    public IAsyncEnumerable<ConsumeBatch<T, T>> ConsumeBatchesAsync(BatchOptions? options, CancellationToken cancellationToken) =>
        throw Unused();

    public ValueTask<ConsumeResult<T, T>?> ConsumeOneAsync(TimeSpan timeout, CancellationToken cancellationToken) => throw Unused();

    public ValueTask<int> ConsumeManyAsync(Memory<ConsumeResult<T, T>> buffer, TimeSpan timeout, CancellationToken cancellationToken) =>
        throw Unused();

    public Task CommitAsync(CancellationToken cancellationToken) => throw Unused();

    public Task CommitAsync(ConsumeResult<T, T> upToAndIncluding, CancellationToken cancellationToken) => throw Unused();

    public Task CommitAsync(IEnumerable<TopicPartitionOffset> next, CancellationToken cancellationToken) => throw Unused();

    public void StoreOffset(ConsumeResult<T, T> processed) => throw Unused();

    public void Seek(StartFrom start) => throw Unused();

    public Offset GetPosition(TopicPartition partition) => throw Unused();

    public void Pause(params ReadOnlySpan<TopicPartition> partitions) => _resumed.ExceptWith(partitions.ToArray());

    public Task CloseAsync(CancellationToken cancellationToken) => throw Unused();

    public ValueTask DisposeAsync() => throw Unused();

    private static NotSupportedException Unused() => new();
}
