using Microsoft.Extensions.Logging;
using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Coordination.Shards;
using Sluice.Protocol.Messages;
using Sluice.Server.Coordinators;
using Sluice.Server.Runtime;
using Sluice.Stepped;
using Sluice.Tests.Coordination;
using Sluice.Tests.Server.Partitions;
using Xunit;

namespace Sluice.Tests.Server.Coordinators;

/// <summary>A shard shares its lane with connections and other shards. It must leave them their turns, and not end them.</summary>
public sealed class ShardHostTests : IDisposable
{
    private readonly PartitionFixture _fixture = new();
    private readonly BufferPool _buffers = new();
    private readonly ListLogger _log = new() { Level = LogLevel.Information };
    private readonly CoordinatorServices _services;
    private readonly ShardEncoder _encoder;
    private readonly ShardHost<FakeShard> _host;
    private int _reloads;

    public ShardHostTests()
    {
        _encoder = new ShardEncoder(_buffers);
        _services = new CoordinatorServices
        {
            Memory = new MemoryShares(1 << 30),
            Buffers = _buffers,
            Random = new Prng(1),
            Cluster = static () => new FakeCluster(),
            RequestFlush = static _ => { },
            Clock = () => _fixture.Loop.Now,
            CommitTimeoutMs = 1_000,
            Log = _log,
        };
        _host = new ShardHost<FakeShard>(
            _fixture.Partition, _fixture.Partition.Leader!, _services, _encoder, _fixture.Loop, _fixture.OtherLoop, _ => _reloads++);
    }

    [Fact]
    public void A_timer_that_is_always_due_does_not_keep_the_lane_from_other_work()
    {
        var shard = new FakeShard { MostFires = 1_000 };
        bool isOtherWorkDone = false;
        Load(shard);

        _fixture.Loop.Post(_ => isOtherWorkDone = true);

        Assert.True(_fixture.Scheduler.RunUntil(() => isOtherWorkDone, maxSteps: 2));
        Assert.InRange(shard.Fired, 0, 2);
        Assert.True(_fixture.Scheduler.RunUntil(() => shard.Fired == shard.MostFires));
    }

    [Fact]
    public void Timers_fire_although_requests_always_wait_for_an_append()
    {
        _fixture.TakeAllWrites = true;
        var shard = new FakeShard { MostFires = 10 };
        int writes = 0;
        Load(shard);

        for (int client = 0; client < 3; client++) _fixture.Loop.Post(_ => _host.Submit(new Work(WriteAgain, static _ => { })));

        Assert.True(_fixture.Scheduler.RunUntil(() => shard.Fired == shard.MostFires));
        Assert.InRange(writes, 1, 100);

        void WriteAgain(Decision decision)
        {
            decision.Write(new CoordinatorRecord(GroupMetadataKey.RecordType, new GroupMetadataKey { Group = "group" }, 0, null));
            if (++writes < 1_000) decision.Then(() => _fixture.Loop.Post(_ => _host.Submit(new Work(WriteAgain, static _ => { }))));
        }
    }

    [Fact]
    public void The_work_that_waits_for_the_other_lane_has_a_limit()
    {
        const int Asked = 100_000;
        int computed = 0;
        Load(new FakeShard());

        Submit(decision =>
        {
            for (int i = 0; i < Asked; i++) decision.RunInBackground(_ => computed++, static (_, _) => { }, static () => true);
        });

        Assert.True(_fixture.Scheduler.RunUntilIdle());
        Assert.InRange(computed, 1, Asked / 10);
    }

    [Fact]
    public void The_shard_is_loaded_again_after_a_change_that_fails()
    {
        Load(new FakeShard());

        ErrorCode error = Submit(static decision => decision.Then(Fail));

        Assert.Equal((ErrorCode.NotCoordinator, 1), (error, _reloads));
    }

    [Fact]
    public void A_request_that_finds_no_memory_is_refused()
    {
        Load(new FakeShard());

        ErrorCode error = Submit(static _ => throw new InsufficientMemoryException());

        Assert.Equal((ErrorCode.UnknownServerError, 0), (error, _reloads));
    }

    [Fact]
    public void The_shard_is_not_loaded_again_and_again_if_it_always_fails_at_once()
    {
        Load(new FakeShard { FailsWhenLoaded = true });

        Assert.Equal((true, 0), (_host.IsClosed, _reloads));
        Assert.Contains(_log.Lines, static line => line.Contains("could not be loaded", StringComparison.Ordinal));
    }

    [Fact]
    public void A_group_that_is_much_too_large_for_the_log_is_refused_and_costs_little()
    {
        Load(new FakeShard());
        var value = new GroupMetadataValue { ProtocolType = "consumer", Protocol = "range", Leader = "m" };
        byte[] metadata = new byte[4 << 20];
        for (int i = 0; i < 600; i++) value.Members.Add(new GroupMetadataValueMember { MemberId = $"m{i}", Subscription = metadata });
        long before = GC.GetAllocatedBytesForCurrentThread();

        ErrorCode error = Submit(decision => decision.Write(
            new CoordinatorRecord(GroupMetadataKey.RecordType, new GroupMetadataKey { Group = "group" }, 3, value)));

        Assert.Equal(ErrorCode.UnknownServerError, error);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10_000_000);
    }

    [Fact]
    public void The_shard_decides_what_follows_if_its_records_cannot_be_written()
    {
        Load(new FakeShard());
        var told = ErrorCode.None;

        Submit(decision =>
        {
            WriteTooMuch(decision);
            decision.IfNotWritten = (error, next) => next.Then(() => told = error);
        });

        Assert.Equal(ErrorCode.UnknownServerError, told);
    }

    [Fact]
    public void A_note_is_logged_only_if_the_records_were_written()
    {
        Load(new FakeShard());

        Submit(static decision =>
        {
            WriteTooMuch(decision);
            decision.Note(new ShardNote(NoteKind.MemberRemoved, "group", "a", "has left"));
        });
        Submit(static decision => decision.Note(new ShardNote(NoteKind.Rebalance, "group", "b", "has joined")));

        Assert.Equal(
            "Group \"group\" rebalances, because member \"b\" has joined.", Assert.Single(_log.Lines.Except(_log.Errors)).Trim());
    }

    [Fact]
    public void Clients_cannot_forge_lines_of_the_log_or_make_them_long()
    {
        Load(new FakeShard());

        Submit(static decision =>
            decision.Note(new ShardNote(NoteKind.MemberRemoved, "ü\"\r\n\u001b\u2028\u202e", new string('m', 30_000), "has left")));

        Assert.Equal(
            $"Member \"{new string('m', 255)}\"... was removed from group \"ü\\u0022\\u000d\\u000a\\u001b\\u2028\\u202e\", "
                + "because it has left.",
            Assert.Single(_log.Lines).Trim());
    }

    [Fact]
    public void Clients_cannot_flood_the_log()
    {
        var notes = new NoteLog(_log, _fixture.Partition.Name);
        var note = new ShardNote(NoteKind.OffsetsExpired, "group", Count: 1);
        Instant now = _fixture.Loop.Now;

        for (int i = 0; i < 1_000; i++) notes.Write(note, now.PlusMs(i));
        Assert.Equal(100, _log.Lines.Count());

        _log.Clear();
        for (int i = 0; i < 1_000; i++) notes.Write(note, now.PlusMs(10_000));
        Assert.Equal(2, _log.Lines.Count());
        Assert.StartsWith("900 lines about ", _log.Lines.First(), StringComparison.Ordinal);
    }

    [Fact]
    public void Other_lines_do_not_hide_the_warning_about_memory_and_it_comes_rarely()
    {
        var notes = new NoteLog(_log, _fixture.Partition.Name);
        for (int i = 0; i < 1_000; i++) notes.Write(new ShardNote(NoteKind.OffsetsExpired, "group", Count: 1), _fixture.Loop.Now);
        _log.Clear();

        for (int i = 0; i < 1_000; i++) notes.Write(new ShardNote(NoteKind.AssignmentPostponed, "group"), _fixture.Loop.Now);

        Assert.Contains("the account groups", Assert.Single(_log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void The_warning_about_evicted_offsets_names_a_group()
    {
        new NoteLog(_log, _fixture.Partition.Name).Write(new ShardNote(NoteKind.OffsetsEvicted, "idle"), _fixture.Loop.Now);

        Assert.Contains("lose their offsets, such as \"idle\".", Assert.Single(_log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void Groups_that_do_not_fit_into_the_memory_fail_only_their_own_shard()
    {
        Load(new FakeShard());
        Submit(static decision =>
            decision.Write(new CoordinatorRecord(GroupMetadataKey.RecordType, new GroupMetadataKey { Group = "group" }, 0, null)));
        Assert.True(_fixture.Scheduler.RunUntilIdle());
        var loader = new ShardLoader(
            _fixture.Partition, _fixture.Partition.Leader!, new FakeShard { LacksMemory = true }, CoordinatorRecordCodec.Groups, _services);

        Assert.Equal(ErrorCode.CoordinatorNotAvailable, loader.Run());
        Assert.Contains("could not be loaded", Assert.Single(_log.Errors), StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _encoder.Dispose();
        _buffers.Dispose();
        _fixture.Dispose();
    }

    private static void Fail() => throw new InvalidOperationException("a defect");

    private static void WriteTooMuch(Decision decision) => decision.Write(new CoordinatorRecord(
        GroupMetadataKey.RecordType,
        new GroupMetadataKey { Group = "group" },
        3,
        new GroupMetadataValue { Members = [new GroupMetadataValueMember { Subscription = new byte[4 << 20] }] }));

    private void Load(FakeShard shard)
    {
        _fixture.Loop.Post(_ => _host.OnLoaded(shard));
        _fixture.Scheduler.Step();
    }

    private ErrorCode Submit(Action<Decision> decide)
    {
        var error = ErrorCode.None;
        _fixture.Loop.Post(_ => _host.Submit(new Work(decide, refusal => error = refusal)));
        _fixture.Scheduler.Step();
        return error;
    }

    private sealed class Work(Action<Decision> decide, Action<ErrorCode> onRefused) : IShardWork<FakeShard>
    {
        public void Decide(FakeShard shard, Decision decision) => decide(decision);

        public void Refuse(ErrorCode error) => onRefused(error);
    }

    private sealed class FakeShard : CoordinatorShard
    {
        private readonly ShardTimer _timer;

        public FakeShard() => _timer = new ShardTimer(decision =>
        {
            if (++Fired < MostFires) Timers.Set(_timer!, decision.Now);
        });

        /// <summary>How often its timer fires, each time for the same moment.</summary>
        public int MostFires { get; init; }

        public int Fired { get; private set; }

        public bool FailsWhenLoaded { get; init; }

        public bool LacksMemory { get; init; }

        public override void Apply(in CoordinatorRecord record, long producerId)
        {
            if (LacksMemory) throw new InsufficientMemoryException();
        }

        public override void OnTransactionEnded(long producerId, bool isCommitted)
        {
        }

        public override void OnLoaded(Decision decision)
        {
            if (FailsWhenLoaded) decision.Then(Fail);
            if (MostFires > 0) Timers.Set(_timer, decision.Now);
        }

        public override void OnClusterChanged(Decision decision)
        {
        }

        public override IEnumerable<PendingRequest> TakeWaiting() => [];
    }
}
