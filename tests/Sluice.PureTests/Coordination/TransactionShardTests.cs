using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Coordination.Shards;
using Sluice.Coordination.Transactions;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Xunit;

namespace Sluice.Tests.Coordination;

public sealed class TransactionShardTests
{
    private static readonly TopicPartition First = new("t", 0);

    private readonly FakeCluster _cluster = new();
    private readonly List<(byte[] Key, byte[]? Value)> _log = [];
    private readonly Queue<TransactionEnd> _markers = new();
    private readonly MemoryAccount _memory = MemoryAccount.Fixed(50_000);
    private TransactionShard? _shard;
    private long _lastId;
    private long _nowMs;
    private long _jumpedMs;
    private bool _commits = true;

    private TransactionShard Shard => _shard ?? Load();

    private AgeClock Ages => field ??= new(() => _nowMs, () => _nowMs + _jumpedMs);

    [Fact]
    public void Markers_wait_until_the_result_is_committed_and_begin_once()
    {
        ProducerIdentity producer = Begin();
        _commits = false;
        End(producer);
        Pass(5_000);
        Assert.Empty(_markers);

        _commits = true;
        Pass(5_000);
        Pass(5_000);

        Assert.Equal(new TransactionMarker(new(1, 1), IsCommit: true, Version: 2), Assert.Single(_markers).Marker);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(0, true)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public void A_new_coordinator_goes_on_after_each_step(short version, bool raises)
    {
        _cluster.Transactions = new() { Version = version };
        ProducerIdentity producer = Begin();
        Load();
        ProducerResult result = End(producer, raises: raises);
        Load();
        Assert.Equal(ErrorCode.ConcurrentTransactions, End(producer, raises: raises).Error);
        Assert.Equal(ErrorCode.ConcurrentTransactions, Add(result.Producer));
        Assert.Equal([First], WriteMarkers().Partitions);
        Load();

        Assert.Equal(result, End(producer, raises: raises));
        Assert.Equal(ErrorCode.InvalidTxnState, End(producer, isCommit: false, raises).Error);
        Assert.Empty(_markers);
        Assert.Equal(version == 0 && !raises ? 0 : 1, _log[^1].Value![1]);
    }

    [Fact]
    public void A_new_producer_aborts_the_transaction_of_the_old_one_and_fences_it()
    {
        ProducerIdentity old = Begin();

        Assert.Equal(ErrorCode.ConcurrentTransactions, Init().Error);
        Assert.Equal(new TransactionMarker(new(1, 1), IsCommit: false, Version: 2), WriteMarkers().Marker);
        Assert.Equal(ErrorCode.ProducerFenced, End(old, isCommit: false).Error);
        Assert.Equal(new(1, 2), Init().Producer);
        Assert.All([Add(old), End(old).Error, Init(claimed: old).Error], error => Assert.Equal(ErrorCode.ProducerFenced, error));
    }

    [Fact]
    public void A_producer_that_asks_twice_for_a_new_epoch_gets_the_same()
    {
        ProducerIdentity old = Init().Producer;

        Assert.All([Init(claimed: old), Init(claimed: old)], result => Assert.Equal(new(1, 1), result.Producer));
    }

    [Fact]
    public void A_timeout_counts_from_the_first_partition_also_at_a_new_coordinator()
    {
        ProducerIdentity producer = Begin();
        Pass(59_000);
        Assert.Equal(ErrorCode.None, Add(producer, new TopicPartition("t", 1)));
        Load();
        Pass(11_000);

        Assert.False(WriteMarkers().Marker.IsCommit);
        Assert.Equal(ErrorCode.ProducerFenced, Add(producer));
        Assert.Equal(ErrorCode.None, Init(claimed: producer).Error);
    }

    [Fact]
    public void The_transaction_with_the_last_epoch_is_followed_by_a_new_producer_id()
    {
        ProducerIdentity last = BeginWithLastEpoch();

        Assert.Equal(new(1, 0), End(last).Producer);
        Load();
        Assert.Equal(ErrorCode.ConcurrentTransactions, Add(new(1, 0)));
        Assert.Equal(new(last.Id, short.MaxValue), WriteMarkers().Marker.Producer);
        Assert.Equal(new(1, 0), End(last).Producer);
        Assert.Equal(ErrorCode.None, Add(new(1, 0)));
        Assert.Equal(ErrorCode.ProducerFenced, End(last).Error);
    }

    [Fact]
    public void Nobody_gets_the_epoch_that_has_fenced_the_last_one()
    {
        ProducerIdentity last = BeginWithLastEpoch();
        Init();
        ProducerIdentity fence = WriteMarkers().Marker.Producer;
        Load();

        Assert.Equal(ErrorCode.ProducerFenced, End(last, isCommit: false).Error);
        Assert.Equal(ErrorCode.ProducerFenced, Add(fence));
        Assert.Equal(new(1, 0), Init().Producer);
    }

    [Fact]
    public void A_fenced_producer_does_not_get_the_epoch_of_a_successor_with_the_old_protocol()
    {
        ProducerIdentity fenced = Init().Producer;
        End(Begin(), isCommit: false, raises: false);
        WriteMarkers();

        Assert.Equal(ErrorCode.ProducerFenced, End(fenced, isCommit: false).Error);
    }

    [Fact]
    public void A_producer_goes_on_after_a_timeout_in_its_last_epoch()
    {
        ProducerIdentity last = BeginWithLastEpoch();
        Pass(70_000);
        WriteMarkers();

        Assert.Equal(ErrorCode.ProducerFenced, Add(last));
        Assert.Equal(new(1, 0), End(last, isCommit: false).Producer);
        Assert.Equal(new(1, 0), Init(claimed: last).Producer);
    }

    [Theory]
    [InlineData(0), InlineData(365)]
    public void An_idle_id_expires_on_time_however_the_clock_jumps_and_gives_its_memory_back(int jumpedDays)
    {
        ProducerIdentity producer = End(Begin()).Producer;
        WriteMarkers();
        _jumpedMs = jumpedDays * 86_400_000L;
        Load();
        Pass(_cluster.Transactions.ExpirationMs - 1);
        Assert.NotEqual(0, _memory.UsedBytes);
        Pass(_cluster.Transactions.ExpirationIntervalMs + 1);

        Assert.Equal(0, _memory.UsedBytes);
        Assert.Equal(ErrorCode.InvalidProducerIdMapping, Add(producer));
    }

    [Fact]
    public void A_user_with_too_many_ids_leaves_room_for_others_and_loses_only_its_own()
    {
        ProducerIdentity quiet = Init().Producer;
        for (int i = 0; i < 50; i++) Init($"first-{i}", "greedy");
        Load();
        for (int i = 0; i < 200; i++) Init($"second-{i}", "greedy");
        Pass(3_600_000);

        Assert.Equal(ErrorCode.CoordinatorNotAvailable, Init("more", "greedy").Error);
        Assert.Equal(ErrorCode.None, Init("other").Error);
        Pass(1);
        Assert.Equal(ErrorCode.None, Init("more", "greedy").Error);
        Assert.Equal(ErrorCode.None, Add(quiet));
    }

    [Fact]
    public void Thousands_of_ids_that_expire_together_all_go()
    {
        for (int i = 0; i < 2_500; i++) Append(new(0, new TransactionLogKey { TransactionalId = $"{i}" }, 1, new TransactionLogValue()));
        Load();
        Pass(_cluster.Transactions.ExpirationMs + (long)_cluster.Transactions.ExpirationIntervalMs);
        Assert.NotEqual(0, _memory.UsedBytes);
        Pass(1_000);
        Pass(1_000);
        Assert.Equal(0, _memory.UsedBytes);
    }

    [Fact]
    public void The_name_of_its_user_counts_for_the_memory_of_an_id()
    {
        Init(user: new string('u', 5_000));

        Assert.InRange(_memory.UsedBytes, 10_000, 11_000);
    }

    [Fact]
    public void Idle_ids_from_the_log_make_room_if_they_fill_the_memory()
    {
        for (int i = 0; i < 300; i++) Append(new(0, new TransactionLogKey { TransactionalId = $"{i}" }, 1, new TransactionLogValue()));
        Pass(3_600_000);

        Assert.Equal(ErrorCode.CoordinatorNotAvailable, Init().Error);
        Pass(1);
        Assert.Equal(ErrorCode.None, Init().Error);
    }

    [Fact]
    public void A_transaction_cannot_outgrow_its_record_or_the_memory()
    {
        ProducerIdentity producer = Begin();
        _cluster.Transactions = new() { MaxMessageBytes = 400 };

        Assert.Equal(ErrorCode.UnknownServerError, Add(producer, new TopicPartition(new string('t', 200), 0)));
        Assert.Equal(
            ErrorCode.CoordinatorNotAvailable, Add(producer, [.. Enumerable.Range(0, 100).Select(i => First with { Partition = i })]));
        Assert.Equal(ErrorCode.None, End(producer).Error);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30_000)]
    [InlineData(69_999)]
    public void A_new_coordinator_aborts_a_transaction_at_the_first_check_after_its_own_timeout(int passedMs)
    {
        Pass(1_000_000);
        Begin();
        Pass(passedMs);
        Load();

        Assert.Equal(1_070_000, Shard.Timers.NextDue.Milliseconds);
    }

    [Fact]
    public void A_new_coordinator_forgets_an_idle_id_at_the_first_check_after_its_expiration()
    {
        _cluster.Transactions = _cluster.Transactions with { ExpirationMs = 100_000, ExpirationIntervalMs = 30_000 };
        Pass(1_000_000);
        End(Begin());
        WriteMarkers();
        Pass(40_000);
        Load();

        for (int checks = 0; checks < 9 && _log[^1].Value is not null; checks++) Pass(Shard.Timers.NextDue.Milliseconds - _nowMs);

        Assert.Equal(1_110_000, _nowMs);
    }

    [Fact]
    public void A_user_with_too_many_ids_loses_none_that_it_has_used_within_the_hour()
    {
        Pass(3_600_000);
        for (int i = 0; i < 250; i++) Init($"{i:D4}", "greedy");

        Pass(1);

        Assert.Equal(ErrorCode.CoordinatorNotAvailable, Init("more", "greedy").Error);
    }

    private ProducerResult Init(string id = "x", string user = "alice", ProducerIdentity? claimed = null)
    {
        var request = new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = 60_000 };
        (request.ProducerId, request.ProducerEpoch) = claimed ?? ProducerIdentity.None;
        return Ask(decision => Shard.Init(request, user, decision));
    }

    private ErrorCode Add(ProducerIdentity producer, params TopicPartition[] more) =>
        Ask(decision => Shard.Add("x", producer, [First, .. more], version: 2, decision));

    private ProducerResult End(ProducerIdentity producer, bool isCommit = true, bool raises = true)
    {
        var request = new EndTxnRequest
        {
            TransactionalId = "x", ProducerId = producer.Id, ProducerEpoch = producer.Epoch, Committed = isCommit,
        };
        return Ask(decision => Shard.End(request, raises, "alice", decision));
    }

    private ProducerIdentity Begin()
    {
        ProducerIdentity producer = Init().Producer;
        Assert.Equal(ErrorCode.None, Add(producer));
        return producer;
    }

    private ProducerIdentity BeginWithLastEpoch()
    {
        var value = new TransactionLogValue { ProducerId = 77, ProducerEpoch = short.MaxValue - 2 };
        Append(new(0, new TransactionLogKey { TransactionalId = "x" }, 1, value));
        return Begin();
    }

    private TransactionEnd WriteMarkers()
    {
        TransactionEnd end = _markers.Dequeue();
        Run(decision => Shard.OnMarkersWritten(end, decision));
        return end;
    }

    private void Pass(long ms)
    {
        _nowMs += ms;
        while (Shard.Timers.TakeDue(default(Instant).PlusMs(_nowMs)) is { } timer) Run(timer.Fire);
    }

    private TransactionShard Load()
    {
        _shard?.OnClosed();
        _markers.Clear();
        _shard = new TransactionShard(() => ++_lastId, _markers.Enqueue) { Memory = new(_memory, MemoryAccount.Fixed(12_000)) };
        foreach ((byte[] key, byte[]? value) in _log)
        {
            Assert.True(CoordinatorRecordCodec.Transactions.TryRead(key, value, value is null, out CoordinatorRecord record));
            _shard.Apply(record, -1);
        }
        Run(_shard.OnLoaded);
        return _shard;
    }

    private T Ask<T>(Func<Decision, T> decide)
    {
        T result = default!;
        Run(decision => result = decide(decision));
        return result;
    }

    private void Run(Action<Decision> decide)
    {
        var decision = new Decision
        {
            Now = default(Instant).PlusMs(_nowMs),
            NowMs = _nowMs + _jumpedMs,
            SteadyTimeMs = Ages.ExpiryTimeMs,
            Random = new Prng(1, ""),
            Cluster = _cluster,
        };
        decide(decision);
        foreach (CoordinatorRecord record in decision.Records)
        {
            Append(record);
            Shard.Apply(record, -1);
        }
        decision.RunChanges();
        foreach (DecidedResponse response in _commits ? decision.Responses : []) response.Send();
    }

    private void Append(CoordinatorRecord record)
    {
        WireWriter key = new(), value = new();
        CoordinatorRecordCodec.WriteKey(key, record);
        if (record.Value is not null) CoordinatorRecordCodec.WriteValue(value, record);
        _log.Add((key.Written.ToArray(), record.Value is null ? null : value.Written.ToArray()));
    }
}
