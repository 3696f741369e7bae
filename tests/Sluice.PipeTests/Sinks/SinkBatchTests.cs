using System.Text;
using Sluice.Consuming;
using Sluice.Operations.Records;
using Sluice.Pipes;
using Sluice.Pipes.Sinks;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.PipeTests.Sinks;

/// <summary>How records move the positions of a sink, block its partitions and become dead letters. No loop runs here.</summary>
public sealed class SinkBatchTests : IAsyncLifetime
{
    private LoopRig _rig = null!;
    private Consumer<byte[]?, byte[]?> _consumer = null!;
    private GroupCopy _group = null!;
    private OwnedPartitions _partitions = null!;
    private DeadLetterWriter _letters = null!;

    private Uuid Id => _rig.Topic.Id;

    public async ValueTask InitializeAsync()
    {
        _rig = await LoopRig.CreateAsync(partitions: 2);
        _rig.Cluster.Faults.On(ApiKey.Fetch).Times(int.MaxValue).Hold();
        _consumer = (Consumer<byte[]?, byte[]?>)_rig.Client.CreateConsumer<byte[]?, byte[]?>(
            new() { GroupId = LoopRig.Group, EnableAutoCommit = false });
        _consumer.Assign(new TopicPartitionOffset("in", 0, 0), new TopicPartitionOffset("in", 1, 0));
        _group = new GroupCopy(_rig.Pipe, "to-memory", _consumer, CancellationToken.None);
        _partitions = new OwnedPartitions(_rig.Pipe, _rig.Topic, _consumer, _group);
        _letters = new DeadLetterWriter(_rig.Pipe, _rig.Client, _rig.Topic);
        _partitions.Claim(0, _rig.Sink.Positions[0]);
    }

    public async ValueTask DisposeAsync()
    {
        _rig.Cluster.Faults.Clear();
        await _letters.DisposeAsync();
        await _consumer.DisposeAsync();
        await _rig.DisposeAsync();
    }

    [Theory]
    [InlineData("a b refused d", true, "0>4 a b refused d|0>2 a b|2>4 refused d|2>3 refused|confirm|confirm|2>3|3>4 d", 3, 1, null)]
    [InlineData("a b refused", false, "0>3 a b refused|0>2 a b|2>3 refused|confirm", 2, 0, 2L)]
    [InlineData("refused bad", true, "confirm|0>2 refused|confirm|confirm|0>2", 0, 2, null)]
    [InlineData("refused bad", false, "0>1 refused|confirm|confirm", 0, 0, 0L)]
    [InlineData("bad b blocks d", true, "confirm|0>2 b|confirm", 1, 1, 2L)]
    public async Task A_refused_record_is_found_by_halves_and_counts_only_after_the_sink_has_confirmed_it(
        string values, bool hasLetters, string calls, long stored, long letters, long? blockedAt)
    {
        SinkBatch batch = CreateBatch(hasLetters);

        await batch.AddAsync(Records(values), CancellationToken.None);
        await batch.CommitAsync(CancellationToken.None);

        Assert.Equal(calls, string.Join('|', _rig.Sink.Calls));
        TopicProgress progress = _rig.Report.Topics.SingleOrDefault() ?? new("in", 0, 0, null);
        Assert.Equal((stored, letters, blockedAt), (progress.Records, progress.DeadLetters, _partitions[0].BlockedAt));
    }

    [Fact]
    public async Task A_batch_is_full_with_1000_dead_letters_and_forgets_them_with_its_records()
    {
        SinkBatch batch = CreateBatch(hasLetters: true);
        ConsumeResult<byte[]?, byte[]?>[] records = Records("a" + string.Concat(Enumerable.Repeat(" bad", 1000)));
        await batch.AddAsync(records.AsMemory(..^1), CancellationToken.None);
        Assert.False(batch.IsFull);
        await batch.AddAsync(records.AsMemory(^1), CancellationToken.None);
        Assert.True(batch.IsFull);

        _rig.Sink.Discard();
        batch.Forget();
        _rig.Sink.Failures = new([new BatchRefusedException(new(RefusalKind.BadRecord, "No record is to blame."))]);
        await Assert.ThrowsAsync<BatchRefusedException>(() => batch.CommitAsync(CancellationToken.None));
        await batch.CommitAsync(CancellationToken.None);

        Assert.Equal([new("in", Records: 0, DeadLetters: 0, Lag: null)], _rig.Report.Topics);
        Assert.Equal(1, _rig.Report.Steps);
    }

    [Fact]
    public void A_partition_is_read_from_its_stored_position_with_an_epoch_only_of_the_same_topic()
    {
        Assert.Equal(new("in", 1, 2, LeaderEpoch: 7), Claim(new(2, Id, 7)));
        Assert.Equal(new("in", 1, 2, LeaderEpoch: -1), Claim(new(2, Uuid.Zero, 7)));
        Assert.Equal(new("in", 1, 0, LeaderEpoch: -1), Claim(null));
        Assert.Equal([new(1, From: null, new(0, Id, -1))], _partitions.ListMoves());

        TopicPartitionOffset Claim(SinkPosition? stored)
        {
            _partitions.Claim(1, stored);
            return _partitions[1].NextToRead;
        }
    }

    [Fact]
    public void A_position_loses_its_epoch_only_when_it_moves_to_an_offset_without_a_known_record_before_it()
    {
        _partitions.Claim(1, stored: null);
        (SinkPartition first, SinkPartition added) = (_partitions[0], _partitions[1]);
        (first.Next, added.Next) = (new(0, Id, 3), new(4, Id, 3));
        _partitions.Rewind(first);
        _partitions.Rewind(added);
        Assert.Equal((new(0, Id, 3), new(0, Id, -1)), (first.Next, added.Next));

        _partitions.PassGaps();
        _partitions.Block(Record(0), "No.");
        Assert.Equal(new(0, Id, 3), first.Next);

        _partitions.Block(Record(5), "No.");
        foreach (int partition in (int[])[0, 1]) _consumer.Seek(new TopicPartitionOffset("in", partition, 9));
        _partitions.PassGaps();
        Assert.Equal((new(5, Id, -1), new(9, Id, -1)), (first.Next, added.Next));
    }

    [Fact]
    public void The_pauses_of_a_blocked_partition_double_up_to_five_seconds_and_begin_anew_for_another_record()
    {
        foreach ((int offset, int pauseMs) in ((int, int)[])[(0, 250), (0, 500), (0, 1000), (0, 2000), (0, 4000), (0, 5000), (1, 250)])
        {
            _partitions.Block(Record(offset), "No.");

            Assert.Equal((pauseMs, true, false), (pauseMs, IsPausedAfter(pauseMs - 1), IsPausedAfter(1)));
        }

        bool IsPausedAfter(int ms)
        {
            _rig.Clock.Advance(ms);
            _partitions.RetryBlocked();
            return _partitions[0].PausedAt is not null;
        }
    }

    [Fact]
    public async Task A_partition_is_blocked_until_its_position_has_passed_the_record_or_another_process_has_it()
    {
        _partitions.Claim(1, stored: null);
        _partitions.Block(Record(2), "No.");
        _partitions.OnStored(_partitions.ListMoves()[..1]);
        await _group.FinishAsync();
        Assert.Equal(("2! 0", 1), (await _rig.ReadCopyAsync(), _rig.Report.BlockedPartitions));

        _partitions.Claim(0, new(3, Id, -1));
        _partitions.Block(Record(0) with { Partition = 1 }, "Never.");
        _partitions.Release(1);
        await _group.FinishAsync();

        Assert.Equal(("3 0", 0, 1), (await _rig.ReadCopyAsync(), _rig.Report.BlockedPartitions, _partitions.All.Count));
        Assert.Equal(["!No.", "in-0 is no longer blocked.", "!Never."], _rig.Heard.Lines);
    }

    [Fact]
    public void Before_the_first_fetch_the_lag_is_known_only_from_the_ends_of_all_partitions()
    {
        _partitions.Claim(0, new(2, Id, -1));
        _partitions.Claim(1, stored: null);

        Assert.Equal([null, 9, 0], [FindLag(7), FindLag(7, 4), FindLag(1, 0)]);

        long? FindLag(params long[] ends)
        {
            _partitions.FirstEnds = ends;
            _partitions.OnStored([]);
            return _rig.Lag;
        }
    }

    [Fact]
    public async Task The_group_gets_one_copy_at_a_time_none_twice_and_half_a_minute_to_respond()
    {
        FaultPlan faults = _rig.Cluster.Faults;
        await _group.FinishAsync();
        int before = faults.Count(ApiKey.OffsetCommit);
        await _group.FinishAsync();
        FaultGate slow = faults.On(ApiKey.OffsetCommit).Hold();
        foreach (int offset in (int[])[1, 2, 3])
        {
            _group.Set(new("in", 0), offset, isBlocked: false);
            _group.StartCopy();
        }
        _group.Set(new("in", 0), 1, isBlocked: false);
        Task finishing = _group.FinishAsync();
        slow.Release();
        await finishing;
        Assert.Equal(("1", before + 1), (await _rig.ReadCopyAsync(), faults.Count(ApiKey.OffsetCommit)));

        FaultGate silent = faults.On(ApiKey.OffsetCommit).Hold();
        _group.Set(new("in", 0), 4, isBlocked: false);
        finishing = _group.FinishAsync();
        _rig.Clock.Advance(30_000);
        await finishing;
        silent.Release();
    }

    [Fact]
    public async Task The_settings_of_the_user_neither_refuse_a_dead_letter_nor_let_it_get_lost()
    {
        await using KafkaClient client = _rig.Cluster.CreateClient(static config =>
        {
            foreach (string limit in (string[])["max.request.size", "buffer.memory", "batch.size"]) config.Set(limit, "1024");
            config.Set("acks", "0");
        });
        await using var writer = new DeadLetterWriter(_rig.Pipe, client, _rig.Topic);
        (ConsumeResult<byte[]?, byte[]?>, Refusal)[] letters = [(Record(3, new('x', 2000)), new(RefusalKind.BadRecord, "No."))];

        await writer.WriteAsync(letters, CancellationToken.None);
        _rig.Cluster.Faults.On(ApiKey.Produce).FailWith(ErrorCode.TopicAuthorizationFailed);
        await Assert.ThrowsAnyAsync<KafkaException>(() => writer.WriteAsync(letters, CancellationToken.None));

        var letter = Assert.Single(await _rig.Cluster.Topic("in.p.DLT").ReadAsync<string>());
        Assert.Equal(("1", LoopRig.Group), (letter.Headers.GetString("sluice-attempt"), letter.Headers.GetString("sluice-group")));
        Assert.StartsWith("!The record at offset 3 of in-0 goes to the dead letters.\nNo.", Assert.Single(_rig.Heard.Lines));

        FaultGate silent = _rig.Cluster.Faults.On(ApiKey.Produce).Hold();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => writer.WriteAsync(letters, new CancellationToken(canceled: true)));
        silent.Release();
    }

    private static ConsumeResult<byte[]?, byte[]?> Record(long offset, string value = "") => new()
    {
        Topic = "in", Offset = offset, Value = Encoding.UTF8.GetBytes(value), Headers = [],
        Timestamp = new(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), TimestampType.CreateTime),
    };

    private static ConsumeResult<byte[]?, byte[]?>[] Records(string values) =>
        [.. values.Split(' ').Select(static (value, offset) => Record(offset, value))];

    private SinkBatch CreateBatch(bool hasLetters) => new(
        _rig.Pipe, _rig.Sink, new RecordDecoder("in", Id, static () => null!, FieldFormat.Stored, FieldFormat.Stored), _partitions,
        hasLetters ? _letters : null);
}
