using System.Text;
using Sluice.Coordination.Scheduling;
using Sluice.Protocol.Records;
using Xunit;
using static Sluice.Tests.Coordination.ScheduleRecords;

namespace Sluice.Tests.Coordination;

/// <summary>What a replay of a schedule topic finds, keeps and copies.</summary>
public sealed class ScheduleStateTests
{
    private const int PeriodMs = ScheduleTrimming.PeriodMs;

    private readonly ScheduleState _state = new(startOffset: 0, delayMs: 0, seed: 1);
    private readonly ScheduleTrimming _trimming;

    public ScheduleStateTests() => _trimming = new ScheduleTrimming(_state);

    [Theory]
    [InlineData("", null, "0123")]
    [InlineData("ann", null, "01")]
    [InlineData("bob ann", "a", "02")]
    [InlineData("", "", "")]
    [InlineData("~", null, "")]
    public void A_scan_finds_the_scheduled_records_with_one_of_the_keys_and_the_id(string keys, string? id, string origins)
    {
        var scan = new ScheduleScan(
            [.. keys.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static key => Encoding.UTF8.GetBytes(key.Trim('~')))],
            id is null ? null : Encoding.UTF8.GetBytes(id));
        byte[] batch = Batch(
            [("ann", "", At(1, "a")), ("ann", "", ""), ("bob", "", At(1, "a")), (null, "", ""), ("ann", "", "sluice-schedule-cancel=a")]);

        for (RecordReader record = Open(batch, out _); record.Read();) scan.Check(in record);

        Assert.Equal((origins, false), (string.Concat(scan.Origins), scan.HasEncodedKeys));
    }

    [Theory]
    [InlineData("00", true)]
    [InlineData("1F", true)]
    [InlineData("5C", true)]
    [InlineData("FF", true)]
    [InlineData("20C3BC", false)]
    public void A_scan_notes_other_keys_that_a_client_might_decode(string hex, bool isEncoded)
    {
        var scan = new ScheduleScan([[(byte)'k']], id: null);
        using var builder = new RecordBatchBuilder(new RecordBatchSettings());
        builder.Append(NowMs, Convert.FromHexString(hex), []);
        builder.Append(NowMs, [(byte)'p'], []);

        for (RecordReader record = Open(builder.Build(), out _); record.Read();) scan.Check(in record);

        Assert.Equal(isEncoded, scan.HasEncodedKeys);
    }

    [Fact]
    public void A_state_without_memory_keeps_the_records_that_are_due_first_and_counts_the_others()
    {
        foreach (long dueMs in (long[])[30, 10, 40, 20, 50]) Apply(At(NowMs + dueMs));

        _state.KeepFirst(2);
        Apply(At(NowMs + 20));
        Assert.Equal(((NowMs + 20, 3), 4, NowMs + 10, false, false), Describe());

        Apply("sluice-schedule-cancel-offset=1");
        Assert.Equal(((NowMs + 20, 3), 4, NowMs + 20, true, false), Describe());
        Apply("sluice-schedule-cancel-offset=3");
        Assert.Equal(NowMs + 20, _state.NextDueMs);

        ((long, long)?, long, long, bool, bool) Describe() =>
            (_state.LastKept, _state.LeftOutCount, _state.NextDueMs, _state.HasShrunk, _state.AreCopiesSettled);
    }

    [Theory]
    [InlineData(3, 20, true)]
    [InlineData(4, 20, false)]
    [InlineData(1, 10, false)]
    [InlineData(8, 10, true)]
    [InlineData(9, 10, false)]
    public void A_later_replay_passes_over_only_what_the_earlier_one_has_kept_and_seen_go(long origin, long dueMs, bool isGone) =>
        Assert.Equal(isGone, new ScheduleWindow((20, 3), DelayMs: 0, RecordsEnd: 9, [1]).IsGone(new(origin, origin, dueMs, 1)));

    /// <summary>Two megabytes of cancelled records follow the pending one.</summary>
    [Theory]
    [InlineData((2 * PeriodMs) + 1, true)]
    [InlineData(2 * PeriodMs, false)]
    [InlineData(-PeriodMs, false)]
    [InlineData(-PeriodMs - 1, true)]
    public void A_record_is_copied_if_it_is_due_in_more_than_two_rounds_or_overdue_for_a_whole_one(long dueInMs, bool isCopied)
    {
        Apply(At(NowMs + dueInMs));
        Waste(2 << 20);

        _trimming.RunRound(NowMs, flushedEnd: 0);

        Assert.Equal(isCopied, _trimming.IsCopying);
    }

    [Fact]
    public void An_overdue_record_is_not_copied_while_deliveries_go_on()
    {
        Apply(At(NowMs - (9 * PeriodMs)));
        Waste(2 << 20);
        using var note = new RecordBatchBuilder(new RecordBatchSettings { BaseOffset = _state.RecordsEnd });
        byte[] value = ScheduleNote.Begin(new Delivery(new Uuid(1, 1), ProducerId: 1, Sequence: 0, [(0, 0)])).ToValue();
        note.Append(NowMs, null, value, [new RecordHeader("sluice-schedule-note", null)]);
        Apply(note.Build());
        Assert.Null(_state.RelocateUnfinished());

        _trimming.RunRound(NowMs, flushedEnd: 0);
        Assert.False(_trimming.IsCopying);
        _trimming.RunRound(NowMs, flushedEnd: 0);
        Assert.True(_trimming.IsCopying);

        _state.Pending.TryMove(origin: 0, 99);
        Assert.Equal([(0, 99)], _state.RelocateUnfinished()!.Members);
    }

    [Theory]
    [InlineData(900 << 10, false)]
    [InlineData(1200 << 10, true)]
    public void Only_the_waste_behind_the_first_lasting_record_is_worth_copies(int wasteBytes, bool isCopied)
    {
        Apply(At(NowMs));
        Waste(2 << 20);
        Apply(At(NowMs + (9 * PeriodMs)));
        Waste(wasteBytes);
        Apply(At(NowMs + (9 * PeriodMs)));

        _trimming.RunRound(NowMs, flushedEnd: 0);

        Assert.Equal(isCopied ? 2 : 0, _trimming.TakeCopies(int.MaxValue).Count);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(-1, false)]
    public void A_producer_must_leave_room_for_the_due_time(int spareBytes, bool isAccepted)
    {
        byte[] batch = Batch("k", "v", At(NowMs));
        RecordReader record = Open(batch, out RecordBatchHeader header);
        record.Read();
        int limit = ScheduleHeaders.Read(in record, delayMs: 0).DeliveredBatchBytes + ScheduleHeaders.DueAtBytes + spareBytes;

        var produced = new ProducedBatch(header, batch.AsSpan(RecordBatchHeader.Size), delayMs: 0, appendTimeMs: null);

        Assert.Equal(isAccepted, produced.FindProblems(("due", limit, RequiresKeys: false), out _) is null);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void Copies_begin_when_the_log_has_a_megabyte_more_than_twice_the_pending_bytes(int excessBytes, bool isCopied)
    {
        Apply(At(NowMs + (9 * PeriodMs)));
        _state.SkipStable(_state.RecordsEnd + 1, (int)((2 * _state.Pending.Bytes) + (1 << 20) + excessBytes - _state.AppliedBytes));
        _trimming.OnApplied();

        _trimming.RunRound(NowMs, flushedEnd: 0);

        Assert.Equal(isCopied, _trimming.IsCopying);
    }

    [Fact]
    public void A_scan_finds_a_copy_by_the_offset_of_its_original()
    {
        var scan = new ScheduleScan([], id: null);
        byte[] copy = Copy(new CopyMark(Origin: 7, PreviousLocation: 8, NowMs), offset: 9);

        for (RecordReader record = Open(copy, out _); record.Read();) scan.Check(in record);

        Assert.Equal([7], scan.Origins);
    }

    [Fact]
    public void The_copies_of_cancelled_records_are_stale_up_to_the_last_rank_that_is_kept()
    {
        for (int i = 0; i < 3; i++) Apply(At(NowMs));
        _state.KeepFirst(2);

        for (int origin = 0; origin < 3; origin++)
        {
            Apply($"sluice-schedule-cancel-offset={origin}");
            Apply(Copy(new CopyMark(origin, PreviousLocation: origin, NowMs), _state.RecordsEnd));
        }

        Assert.Equal([0, 1], _state.StaleCopies);
    }

    private static byte[] Copy(CopyMark mark, long offset)
    {
        byte[] value = new byte[CopyMark.Size];
        mark.Write(value);
        using var builder = new RecordBatchBuilder(new RecordBatchSettings { BaseOffset = offset });
        builder.Append(NowMs, null, [], [new RecordHeader("sluice-schedule-copy", value)]);
        return builder.Build();
    }

    private void Waste(int bytes)
    {
        for (int done = 0; done < bytes; done += 4096)
        {
            _state.SkipStable(_state.RecordsEnd + 1, bytes: 4096);
            _trimming.OnApplied();
        }
    }

    private void Apply(string headers) => Apply(Batch("k", "v", headers, new RecordBatchSettings { BaseOffset = _state.RecordsEnd }));

    private void Apply(byte[] batch)
    {
        RecordReader records = Open(batch, out RecordBatchHeader header);
        _state.ApplyStable(in header, records);
        _trimming.OnApplied();
    }
}
