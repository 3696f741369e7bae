using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Sluice.Configuration;
using Sluice.Connections;
using Sluice.Consuming.Groups;
using Sluice.Metadata;
using Sluice.Telemetry;
using Sluice.Transactions;

namespace Sluice.Consuming;

/// <summary>A consumer with the types of its records: the application's loop over what the <see cref="ConsumerCore"/> provides.</summary>
internal sealed class Consumer<TKey, TValue> : IConsumer<TKey, TValue>, IOpenClient, IDisposable
{
    private readonly ConsumerCore _core;
    private readonly RecordLoop<TKey, TValue> _loop;
    private readonly ConsumerSpans _spans;
    private readonly int _maxPollRecords;
    private readonly bool _joinsOnSubscribe;
    private readonly Promise _closed = new();
    private BatchOrigin? _origin; // of the last batch
    private bool _isLooping;
    private bool _isClosed;

    public Consumer(
        ConsumerSettings settings,
        ClientRuntime runtime,
        ClusterMetadata metadata,
        BrokerConnections shared,
        SerdeRegistry serdes,
        ConsumerOptions<TKey, TValue>? options)
    {
        options ??= new ConsumerOptions<TKey, TValue>();
        settings = settings with
        {
            TopicsFromBeginning = [.. options.TopicsFromBeginning],
            StartTimestamp = options.From.ToTimestamp(),
            OnMissed = options.OnMissed,
        };
        settings = settings.WithAssignorOf(options);
        var callbacks = new RebalanceCallbacks(Bind(options.OnAssigned), Bind(options.OnRevoked), Bind(options.OnLost));
        var decoder = new RecordDecoder<TKey, TValue>(options.KeyDeserializer, options.ValueDeserializer, serdes);
        _maxPollRecords = settings.MaxPollRecords;
        _joinsOnSubscribe = options.JoinsOnSubscribe;
        _core = new ConsumerCore(settings, runtime, metadata, shared, callbacks);
        _loop = new RecordLoop<TKey, TValue>(_core.Assignment, decoder, _core.Work);
        _spans = new ConsumerSpans(settings, runtime, metadata);
        if (settings is { GroupId: not null, CommitsAutomatically: false })
            _loop.OnBatch = partitions => _origin = new BatchOrigin(_core.Group, _core.Assignment, [.. partitions]);
    }

    public Task Closed => _closed.Task;

    public IEnumerable<string> MissingTopics => _core.MissingTopics;

    public IReadOnlySet<TopicPartition> Assignment => _core.Assignment.Ids;

    public ConsumerGroupMetadata Group => _core.Group.LinkedMember;

    public IReadOnlyDictionary<string, double> GetMetrics() => _core.Metrics.Read(_core.Assignment);

    public Activity? StartProcessing(in ConsumeResult<TKey, TValue> record) => _spans.StartProcessing(in record);

    public Activity? StartProcessing(ConsumeBatch<TKey, TValue> batch) => _spans.StartProcessing(batch);

    public void Subscribe(params ReadOnlySpan<string> topics)
    {
        if (topics.IsEmpty) throw new ArgumentException("Name at least one topic. To read none, call UnsubscribeAsync.", nameof(topics));
        foreach (string topic in topics) TopicName.ThrowIfInvalid(topic, nameof(topics));
        _core.Subscribe(new GroupSubscription(topics.ToArray()), _joinsOnSubscribe);
    }

    public void SubscribePattern(string pattern)
    {
        ArgumentException.ThrowIfNullOrEmpty(pattern);
        _ = new Regex(pattern); // throws if it is malformed
        _core.Subscribe(new GroupSubscription([], pattern), _joinsOnSubscribe);
    }

    public void Assign(params ReadOnlySpan<TopicPartitionOffset> partitions)
    {
        foreach (TopicPartitionOffset one in partitions)
        {
            TopicName.ThrowIfInvalid(one.Topic, nameof(partitions));
            ArgumentOutOfRangeException.ThrowIfNegative(one.Partition, nameof(partitions));
        }
        _core.Assign(partitions.ToArray());
    }

    /// <inheritdoc cref="ConsumerCore.CountPartitionsAsync"/>
    public Task<int> CountPartitionsAsync(string topic, CancellationToken cancellationToken) =>
        _core.CountPartitionsAsync(topic, cancellationToken);

    /// <summary>Assigns all partitions of a topic that has this many.</summary>
    public void AssignAll(string topic, int partitions) =>
        Assign([.. Enumerable.Range(0, partitions).Select(i => new TopicPartitionOffset(topic, i, Offset.Stored))]);

    public async Task UnsubscribeAsync()
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        if (Interlocked.Exchange(ref _isLooping, true))
        {
            _core.UnsubscribeInLoop();
            return;
        }
        try
        {
            await _core.UnsubscribeAsync().Stay();
        }
        finally
        {
            Volatile.Write(ref _isLooping, false);
        }
    }

    public IAsyncEnumerable<ConsumeResult<TKey, TValue>> ConsumeAsync(CancellationToken cancellationToken = default) =>
        new RecordSequence<TKey, TValue>(this, cancellationToken);

    public IAsyncEnumerable<ConsumeBatch<TKey, TValue>> ConsumeBatchesAsync(
        BatchOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new BatchOptions();
        int maxRecords = options.MaxRecords ?? _maxPollRecords;
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(maxRecords, nameof(options));
        ArgumentOutOfRangeException.ThrowIfLessThan(options.MaxWait, TimeSpan.Zero, nameof(options));
        return ReadBatchesAsync(maxRecords, options, cancellationToken);
    }

    public async ValueTask<ConsumeResult<TKey, TValue>?> ConsumeOneAsync(TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        using var limit = new CancellationTokenSource(timeout, _core.Time);
        RecordLoop<TKey, TValue> loop = BeginLoop();
        try
        {
            return await loop.TryMoveNextAsync(limit.Token, cancellationToken).Stay() ? loop.Current : null;
        }
        finally
        {
            Volatile.Write(ref _isLooping, false);
        }
    }

    public async ValueTask<int> ConsumeManyAsync(
        Memory<ConsumeResult<TKey, TValue>> buffer, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfZero(buffer.Length, nameof(buffer));
        using var limit = new CancellationTokenSource(timeout, _core.Time);
        RecordLoop<TKey, TValue> loop = BeginLoop();
        try
        {
            DateTimeOffset start = _core.Time.GetUtcNow();
            int count = await loop.ReadManyAsync(buffer, limit.Token, cancellationToken).Stay();
            _spans.OnPolled(buffer[..count], start);
            return count;
        }
        finally
        {
            Volatile.Write(ref _isLooping, false);
        }
    }

    public Task CommitAsync(CancellationToken cancellationToken = default) =>
        _spans.TraceAsync(_core.Group.CommitPositionsAsync(cancellationToken), []);

    public Task CommitAsync(ConsumeResult<TKey, TValue> upToAndIncluding, CancellationToken cancellationToken = default)
    {
        TopicPartitionOffset position = upToAndIncluding.TopicPartitionOffset;
        return CommitAsync([position with { Offset = position.Offset.Value + 1 }], cancellationToken);
    }

    public Task CommitAsync(IEnumerable<TopicPartitionOffset> next, CancellationToken cancellationToken = default)
    {
        TopicPartitionOffset[] positions = [.. next];
        foreach (TopicPartitionOffset one in positions)
        {
            // A broker would accept it, and the group would have no offset any more.
            if (one.Offset.IsSpecial) throw new ArgumentException($"{one} is not a position, so it can't be committed.", nameof(next));
        }
        return _spans.TraceAsync(_core.Group.CommitAsync(positions, cancellationToken), positions);
    }

    public void StoreOffset(ConsumeResult<TKey, TValue> processed) =>
        _core.Assignment.OnProcessed(processed.TopicPartition, processed.Offset + 1);

    public Task<IReadOnlyDictionary<TopicPartition, TopicPartitionOffset>> GetCommittedAsync(
        IEnumerable<TopicPartition>? partitions = null, CancellationToken cancellationToken = default) =>
        _core.Group.FindCommittedAsync([.. partitions ?? Assignment], cancellationToken);

    public void Seek(TopicPartitionOffset position) => _core.Seek(position);

    public void Seek(StartFrom start) => _core.Seek(start);

    public Offset GetPosition(TopicPartition partition) => _core.GetPosition(partition);

    /// <summary>Returns the leader epoch of the last batch before the position, which may be a marker, or −1.</summary>
    public int GetPositionEpoch(TopicPartition partition) => _core.GetPositionEpoch(partition);

    public PartitionProgress? GetProgress(TopicPartition partition) => _core.GetProgress(partition);

    public void Pause(params ReadOnlySpan<TopicPartition> partitions) => _core.SetPaused(partitions.ToArray(), true);

    public void Resume(params ReadOnlySpan<TopicPartition> partitions) => _core.SetPaused(partitions.ToArray(), false);

    public async Task CloseAsync(CancellationToken cancellationToken = default)
    {
        _core.Work.ThrowIfInCallback();
        if (Interlocked.Exchange(ref _isClosed, true)) return;
        try
        {
            await _core.LeaveAsync(cancellationToken).Stay();
        }
        finally
        {
            Task disposal = _core.DisposeAsync().AsTask();
            await disposal.StayQuietly();
            _closed.TrySetResult();
            await disposal.Stay();
        }
    }

    public async ValueTask DisposeAsync() => await CloseAsync(CancellationToken.None).Stay();

    public void Dispose() => BlockingDisposal.Run(this);

    /// <exception cref="InvalidOperationException">Another loop is running.</exception>
    internal RecordLoop<TKey, TValue> BeginLoop()
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        _core.ThrowIfNothingToRead();
        if (Interlocked.Exchange(ref _isLooping, true))
        {
            throw new InvalidOperationException(
                "Another loop reads from this consumer, or its MoveNextAsync still waits. Cancel and await that call, or create a "
                + "consumer for each loop. To wait for a limited time, call ConsumeOneAsync.");
        }
        _core.OnLoopBegins();
        return _loop;
    }

    /// <summary>An application can leave its loop while a call still waits. No other loop may begin before that call has ended.</summary>
    /// <param name="tokens">What cancels that call, or null. It is disposed afterwards.</param>
    internal void EndLoop(CancellationTokenSource? tokens = null) => _core.Work.RunAfterStep(() =>
    {
        tokens?.Dispose();
        _loop.End();
        Volatile.Write(ref _isLooping, false);
    });

    private async IAsyncEnumerable<ConsumeBatch<TKey, TValue>> ReadBatchesAsync(
        int maxRecords, BatchOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        RecordLoop<TKey, TValue> loop = BeginLoop();
        try
        {
            while (true)
            {
                DateTimeOffset start = _core.Time.GetUtcNow();
                List<ConsumeResult<TKey, TValue>> batch =
                    await loop.ReadBatchAsync(maxRecords, options, _core.Time, cancellationToken).Stay();
                _spans.OnPolled(batch, start);
                yield return new ConsumeBatch<TKey, TValue>(this, batch) { Origin = _origin };
            }
        }
        finally
        {
            EndLoop();
        }
    }

    private Func<IReadOnlyList<TopicPartition>, CancellationToken, ValueTask> Bind(RebalanceCallback<TKey, TValue>? callback) =>
        callback is null ? static (_, _) => default : (partitions, token) => callback(this, partitions, token);
}
