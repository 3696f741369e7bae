using Sluice.Base;
using Sluice.Coordination.Scheduling;
using Sluice.Protocol.Records;
using Xunit;

namespace Sluice.Tests.Coordination;

/// <summary>
/// Producers and a leader write to a log in random order, and the leader's writes are overtaken by the producers'. Whatever was copied and
/// trimmed, a new leader must find exactly the records that a plain list has.
/// </summary>
public sealed class ScheduleModelTests
{
    private const long FarMs = ScheduleRecords.NowMs + 100_000_000;

    private readonly List<byte[]> _log = [];
    private readonly List<(long Offset, string? Id, string? Cancels, long CancelsOffset)> _produced = [];
    private readonly HashSet<long> _delivered = [];
    private ScheduleState _state = new(0, 0, 1);
    private ScheduleTrimming _trimming = null!;
    private byte[]? _unwritten;
    private long? _transactionStart;
    private long _start;
    private long _end;
    private int _copies;
    private int _drops;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_new_leader_finds_the_same_pending_records_after_any_copies_and_trims(ulong seed)
    {
        var random = new Prng(seed, "schedule");
        _trimming = new ScheduleTrimming(_state);
        for (int step = 0; step < 3_000; step++)
        {
            int choice = random.NextInt(100);
            if (choice < 45) Produce(random);
            else if (choice < 50) _transactionStart = _transactionStart is null && random.NextInt(2) == 0 ? _end : null;
            else if (choice < 99) Lead(random);
            else ChangeLeader();
        }

        Assert.True(_copies > 0 && _drops > 0 && _start > _end / 2, $"{_copies} copies, {_drops} drops, trimmed to {_start} of {_end}");
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(3)]
    [InlineData(4)]
    public void A_new_leader_finds_the_same_pending_records_with_further_seeds(ulong seed) =>
        A_new_leader_finds_the_same_pending_records_after_any_copies_and_trims(seed);

    [Fact]
    public void The_table_lists_records_by_due_time_and_origin_while_it_grows_and_shrinks()
    {
        var random = new Prng(1, "table");
        var table = new PendingTable();
        SortedDictionary<long, PendingRecord> expected = [];
        HashSet<long> held = [];
        for (long origin = 0; origin < 6_000; origin++)
        {
            bool isGrowing = origin % 3_000 < 1_000;
            long other = expected.Count == 0 ? -1 : expected.Keys.ElementAt(random.NextInt(expected.Count));
            if (random.NextInt(10) < (isGrowing ? 9 : 2))
                table.Add(expected[origin] = new PendingRecord(origin, origin, random.NextInt(50), 10), (UInt128)(origin + 1));
            else if (random.NextInt(10) > 0 && expected.Remove(other)) table.Remove(other);
            else if (held.Add(other)) table.Hold(other, "why");
            if (origin % 100 != 0) continue;

            IEnumerable<PendingRecord> due = expected.Values.Where(one => !held.Contains(one.Origin) && one.DueMs <= 40);
            Assert.Equal(due.OrderBy(static one => one.Rank), table.InDueOrder(40));
            Assert.All(expected.Values, one => Assert.Equal(one, table.FindById((UInt128)(one.Origin + 1))));
            Assert.Equal((expected.Count * 10L, held.Count(expected.ContainsKey)), (table.Bytes, table.HeldCount));
            if (origin % 300 != 0) continue;
            table.ReleaseHeld();
            held.Clear();
        }
    }

    [Fact]
    public void The_log_is_not_trimmed_before_the_copies_are_flushed()
    {
        _trimming = new ScheduleTrimming(_state);
        Append(ScheduleRecords.Batch("k", "long-lived", ScheduleRecords.At(FarMs)));
        for (int i = 0; i < 3; i++) Append(ScheduleRecords.Batch("k", new string('x', 700_000), "sluice-schedule-cancel=a"));
        CatchUp(_state, _trimming);
        _trimming.RunRound(ScheduleRecords.NowMs, flushedEnd: 0);
        Append(BuildWrite([], _trimming.TakeCopies(1_000)));
        CatchUp(_state, _trimming);
        _trimming.RunRound(ScheduleRecords.NowMs, flushedEnd: 0);

        Assert.Null(_trimming.RunRound(ScheduleRecords.NowMs, flushedEnd: 4));
        Assert.Equal(4, _trimming.RunRound(ScheduleRecords.NowMs, flushedEnd: 5));
    }

    private void Produce(Prng random)
    {
        var settings = new RecordBatchSettings { IsTransactional = _transactionStart is not null && random.NextInt(2) == 0 };
        string id = $"id{random.NextInt(12)}";
        long offset = Math.Max(0, _end - random.NextInt(60));
        (string headers, var meaning) = random.NextInt(10) switch
        {
            0 => ($"sluice-schedule-cancel={id}", (_end, (string?)null, (string?)id, -1L)),
            1 => ($"sluice-schedule-cancel-offset={offset}", (_end, null, null, offset)),
            < 6 => (ScheduleRecords.At(FarMs, id), (_end, id, null, -1)),
            _ => (ScheduleRecords.At(ScheduleRecords.NowMs), (_end, null, null, -1)),
        };
        _produced.Add(meaning);
        Append(ScheduleRecords.Batch("k", new string('v', meaning.Item2 is null ? 60_000 : 1), headers, settings));
    }

    /// <summary>The leader decides in one step and appends in a later one.</summary>
    private void Lead(Prng random)
    {
        if (_unwritten is not null)
        {
            Append(_unwritten);
            _unwritten = null;
            return;
        }

        CatchUp(_state, _trimming);
        if (random.NextInt(6) == 0 && _trimming.RunRound(ScheduleRecords.NowMs, flushedEnd: _end) is { } start)
        {
            _start = Math.Max(_start, start);
            AssertExpected(Replay(out _));
        }

        List<ScheduleNote> notes = [];
        if (_state.Unfinished is { } delivery)
        {
            Assert.All(delivery.Members, member => Assert.True(member.Location >= _start));
            if (random.NextInt(3) == 0) notes.Add(ScheduleNote.End([.. delivery.Members.Select(static member => member.Origin)]));
            else if (_state.RelocateUnfinished() is { } relocated) notes.Add(ScheduleNote.Begin(relocated));
        }
        else if (_state.Pending.InDueOrder(ScheduleRecords.NowMs).ToList() is [_, ..] due)
        {
            notes.Add(ScheduleNote.Begin(new Delivery(new Uuid(1, 1), 1, 0, [.. due.Select(static one => (one.Origin, one.Location))])));
        }

        if (_state.StaleCopies.Count > 0 && random.NextInt(4) == 0) notes.Add(ScheduleNote.Drop([.. _state.StaleCopies]));
        List<PendingRecord> copies = _trimming.TakeCopies(maxBytes: 100_000);
        if (notes.Count + copies.Count > 0) _unwritten = BuildWrite(notes, copies);
    }

    private byte[] BuildWrite(List<ScheduleNote> notes, List<PendingRecord> copies)
    {
        using var batch = new ScheduleBatch(new RecordBatchSettings());
        foreach (PendingRecord copy in copies)
        {
            RecordReader record = ScheduleRecords.Open(_log.Find(bytes => HeaderOf(bytes).LastOffset >= copy.Location), out _);
            while (record.Read() && record.Offset < copy.Location) Assert.False(record.IsMalformed);
            batch.AddCopy(in record, in copy, ScheduleRecords.NowMs);
        }

        foreach (ScheduleNote note in notes) batch.AddNote(note, ScheduleRecords.NowMs);
        _copies += copies.Count;
        _drops += notes.Count(static note => note is { Begun: null, EndsDelivery: false });
        return batch.Build();
    }

    private void ChangeLeader()
    {
        _unwritten = null;
        CatchUp(_state, _trimming);
        AssertExpected(_state);
        AssertExpected(_state = Replay(out _trimming));
        AssertSameWithLittleMemory();
    }

    /// <summary>A leader that can keep only three records more than the last time finds them all, one replay after the other.</summary>
    private void AssertSameWithLittleMemory()
    {
        ScheduleWindow? earlier = null;
        do
        {
            var state = new ScheduleState(_start, delayMs: 0, seed: _end) { Earlier = earlier };
            CatchUp(state, new ScheduleTrimming(state), maxRecords: (earlier?.PendingOrigins.Count ?? 0) + 3);
            IEnumerable<PendingRecord> covered =
                _state.Pending.All.Where(record => state.LastKept is not { } last || record.Rank.CompareTo(last) <= 0);
            Assert.Equal(covered.OrderBy(static record => record.Rank), state.Pending.All.OrderBy(static record => record.Rank));
            Assert.All(state.StaleCopies, origin => Assert.Null(_state.Pending.Find(origin)));
            Assert.False(state.AreCopiesSettled && !_state.AreCopiesSettled);
            earlier = state.DescribeWindow();
        }
        while (earlier is not null);
    }

    private ScheduleState Replay(out ScheduleTrimming trimming)
    {
        var state = new ScheduleState(_start, delayMs: 0, seed: _end);
        CatchUp(state, trimming = new ScheduleTrimming(state));
        return state;
    }

    private void Append(byte[] batch)
    {
        RecordBatchEdit.SetOffsetAndEpoch(batch, _end, 0);
        for (RecordReader record = ScheduleRecords.Open(batch, out _); record.Read(); _end++)
        {
            if (record.KeyIsNull && ScheduleNote.TryRead(record.Value, _end) is { EndsDelivery: true } end)
                _delivered.UnionWith(end.Removed);
        }

        _log.Add(batch);
    }

    private void CatchUp(ScheduleState state, ScheduleTrimming trimming, int maxRecords = int.MaxValue)
    {
        for (int i = _log.FindLastIndex(batch => HeaderOf(batch).NextOffset <= state.RecordsEnd) + 1; i < _log.Count; i++)
        {
            RecordReader records = ScheduleRecords.Open(_log[i], out RecordBatchHeader header);
            if (header.BaseOffset < (_transactionStart ?? _end)) state.ApplyStable(in header, records);
            else if (!header.IsTransactional) state.ApplyUnstable(in header, records);
            trimming.OnApplied();
            if (state.Pending.Count > maxRecords) state.KeepFirst(maxRecords);
        }
    }

    private void AssertExpected(ScheduleState state)
    {
        Dictionary<long, string?> pending = [];
        long stableEnd = _transactionStart ?? _end;
        foreach ((long offset, string? id, string? cancels, long cancelsOffset) in _produced.Where(one => one.Offset < stableEnd))
        {
            foreach (long replaced in pending.Keys.Where(origin => pending[origin] is { } known && known == (id ?? cancels)).ToList())
                pending.Remove(replaced);
            pending.Remove(cancelsOffset);
            if (cancels is null && cancelsOffset < 0 && !_delivered.Contains(offset)) pending[offset] = id;
        }

        Assert.Equal(pending.Keys.Order(), state.Pending.All.Select(static one => one.Origin).Order());
    }

    private static RecordBatchHeader HeaderOf(byte[] batch) =>
        RecordBatchHeader.TryRead(batch, out RecordBatchHeader header) ? header : default;
}
