using System.Text.Json.Nodes;
using Sluice.Base;
using Sluice.Pipes.FromPostgres.Positions;
using Sluice.Pipes.FromPostgres.Records;
using Sluice.Serialization;
using Bytes = System.ReadOnlyMemory<byte>?;

namespace Sluice.Pipes.FromPostgres;

/// <summary>Writes records and positions in Kafka transactions. One transaction is always open.</summary>
internal sealed class ChangeWriter(SourceContext source, CancellationToken cancellation) : IAsyncDisposable
{
    /// <summary>A transaction of this size is committed at the next opportunity.</summary>
    public const int FullBytes = 4 << 20;

    private static readonly TimeSpan StatusInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(3);

    private readonly ByteBuffer _key = new(), _value = new();
    private readonly List<FollowedTable> _written = [];

    private readonly IProducer<Bytes, Bytes> _producer =
        source.Client.CreateProducer<Bytes, Bytes>(new ProducerConfig { TransactionalId = source.Names.TransactionalId });

    private ITransaction<Bytes, Bytes>? _transaction;
    private long _committedAt = source.Time.GetTimestamp();
    private long? _statusAt;
    private (string? Topic, int Bytes) _largest;

    /// <summary>The size of the records in the open transaction.</summary>
    public long OpenBytes { get; private set; }

    public TimeSpan SinceCommit => source.Time.GetElapsedTime(_committedAt);

    /// <summary>What the next <see cref="SourceStatus"/> reports. Any thread may set it.</summary>
    public long LagBytes { get; set; }

    /// <summary>Fences the pipe's earlier processes, and ends their last transaction. Only then is the stored position final.</summary>
    public async Task FenceAsync() => _transaction = await _producer.BeginTransactionAsync(cancellation);

    /// <summary>Completes at once, unless the producer's buffer is full or a schema must be registered.</summary>
    public ValueTask WriteAsync(FollowedTable table, in RowChange change)
    {
        (_key.Length, _value.Length) = (0, 0);
        if (!table.Format.TryWrite(in change, source.Time.GetUtcNow().ToUnixTimeMilliseconds(), _key, _value))
            return PrepareAndWriteAsync(table, change);
        if (_value.Length > _largest.Bytes) _largest = (table.Topic, _value.Length);
        return change.After is null
            ? EnqueueSeveralAsync(table, change.Operation)
            : EnqueueAsync(table, _value.Memory, headers: ListUnavailable(table, change.After));
    }

    /// <summary>Adds a record of the <see cref="PositionTopic"/> to the open transaction.</summary>
    public ValueTask StoreAsync((byte[] Key, byte[]? Value) position) => _transaction!.EnqueueAsync(ToRecord(position), cancellation);

    public async Task CommitAsync()
    {
        if (_statusAt is not { } statusAt || source.Time.GetElapsedTime(statusAt) >= StatusInterval)
        {
            await StoreAsync(PositionTopic.Encode(new SourceStatus(IsRunning: true, LagBytes)));
            _statusAt = source.Time.GetTimestamp();
        }
        await _transaction!.CommitAsync(cancellation);
        foreach (FollowedTable table in _written)
        {
            source.Report.AddRecords(table.Topic, table.Uncommitted);
            table.Uncommitted = 0;
        }
        _written.Clear();
        (OpenBytes, _largest, _committedAt) = (0, default, source.Time.GetTimestamp());
        _transaction = await _producer.BeginTransactionAsync(cancellation);
    }

    /// <summary>Returns the advice for a record that the cluster will never take, or null for other failures.</summary>
    public CommandFailedException? ExplainSize(Exception e) =>
        e is KafkaException { Error.Code: ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge } && _largest.Topic is not null
            ? new($"A record of {HumanText.FormatSize(_largest.Bytes)} for {_largest.Topic} is too large.\n{e.Message}\n"
                + "Raise the topic's max.message.bytes, and the pipe's max.request.size and buffer.memory. Then start the pipe again.")
            : null;

    /// <summary>Aborts what is open, so that readers needn't wait for a timeout, and tells <c>pipe list</c> of the stop.</summary>
    public async ValueTask DisposeAsync()
    {
        using var limit = new CancellationTokenSource(CloseTimeout, source.Time);
        await SignOffAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _producer.CloseAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _producer.DisposeAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>A failure loses nothing: the next process ends the open transaction, and the status expires.</summary>
    private async Task SignOffAsync(CancellationToken limit)
    {
        if (_transaction is null) return;
        await _transaction.AbortAsync(limit);
        if (_statusAt is null) return;
        ITransaction<Bytes, Bytes> last = await _producer.BeginTransactionAsync(limit);
        await last.EnqueueAsync(ToRecord(PositionTopic.Encode(new SourceStatus(IsRunning: false, LagBytes: 0))), limit);
        await last.CommitAsync(limit);
    }

    /// <summary>A null array would convert to empty memory, which is no tombstone.</summary>
    private ProducerRecord<Bytes, Bytes> ToRecord((byte[] Key, byte[]? Value) position) =>
        new(source.Names.PositionTopic, position.Key, position.Value is null ? default(Bytes) : (Bytes)position.Value) { Partition = 0 };

    private async ValueTask PrepareAndWriteAsync(FollowedTable table, RowChange change)
    {
        await table.Format.PrepareAsync(cancellation);
        await WriteAsync(table, in change);
    }

    /// <summary>A deletion is followed by a tombstone. A truncation concerns all keys, so each partition gets it.</summary>
    private async ValueTask EnqueueSeveralAsync(FollowedTable table, char operation)
    {
        if (operation == RowChange.Truncate)
        {
            for (int partition = 0; partition < table.Partitions; partition++) await EnqueueAsync(table, _value.Memory, partition);
            return;
        }
        await EnqueueAsync(table, _value.Memory);
        await EnqueueAsync(table, value: null);
    }

    /// <summary>Returns null unless a reader could take something in the record for a placeholder.</summary>
    private Headers? ListUnavailable(FollowedTable table, Row row)
    {
        if (_value.Span.IndexOf(Placeholders.Utf8) < 0 && _value.Span.IndexOf(Placeholders.InBase64) < 0) return null;
        var names = new JsonArray([.. row.FindUnavailable().Select(table.Format.NameOf).Select(static name => (JsonNode)name)]);
        return new Headers().Add(Placeholders.Header, names.ToJsonString());
    }

    private ValueTask EnqueueAsync(FollowedTable table, Bytes value, int? partition = null, Headers? headers = null)
    {
        Check.That(_key.Length > 0);
        if (table.Uncommitted++ == 0) _written.Add(table);
        OpenBytes += _key.Length + value.GetValueOrDefault().Length;
        var record = new ProducerRecord<Bytes, Bytes>(table.Topic, _key.Memory, value) { Partition = partition, Headers = headers };
        return _transaction!.EnqueueAsync(record, onDelivery: null, state: null, cancellation);
    }
}
