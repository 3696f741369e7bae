using System.Buffers.Binary;
using System.Collections.Frozen;
using Sluice.Base;
using Sluice.Storage.Remote;
using Xunit;

namespace Sluice.Tests.Storage.Remote;

/// <summary>Which objects stay for another cluster. The store has four segments of one record and 100 bytes, all 50 ms old.</summary>
public sealed class StoreHoldTests
{
    private const long NowMs = 50;
    private const long Fork = 10;

    private static readonly Uuid Run = new(ulong.MaxValue, 7);

    [Theory]
    [InlineData(-1, 4, 20, "")]
    [InlineData(20, 0, 0, "")] // a trim of records with old timestamps
    [InlineData(20, 2, 20, "01")]
    [InlineData(20, 2, 19, "")] // a lowered retention
    [InlineData(50, 2, 50, "")]
    public void Only_records_that_have_expired_by_the_retention_of_the_other_cluster_are_free(
        long retentionMs, long expiredOffset, long expiredByMs, string free) =>
        Assert.Equal(free, Free(new StoreHold([new(retentionMs, -1, Fork)], Run) { Expired = (expiredOffset, expiredByMs) }));

    [Theory]
    [InlineData(-1, 1, "")]
    [InlineData(100, 1, "12")]
    [InlineData(101, 1, "1")]
    [InlineData(100, 2, "2")] // the original has uploaded the second segment after its disks were copied
    public void Only_own_uploads_are_pushed_out_by_later_ones(long retentionBytes, int firstOwn, string free)
    {
        HashSet<SegmentName> own = [.. Enumerable.Range(firstOwn, 4 - firstOwn).Select(Name)];

        Assert.Equal(free, Free(new StoreHold([new(-1, retentionBytes, Fork)], Run) { OwnUploads = own }));
    }

    [Fact]
    public void A_copy_that_takes_writes_deletes_its_own_excess_and_nothing_of_the_original()
    {
        using var store = new MemoryStore();
        using var copy = new TieredLog(store);
        using var original = new TieredLog(store);
        copy.Tier.IsOwnRun = id => id == Run;
        original.Append("11|1").Lead(1).DeleteLocal();
        copy.Steps.Respect(new StoreHold([new(-1, RetentionBytes: 1, ForkOffset: 0)], Run));
        copy.Append("11|1|1|1").Lead(1).Log.AdvanceLogStart(3);
        int before = CountSegments();

        copy.Lead(1);

        original.Steps.List();
        Assert.Equal(("111", before - 1), (original.ReadAll(), CountSegments()));

        int CountSegments() => store.Objects.Keys.Count(static key => key.EndsWith(ObjectNames.Segment, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, Fork, "01")]
    [InlineData(true, Fork - 1, "01")]
    [InlineData(true, Fork, "")]
    public void A_log_start_frees_records_if_both_clusters_know_it(bool isHeld, long metadataOffset, string free) => Assert.Equal(
        free, Free(new StoreHold([new(-1, -1, Fork)], Run), new StartMark(2, new(0, metadataOffset), isHeld ? Run : default)));

    [Fact]
    public void A_segment_stays_if_any_cluster_needs_it() =>
        Assert.Equal("", Free(new StoreHold([new(-1, 0, Fork), TopicNeed.Everything], Run) { OwnUploads = FrozenSet.Create(Name(1)) }));

    [Theory]
    [InlineData(0, true, 0)]
    [InlineData(0, false, 1)]
    [InlineData(1, false, 0)]
    [InlineData(4, false, 0)]
    public void An_orphan_stays_unless_the_other_cluster_has_its_replacement(long logStart, bool isOtherCluster, int free)
    {
        SegmentName orphan = Name(0) with { Attempt = 1 };
        var listing = new RemoteListing([.. Entries(), new(orphan + ObjectNames.Segment, 1)], before: null);
        var chain = new RemoteChain(listing, new Lineage([new(0, 0)], logStart, 4), logVersion: 0);

        var hold = new StoreHold([isOtherCluster ? TopicNeed.Everything : new(-1, -1, Fork)], Run);

        Assert.Equal(free, hold.FindFreeOrphans(chain, NowMs).Count());
    }

    [Fact]
    public void A_held_log_start_counts_only_for_the_cluster_that_has_written_it()
    {
        using var store = new MemoryStore();
        using var copy = new TieredLog(store);
        using var sibling = new TieredLog(store);
        using var original = new TieredLog(store);
        copy.Tier.IsOwnRun = sibling.Tier.IsOwnRun = id => id == Run;
        original.Append("11|1").Lead(1).DeleteLocal();
        copy.Append("11|1|1|1").Log.AdvanceLogStart(3);
        copy.Steps.Respect(new StoreHold([TopicNeed.Everything], Run));

        copy.Lead(1);

        original.Steps.List();
        sibling.Append("11|1|1|1").Steps.List();
        Assert.Equal(("111", 3), (original.ReadAll(), sibling.Log.LogStartOffset));
    }

    [Fact]
    public void Marks_are_read_as_they_were_written_and_torn_ones_not_at_all()
    {
        var mark = new NeedsMark(1, 2, 3, 4, 5, 6, Run);
        byte[] whole = new NeedsContent(new Dictionary<Uuid, TopicNeed> { [Run] = new(8, -1) }, [new Uuid(1, 2)]).Write();

        NeedsContent content = NeedsContent.Read(whole)!;

        Assert.Equal((new TopicNeed(8, -1), new Uuid(1, 2)), (content.Topics[Run], Assert.Single(content.Disputed)));
        for (int length = 0; length < whole.Length; length++) Assert.Null(NeedsContent.Read(whole.AsSpan(0, length)));
        Assert.Equal(mark, NeedsMark.Parse($"{mark}"));
        Assert.Equal((mark, 9L), NeedsMark.ParseSince(mark.SinceName(9)));
    }

    [Theory]
    [InlineData(0, 0, true)]
    [InlineData(2, 32, true)]
    [InlineData(2, 64, true)]
    [InlineData(-2, 0, false)]
    [InlineData(2, 0, false)]
    [InlineData(1, 17, false)]
    public void A_mark_with_a_right_checksum_must_still_have_whole_ids_and_topics(int disputed, int bytes, bool isRead)
    {
        byte[] content = new byte[sizeof(int) + bytes + sizeof(uint)];
        BinaryPrimitives.WriteInt32LittleEndian(content, disputed);
        content.AsSpan(sizeof(int), bytes).Fill(1);
        if (bytes > 16) content[20] = 2;
        BinaryPrimitives.WriteUInt32LittleEndian(content.AsSpan(^4), Crc32C.Compute(content.AsSpan(..^4)));

        Assert.Equal(isRead ? content : null, NeedsContent.Read(content)?.Write());
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(9, 2)]
    [InlineData(32 << 20, 2)]
    [InlineData((32 << 20) + 1, 0)]
    [InlineData(-1, 0)]
    public void A_mark_is_read_as_far_as_it_was_listed_unless_that_size_is_impossible(long listedBytes, int read)
    {
        using var store = new MemoryStore();
        var marks = new PresenceMarks(store, "brokers/");
        marks.Write("mark", [1, 2]);

        Assert.Equal(((byte[])[1, 2])[..read], marks.ReadAll("mark", listedBytes).ToArray());
    }

    /// <summary>The other mark has the offset 5, the leader epoch 5 and the run 1.</summary>
    [Theory]
    [InlineData(5, 5, 0, true)]
    [InlineData(5, 5, 1, true)]
    [InlineData(6, 6, 2, false)]
    [InlineData(4, 6, 0, false)]
    [InlineData(6, 4, 0, false)]
    public void A_log_start_replaces_another_if_it_goes_as_far_for_the_same_clusters(long offset, int epoch, ulong run, bool replaces) =>
        Assert.Equal(replaces, new StartMark(offset, new(epoch, 0), new(0, run)).Includes(new StartMark(5, new(5, 0), new(0, 1))));

    [Fact]
    public void A_retention_of_nothing_frees_all_and_expiry_goes_on_behind_a_trim()
    {
        Assert.Equal("012", Free(new StoreHold([new(0, -1, Fork)], Run) { Expired = (3, 0) }, new StartMark(1, new(0, 0))));
        Assert.Equal("3", Free(new StoreHold([new(-1, 0, Fork)], Run) { OwnUploads = FrozenSet.Create(Name(3)) }));
    }

    [Fact]
    public void Objects_that_a_hold_keeps_are_reported_and_get_one_mark_and_go_with_it_when_the_hold_ends()
    {
        using var store = new MemoryStore();
        using var log = new TieredLog(store);
        log.Tier.IsOwnRun = id => id == Run;
        log.Steps.Respect(new StoreHold([TopicNeed.Everything], Run));
        log.Append("1|1|1").Lead(1);
        Assert.Equal((false, "seg seg"), (log.Steps.HoldsBack, Kinds()));

        log.Log.AdvanceLogStart(1);
        Assert.Equal((true, "seg seg held"), (log.Lead(1).Lead(1).Steps.HoldsBack, Kinds()));
        log.Steps.List();
        Assert.Equal((false, false, false), (log.Steps.HoldsBack, log.Steps.CanDeleteLocal, log.Steps.HasMoreToCompare));

        log.Steps.Respect(StoreHold.None);
        Assert.Equal((false, "seg start"), (log.Lead(1).Steps.HoldsBack, Kinds()));

        string Kinds() => string.Join(' ', store.Objects.Keys.Select(static key => Path.GetExtension(key) switch
        {
            ObjectNames.Segment => "seg",
            ObjectNames.Held => "held",
            ObjectNames.Start => "start",
            _ => null,
        }).OfType<string>().OrderBy(static kind => kind != "seg"));
    }

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 0)]
    public void Only_an_expiry_by_age_tells_what_the_other_cluster_has_given_up_too(bool isByAge, long expiredOffset)
    {
        using var store = new MemoryStore();
        using var log = new TieredLog(store);
        log.Append("1|1|1", stepMs: 1_000).Lead(1).DeleteLocalBefore(1);
        log.Log.Settings = log.Log.Settings with { RetentionMs = isByAge ? 500 : -1, RetentionBytes = isByAge ? -1 : 1 };

        for (int round = 0; round < 2; round++) log.Log.DeleteOldSegments(TieredLog.NowMs + 2_000);
        log.Steps.Respect(new StoreHold([new(500, -1, Fork)], Run));

        Assert.Equal((2, expiredOffset), (log.Log.LogStartOffset, log.Steps.Hold.Expired.Offset));
    }

    /// <summary>The other cluster keeps records for 20 ms, and this one has expired the first two.</summary>
    [Theory]
    [InlineData(40, 0, 0)]
    [InlineData(40, 1, 2)]
    [InlineData(0, 3, 3)]
    public void A_young_segment_ends_what_has_expired_unless_a_trim_has_skipped_it(long firstTimestampMs, long trimmedTo, long freeEnd)
    {
        var hold = new StoreHold([new(20, -1, Fork)], Run) { Expired = (2, 20) };
        var listing = new RemoteListing([.. Entries(firstTimestampMs), new($"{new StartMark(trimmedTo, new(0, 0))}", 1)], before: null);

        Assert.Equal(freeEnd, hold.FindFreeEnd(listing, NowMs));
    }

    [Fact]
    public void An_orphan_that_ends_at_a_log_start_of_all_clusters_is_free()
    {
        SegmentName orphan = Name(0) with { Attempt = 1 };
        var listing = new RemoteListing([new(orphan + ObjectNames.Segment, 1), new($"{new StartMark(1, new(0, 0))}", 1)], before: null);
        var chain = new RemoteChain(listing, new Lineage([new(0, 0)], 1, 4), logVersion: 0);

        Assert.Equal([orphan], new StoreHold([TopicNeed.Everything], Run).FindFreeOrphans(chain, NowMs));
    }

    [Theory]
    [InlineData(0, 3, 2)]
    [InlineData(-1, 0, 0)]
    public void Own_uploads_are_remembered_under_a_limit_of_bytes_until_they_are_deleted_or_the_hold_ends(
        long retentionBytes, int uploads, int left)
    {
        using var store = new MemoryStore();
        using var log = new TieredLog(store);
        var hold = new StoreHold([new(-1, retentionBytes, Fork)], Run);
        Remembered(hold);

        log.Append("1|1|1|1").Lead(1);
        Assert.Equal(uploads, Remembered(hold));

        log.Log.AdvanceLogStart(1);
        log.Lead(1);
        Assert.Equal((left, 0, 0), (Remembered(hold), Remembered(StoreHold.None), Remembered(hold)));

        int Remembered(StoreHold respected)
        {
            log.Steps.Respect(respected);
            return log.Steps.Hold.OwnUploads.Count;
        }
    }

    [Fact]
    public void A_log_start_is_marked_once_for_each_leader_and_again_if_it_is_lost_but_not_during_a_hold()
    {
        using var store = new MemoryStore();
        using var log = new TieredLog(store);
        List<string> marks = [];
        store.Faults = (method, key) =>
        {
            if (method == nameof(store.Write) && key.EndsWith(ObjectNames.Start, StringComparison.Ordinal)) marks.Add(key);
            return StoreFault.None;
        };
        log.Append("1|1").Lead(1).Append("|1").Log.AdvanceLogStart(1);

        log.LeadOneRound(1);
        store.Delete(Assert.Single(marks));
        log.Append("|1").Lead(1).Append("|2").Lead(2);
        log.Steps.Respect(new StoreHold([TopicNeed.Everything], Run));
        log.Append("|3").Log.AdvanceLogStart(2);
        log.Lead(3);

        Assert.Equal(
            [(1, 1), (1, 1), (1, 2)],
            marks.Select(static key => StartMark.Parse(Path.GetFileName(key))!.Value)
                .Select(static one => (one.Offset, one.Author.LeaderEpoch)));
    }

    [Fact]
    public void Only_the_names_of_presence_marks_are_taken_from_a_listing()
    {
        var mark = new PresenceMark(1, 2, Run);

        Assert.Equal([new(mark, 9)], PresenceMarks.Parse([new("other", 5), new($"{mark}", 9)]).ToArray());
    }

    [Fact]
    public void A_mark_that_is_listed_as_empty_costs_no_request()
    {
        using var store = new MemoryStore { Faults = static (_, _) => StoreFault.Unconfirmed };

        Assert.True(new PresenceMarks(store, "brokers/").ReadAll("mark", listedBytes: 0).IsEmpty);
    }

    /// <summary>Only the first segment is from before the fork.</summary>
    private static SegmentName Name(int offset) => new()
    {
        BaseOffset = offset, EndOffset = offset + 1, Author = new(0, Fork - 1 + offset), LastEpoch = 0, LargestTimestampMs = 0,
        RecordBytes = 100, TotalBytes = 101, Attempt = 0,
    };

    private static IEnumerable<RemoteEntry> Entries(long firstTimestampMs = 0) => Enumerable.Range(0, 4)
        .Select(offset => Name(offset) with { LargestTimestampMs = offset == 0 ? firstTimestampMs : 0 })
        .SelectMany(static name => (RemoteEntry[])[new(name + ObjectNames.Segment, name.TotalBytes), new(name + ObjectNames.Done, 2)]);

    private static string Free(StoreHold hold, params StartMark[] marks)
    {
        var listing = new RemoteListing([.. Entries(), .. marks.Select(static mark => new RemoteEntry($"{mark}", 1))], before: null);
        return string.Concat(hold.FindFree(listing, NowMs).Select(static name => name.BaseOffset));
    }
}
