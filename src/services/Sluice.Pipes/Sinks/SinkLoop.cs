using Sluice.Consuming;
using Sluice.Operations.Records;
using Sluice.Schemas;
using Record = Sluice.ConsumeResult<byte[]?, byte[]?>;

namespace Sluice.Pipes.Sinks;

/// <summary>
/// Reads the topic as a member of the pipe's group, and decides when to commit. The group only shares the work. What makes each record
/// take effect once is that a commit fails unless the stored position is where the batch began.
/// </summary>
internal sealed class SinkLoop : IAsyncDisposable
{
    private const int RecordsPerRead = 1024;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan CopyInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(5);

    /// <summary>After Ctrl-C, the last commit and the leaving of the group get this long.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(8);

    private readonly PipeContext _pipe;
    private readonly IAdminClient _admin;
    private readonly SinkIdentity? _identity;
    private readonly ISink _sink;
    private readonly StoredPositions _positions;
    private readonly Consumer<byte[]?, byte[]?> _consumer;
    private readonly GroupCopy _group;
    private readonly OwnedPartitions _partitions;
    private readonly SinkBatch _batch;
    private readonly CancellationTokenSource _abort;
    private readonly CancellationTokenRegistration _onStop;
    private readonly Record[] _buffer = new Record[RecordsPerRead];
    private (long At, TimeSpan Delay)? _batchStart;
    private long _committedAt;
    private long _copiedAt;
    private long _probedAt;
    private long _missing;
    private bool _hasJoined;
    private bool _hasWorked;
    private bool _isRunning;

    public SinkLoop(
        PipeContext pipe, KafkaClient client, SinkOptions options, SinkTopic topic, ISink sink, StoredPositions positions,
        DeadLetterWriter? deadLetters)
    {
        (_pipe, _admin, _identity, _sink, _positions) = (pipe, client.Admin, options.Identity, sink, positions);
        _abort = new CancellationTokenSource(Timeout.InfiniteTimeSpan, pipe.Time);
#pragma warning disable RS0030 // The source has the command's clock.
        _onStop = pipe.Stop.Register(() => _abort.CancelAfter(StopTimeout));
#pragma warning restore RS0030
        _committedAt = _copiedAt = _probedAt = pipe.Time.GetTimestamp();
        var config = new ConsumerConfig
        {
            GroupId = PipeNames.GroupOf(pipe.Name), EnableAutoCommit = false, AllowAutoCreateTopics = false,
            AutoOffsetReset = AutoOffsetReset.None, IsolationLevel = IsolationLevel.ReadCommitted,
        };
        _consumer = (Consumer<byte[]?, byte[]?>)client.CreateConsumer(config, new ConsumerOptions<byte[]?, byte[]?>
        {
            OnAssigned = (_, assigned, _) => OnAssignedAsync(assigned),
            OnRevoked = (_, revoked, _) => OnRevokedAsync(revoked),
            OnLost = (_, lost, _) => OnRevokedAsync(lost),
        });
        _group = new GroupCopy(pipe, options.Kind, _consumer, _abort.Token);
        _partitions = new OwnedPartitions(pipe, topic, _consumer, _group);
        var decoder = new RecordDecoder(topic.Name, topic.Id, options.OpenSchemas, options.Keys, options.Values, JsonView.Whole);
        _batch = new SinkBatch(pipe, sink, decoder, _partitions, deadLetters);
    }

    private SinkTopic Topic => _partitions.Topic;

    /// <summary>How long the batch may still wait for records. It is negative if the batch is overdue.</summary>
    private TimeSpan? TimeLeft => _batchStart is var (at, delay) ? delay - _pipe.Time.GetElapsedTime(at) : null;

    /// <param name="ends">The offset of each partition at which the pipe has caught up, or null to run until the pipe is stopped.</param>
    public async Task RunAsync(long[]? ends)
    {
        _partitions.FirstEnds = ends ?? [];
        _consumer.Subscribe(Topic.Name);
        _isRunning = true;
        try
        {
            while (!_pipe.Stop.IsCancellationRequested && !await HasCaughtUpAsync(ends)) await RecoverAsync(TakeTurnAsync);
            await RecoverAsync(CommitAsync);
        }
        catch (ConsumeException e) when (e.Error.Code == ErrorCode.OffsetOutOfRange)
        {
            await RecoverAsync(CommitAsync);
            await _positions.CheckAsync(_sink, _pipe.Stop);
            string place = e.Position is { } lost ? $"{lost.TopicPartition}" : $"\"{Topic.Name}\"";
            throw StoredPositions.Stop(_sink, $"The log of {place} has lost records that the pipe has stored, or was replaced.");
        }
        finally
        {
            _isRunning = false;
        }
        _partitions.ReportLag();
    }

    public async ValueTask DisposeAsync()
    {
        await _group.FinishAsync();
        foreach (SinkPartition partition in _partitions.All.ToArray()) _partitions.Release(partition.Id.Partition);
        await _consumer.CloseAsync(_abort.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _consumer.DisposeAsync();
        await _onStop.DisposeAsync();
        _abort.Dispose();
    }

    private async Task TakeTurnAsync()
    {
        _partitions.RetryBlocked();
        TimeSpan wait = TimeSpan.FromTicks(Math.Clamp((TimeLeft ?? Tick).Ticks, 0, Tick.Ticks));
        int count = await _consumer.ConsumeManyAsync(_buffer, wait, _abort.Token);
        if (count > 0) await AddAsync(_buffer.AsMemory(0, count));
        else _partitions.PassGaps();
        if (_batchStart is null && _partitions.HaveMoved)
        {
            TimeSpan delay = _sink.FindDelay(_pipe.Time.GetElapsedTime(_committedAt));
            _batchStart = (_pipe.Time.GetTimestamp(), delay > TimeSpan.Zero ? delay : TimeSpan.Zero);
        }

        // A batch that is due still takes the records that are here already, but not for long.
        if (_batch.IsFull || TimeLeft <= (count == 0 ? TimeSpan.Zero : -Tick)) await CommitAsync();
        if (_pipe.Time.GetElapsedTime(_copiedAt) >= CopyInterval) await KeepInTouchAsync();
    }

    private async Task AddAsync(ReadOnlyMemory<Record> records)
    {
        SinkPartition partition = _partitions[records.Span[0].Partition];
        long first = records.Span[0].Offset.Value;
        if (first < partition.Next.Offset || Topic.IsReplaced) throw new StaleBatchException("The consumer has begun another topic.");
        if (first == partition.BlockedAt && _sink.MayRefuseCommit)
        {
            // The record probably fails again. Alone, it needn't be searched for.
            await CommitAsync();
            await _batch.AddAsync(records[..1], _abort.Token);
            await CommitAsync();
            records = records[1..];
        }
        if (!records.IsEmpty) await _batch.AddAsync(records, _abort.Token);
    }

    private async Task CommitAsync()
    {
        bool hasMoved = _partitions.HaveMoved;
        await _batch.CommitAsync(_abort.Token);
        _batchStart = null;
        if (!hasMoved) return;
        _committedAt = _probedAt = _pipe.Time.GetTimestamp();
        OnWorked();
    }

    /// <summary>Updates the group and the lag. An idle pipe also looks at its sink, so that its health is true.</summary>
    private async Task KeepInTouchAsync()
    {
        _copiedAt = _pipe.Time.GetTimestamp();
        _group.StartCopy();
        if (_hasJoined) _partitions.ReportLag();
        if (_batchStart is not null) return;
        if (_hasJoined && _partitions.All.All(IsWaiting)) OnWorked();
        if (_pipe.Time.GetElapsedTime(_probedAt) < ProbeInterval) return;

        _probedAt = _copiedAt;
        IReadOnlyDictionary<int, SinkPosition> stored = await _positions.ReadAsync(_sink, _abort.Token);
        if (_partitions.All.Any(one => stored.GetValueOrDefault(one.Id.Partition).Offset != one.Stored))
            throw new StaleBatchException("Somebody has moved a position.");

        bool IsWaiting(SinkPartition one) => one.BlockedAt is not null || _consumer.GetProgress(one.Id) is { IsAtEnd: true };
    }

    /// <summary>A sink that only fails when it writes must not count as recovered each time that it is opened.</summary>
    private void OnWorked()
    {
        if (!_hasWorked) _pipe.Report.OnRecovered();
        _hasWorked = true;
    }

    /// <summary>The partitions of other processes count too, so that a script can rely on the end of any of them.</summary>
    private async ValueTask<bool> HasCaughtUpAsync(long[]? ends)
    {
        if (ends is null || !_hasJoined) return false;
        if (!_partitions.All.All(one => one.Next.Offset >= ends.ElementAtOrDefault(one.Id.Partition))) return false;
        await RecoverAsync(CommitAsync);
        IReadOnlyDictionary<int, SinkPosition> stored = await _positions.ReadAsync(_sink, _abort.Token);
        long missing = ends.Index().Sum(end => Math.Max(0, end.Item - stored.GetValueOrDefault(end.Index).Offset));
        if (missing != _missing) _pipe.Report.OnStep();
        _missing = missing;
        return missing == 0;
    }

    /// <summary>If the step loses the batch, all partitions are read again from their stored positions.</summary>
    private async Task RecoverAsync(Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (StaleBatchException)
        {
            _sink.Discard();
            _batch.Forget();
            _batchStart = null;
            await ClaimAsync([.. _partitions.All.Select(static partition => partition.Id)]);
        }
    }

    private async Task ClaimAsync(IReadOnlyList<TopicPartition> partitions)
    {
        await Topic.RefreshAsync(_abort.Token);
        IReadOnlyDictionary<int, SinkPosition> stored = await _positions.ReadAsync(_sink, _abort.Token);
        foreach (TopicPartition one in partitions)
            _partitions.Claim(one.Partition, stored.TryGetValue(one.Partition, out SinkPosition position) ? position : null);
        _group.StartCopy();
    }

    private async ValueTask OnAssignedAsync(IReadOnlyList<TopicPartition> assigned)
    {
        if (!_isRunning) return;

        // Of two processes that start at once, at least the second to join sees the other.
        if (!_hasJoined && _identity is not null) await _identity.CheckAsync(_admin, _abort.Token);
        await ClaimAsync(assigned);
        _hasJoined = true;
    }

    /// <summary>Even partitions that are lost can be committed, because the commit fails if their next owner has stored anything.</summary>
    private async ValueTask OnRevokedAsync(IReadOnlyList<TopicPartition> revoked)
    {
        if (!_isRunning) return;
        await RecoverAsync(CommitAsync);
        await _group.FinishAsync();
        foreach (TopicPartition partition in revoked) _partitions.Release(partition.Partition);
    }
}
