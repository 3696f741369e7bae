using Sluice.Configuration;
using Sluice.Connections;
using Sluice.Metadata;
using Sluice.Telemetry;

namespace Sluice.Producing;

/// <summary>Serializes records and puts them into batches. The <see cref="Sender"/> does the rest.</summary>
internal sealed class Producer<TKey, TValue> : IProducer<TKey, TValue>, IOpenClient
{
    private readonly ProducerSettings _settings;
    private readonly ClientRuntime _runtime;
    private readonly ClusterMetadata _metadata;
    private readonly RecordAccumulator _records;
    private readonly WaitingRecords _waiting = new();
    private readonly UnobservedFailures _unobserved = new();
    private readonly Sender _sender;
    private readonly ComponentSerializer<TKey> _keys;
    private readonly ComponentSerializer<TValue> _values;
    private readonly PartitionerDelegate? _partitioner;
    private readonly ProducerSpans _spans;
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Task _preparation = Task.CompletedTask; // of a serializer, for TryEnqueue
    private bool _isDisposed;

    public Producer(
        ProducerSettings settings,
        ClientRuntime runtime,
        ClusterMetadata metadata,
        SerdeRegistry serdes,
        ProducerOptions<TKey, TValue>? options)
    {
        _settings = settings;
        _runtime = runtime with { Settings = settings };
        _metadata = metadata;
        _keys = new ComponentSerializer<TKey>(options?.KeySerializer ?? serdes.Get<TKey>(), MessageComponentType.Key);
        _values = new ComponentSerializer<TValue>(options?.ValueSerializer ?? serdes.Get<TValue>(), MessageComponentType.Value);
        _partitioner = options?.Partitioner;
        _records = new RecordAccumulator(settings, _runtime);
        _sender = new Sender(settings, _runtime, metadata, _records, _unobserved);
        _spans = new ProducerSpans(_runtime);
        _runtime.Telemetry.Add(_records.Memory, settings.ClientId);
    }

    public Task Closed => _closed.Task;

    public ProducerStatus Status => new(_records.Memory.Used, _settings.BufferMemory, _unobserved.Count);

    public IReadOnlyDictionary<string, double> GetMetrics() => _sender.Metrics.Read(_records.Memory);

    public ValueTask<DeliveryResult> ProduceAsync(in ProducerRecord<TKey, TValue> record, CancellationToken cancellationToken = default) =>
        _spans.AreWanted ? _spans.SendAsync(this, in record, cancellationToken) : SendAsync(in record, cancellationToken);

    /// <summary>Does what <see cref="ProduceAsync"/> says, without a span.</summary>
    internal ValueTask<DeliveryResult> SendAsync(in ProducerRecord<TKey, TValue> record, CancellationToken cancellationToken)
    {
        DeliverySource delivery = DeliverySource.Rent();
        ValueTask<DeliveryResult> result = delivery.Task;
        try
        {
            if (TryAppend(in record, DeliverySource.Handler, delivery)) return result;
        }
        catch (KafkaException failure)
        {
            delivery.Return();
            return ValueTask.FromException<DeliveryResult>(failure);
        }
        return ProduceLaterAsync(record, delivery, cancellationToken);
    }

    public ValueTask EnqueueAsync(
        in ProducerRecord<TKey, TValue> record,
        DeliveryHandler? onDelivery = null,
        object? state = null,
        CancellationToken cancellationToken = default) =>
        _spans.AreWanted
            ? AppendAsync(_spans.Announce(in record), onDelivery, state, cancellationToken)
            : AppendAsync(in record, onDelivery, state, cancellationToken);

    public bool TryEnqueue(in ProducerRecord<TKey, TValue> record, DeliveryHandler? onDelivery = null, object? state = null) =>
        _spans.AreWanted
            ? TryAppendOrPrepare(_spans.Announce(in record), onDelivery, state)
            : TryAppendOrPrepare(in record, onDelivery, state);

    private ValueTask AppendAsync(
        in ProducerRecord<TKey, TValue> record, DeliveryHandler? onDelivery, object? state, CancellationToken cancellationToken) =>
        TryAppend(in record, onDelivery, state) ? default : EnqueueLaterAsync(record, onDelivery, state, cancellationToken);

    /// <summary>Appends a record. If its topic or a serializer is not ready, prepares that for a later call.</summary>
    private bool TryAppendOrPrepare(in ProducerRecord<TKey, TValue> record, DeliveryHandler? onDelivery, object? state)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        if (_waiting.Has(record.Topic)) return false;
        TopicQueues? topic = _records.Find(record.Topic);
        if (topic is null)
        {
            TopicName.ThrowIfUnusable(record.Topic);
            _metadata.RefreshInBackground(record.Topic);
            if (_metadata.View.Topics.GetValueOrDefault(record.Topic) is not { Error: ErrorCode.None } found) return false;
            topic = _records.Add(found);
        }
        try
        {
            return TrySerializeAndAppend(topic, in record, onDelivery, state, hasWaited: false);
        }
        catch (NotReadyException missing)
        {
            if (!_preparation.IsCompleted) return false;
            Task preparation = Task.Run(() => missing.PrepareAsync());
            preparation.Ignore();
            _preparation = preparation;
            return false;
        }
    }

    public async Task<DeliveryResult[]> ProduceAllAsync(
        IEnumerable<ProducerRecord<TKey, TValue>> records, CancellationToken cancellationToken = default)
    {
        var all = new DeliveryGroup();
        foreach (ProducerRecord<TKey, TValue> record in records)
        {
            object state = all.Next();
            try
            {
                await EnqueueAsync(in record, DeliveryGroup.Handler, state, cancellationToken).ConfigureAwait(false);
            }
            catch (KafkaException failure)
            {
                all.Fail(failure);
                break;
            }
        }
        return await all.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    public async Task FlushAsync(CancellationToken cancellationToken = default)
    {
        // The first record of a topic is not in a batch before the topic is known.
        await _waiting.WhenAppendedAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        await _sender.FlushAsync(cancellationToken).ConfigureAwait(false);
        _unobserved.ThrowIfAny();
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, true)) return;
        try
        {
            _runtime.Telemetry.Remove(_records.Memory);
            // They have no more time than that, but a serializer that isn't ready can take longer.
            await _waiting.WhenAppendedAsync().WaitAsync(_settings.MaxBlock, _runtime.Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _records.Memory.Close(); // what a thread is just adding is either flushed too, or refused
            await _sender.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            _closed.SetResult();
        }
        _unobserved.ThrowIfAny();
    }

    private async ValueTask<DeliveryResult> ProduceLaterAsync(
        ProducerRecord<TKey, TValue> record, DeliverySource delivery, CancellationToken cancellationToken)
    {
        ValueTask<DeliveryResult> result = delivery.Task;
        try
        {
            await EnqueueLaterAsync(record, DeliverySource.Handler, delivery, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            delivery.Return();
            throw;
        }
        return await result.ConfigureAwait(false);
    }

    private ValueTask EnqueueLaterAsync(
        ProducerRecord<TKey, TValue> record, DeliveryHandler? onDelivery, object? state, CancellationToken cancellationToken) =>
        new(_waiting.RunAsync(record.Topic, earlier => AppendLaterAsync(record, onDelivery, state, earlier, cancellationToken)));

    /// <summary>Waits until the topic is known, the serializers are ready, and there is room in the buffer.</summary>
    private async Task AppendLaterAsync(
        ProducerRecord<TKey, TValue> record, DeliveryHandler? onDelivery, object? state, Task earlier, CancellationToken cancellationToken)
    {
        TimeSpan start = _runtime.Uptime;
        TopicQueues? topic = _records.Find(record.Topic);
        if (topic is null || record.Partition >= topic.Count) // the partition may just have been added
        {
            topic = _records.Add(await _metadata.FindTopicAsync(
                record.Topic, _settings.MaxBlock, mayBeOld: known => (record.Partition ?? 0) < known.Partitions.Count, cancellationToken)
                .ConfigureAwait(false));
        }
        await earlier.WaitAsync(cancellationToken).ConfigureAwait(false);
        while (true)
        {
            try
            {
                if (!TrySerializeAndAppend(topic, in record, onDelivery, state, hasWaited: false))
                    await WaitForRoomAsync(record.Topic, TryAgain, start, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (NotReadyException missing) when (_runtime.Uptime - start < _settings.MaxBlock)
            {
                await missing.PrepareAsync(cancellationToken).ConfigureAwait(false);
            }
        }

        bool TryAgain()
        {
            ObjectDisposedException.ThrowIf(_records.Memory.IsClosed, this);
            return TrySerializeAndAppend(topic, in record, onDelivery, state, hasWaited: true);
        }
    }

    private async Task WaitForRoomAsync(string topic, Func<bool> tryAgain, TimeSpan start, CancellationToken cancellationToken)
    {
        TimeSpan left = _settings.MaxBlock - (_runtime.Uptime - start);
        using var limit = new CancellationTokenSource(left > TimeSpan.Zero ? left : TimeSpan.Zero, _runtime.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            Task room = _records.Memory.WaitAsync(tryAgain, either.Token);
            _records.Signal.Set(); // batches are sent before they are full while somebody waits
            await room.ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw ProduceErrors.BufferFull(topic, _settings.BufferMemory, _runtime.Uptime - start);
        }
    }

    /// <summary>Appends a record, unless something has to be waited for.</summary>
    private bool TryAppend(in ProducerRecord<TKey, TValue> record, DeliveryHandler? onDelivery, object? state)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        if (_waiting.Has(record.Topic) || _records.Find(record.Topic) is not { } topic || record.Partition >= topic.Count) return false;
        try
        {
            return TrySerializeAndAppend(topic, in record, onDelivery, state, hasWaited: false);
        }
        catch (NotReadyException)
        {
            return false;
        }
    }

    private bool TrySerializeAndAppend(
        TopicQueues topic, in ProducerRecord<TKey, TValue> record, DeliveryHandler? onDelivery, object? state, bool hasWaited)
    {
        SerializationScratch scratch = SerializationScratch.Rent();
        int headerCount = record.Headers?.Count ?? 0;
        bool isAppended = false;
        try
        {
            ReadOnlySpan<byte> key = _keys.Serialize(record.Key, record.Topic, record.Headers, scratch.Key, out bool keyIsNull);
            ReadOnlySpan<byte> value = _values.Serialize(record.Value, record.Topic, record.Headers, scratch.Value, out bool valueIsNull);
            var encoded = new EncodedRecord(key, keyIsNull, value, valueIsNull, record.Headers) { HasWaited = hasWaited };
            if (encoded.MaxSize > _settings.MaxRequestSize)
                throw ProduceErrors.TooLarge(record.Topic, encoded.MaxSize, _settings.MaxRequestSize);
            int partition = ChoosePartition(topic, record.Partition, key, keyIsNull);
            long timestampMs = record.Timestamp?.ToUnixTimeMilliseconds() ?? _runtime.NowMs;
            if (timestampMs < 0)
                throw new ArgumentOutOfRangeException(nameof(record), record.Timestamp, "A timestamp must not be before 1970.");
            isAppended = _records.TryAppend(topic, partition, in encoded, timestampMs, onDelivery, state);
            return isAppended;
        }
        finally
        {
            if (!isAppended) record.Headers?.Truncate(headerCount); // the serializers add theirs again with the next attempt
            scratch.Return();
        }
    }

    private int ChoosePartition(TopicQueues topic, int? wanted, ReadOnlySpan<byte> key, bool keyIsNull)
    {
        int count = topic.Count;
        int partition = wanted ?? _partitioner?.Invoke(topic.Topic.Name, count, key, keyIsNull) ?? -1;
        if (partition >= count || partition < -1 || wanted < 0)
        {
            // The partition may just have been added. The sender learns of it for a later call.
            _metadata.RefreshInBackground(topic.Topic.Name);
            _records.Signal.Set();
            throw ProduceErrors.UnknownPartition(topic.Topic.Name, partition, count);
        }
        return partition >= 0 || keyIsNull ? partition : KeyPartition.Find(_settings.Partitioner, key, count);
    }
}
