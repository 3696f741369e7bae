using Sluice.Storage.DeletedTopics;
using Sluice.Storage.Logs;
using Sluice.Storage.Segments;
using Sluice.Tests.Storage.Corruption;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.DeletedTopics;

/// <summary>When the log of a deleted topic counts as intact, and when it is restored.</summary>
public sealed class KeptLogTests : IDisposable
{
    private readonly LogFixture _fixture = new();

    [Theory]
    [InlineData(0, 0, "", true)]
    [InlineData(3, 3, "", true)]
    [InlineData(3, 2, "", true)]
    [InlineData(3, 4, "", false)]
    [InlineData(0, 0, "new", false)]
    [InlineData(1, 0, "new", true)]
    [InlineData(3, 3, "lost", false)]
    [InlineData(3, 3, "power cut", false)]
    [InlineData(3, 3, "old copy", false)]
    [InlineData(3, 3, "damaged", false)]
    public void One_doubt_is_enough_for_a_log_not_to_be_intact(long end, long expectedEnd, string doubt, bool isIntact)
    {
        var history = new LogHistory
        {
            ExpectedEnd = expectedEnd,
            HasLostRecords = doubt == "lost",
            IsNew = doubt == "new",
            MayLackWrites = doubt == "power cut",
            IsOldCopy = doubt == "old copy",
        };

        Assert.Equal(isIntact, history.IsIntact(end, doubt == "damaged"));
    }

    [Theory]
    [InlineData("", 7)]
    [InlineData("1!2", -1)]
    [InlineData("1?2", -1)]
    [InlineData("1!2 5!6", -1)]
    public void A_log_with_any_damaged_range_is_not_sealed_as_intact(string ranges, int intactInEpoch)
    {
        using var replica = new TestReplica();
        replica.AddRanges(ranges);

        Assert.Equal(intactInEpoch, KeptLog.CreateSeal(replica.Log, default, 7).IntactInEpoch);
    }

    [Theory]
    [InlineData(2, 7)]
    [InlineData(3, -1)]
    public void A_seal_describes_the_log_and_its_open_transactions(long expectedEnd, int intactInEpoch)
    {
        _fixture.AppendOk(new Batch { ProducerId = 5, Epoch = 3, Sequence = 0, IsTransactional = true });
        _fixture.Log.Append([new Batch { ProducerId = 6, Epoch = 0, Sequence = 0 }.Append()], 4, AppendOrigin.Client, LogFixture.Now);

        LogHistory history = default(LogHistory) with { ExpectedEnd = expectedEnd };
        KeptLogFile seal = KeptLog.CreateSeal(_fixture.Log, history, 7) with { LogStartOffset = 1 };
        seal.Write(_fixture.Disk, _fixture.Path);

        Assert.Equal((true, intactInEpoch, 4, 2), (seal.IsSealed, seal.IntactInEpoch, seal.LastEpoch, seal.RecoveryPoint));
        Assert.Equal([(5, 3, 0)], seal.OpenTransactions);
        KeptLogFile read = KeptLogFile.Read(_fixture.Disk, _fixture.Path)!;
        Assert.Equal(seal.OpenTransactions, read.OpenTransactions);
        Assert.Equal(seal, read with { OpenTransactions = seal.OpenTransactions });
        _fixture.Memory.FlipBit($"{_fixture.Path}/{KeptLogFile.Name}", 0, 0);
        Assert.Null(KeptLogFile.Read(_fixture.Disk, _fixture.Path));
    }

    [Theory]
    [InlineData(0, 0, true)]
    [InlineData(1, 0, false)]
    [InlineData(-1, 0, false)]
    [InlineData(0, 1, false)]
    public void A_log_is_restored_only_with_the_end_and_the_bytes_of_its_seal(int moreOffsets, int moreBytes, bool opens)
    {
        KeptLog kept = Keep(2);
        KeptLogFile seal = kept.File with { EndOffset = 2 + moreOffsets, Bytes = kept.File.Bytes + moreBytes };

        using PartitionLog? log = Open(kept with { File = seal });

        Assert.Equal(opens, log is not null);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_log_that_has_become_shorter_is_not_restored(bool isOnlyReplica)
    {
        KeptLog kept = Keep(2);
        string segment = SegmentFiles.Path(kept.Path, 0, SegmentFiles.Log);
        _fixture.WriteFile(segment, _fixture.ReadFile(segment)[..new Batch().Bytes().Length]);

        Assert.Null(Open(kept, isOnlyReplica));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_restored_log_has_no_seal(int records)
    {
        KeptLog kept = Keep(records);
        using PartitionLog log = Open(kept)!;

        kept.MoveBack(log);

        Assert.False(KeptLogFile.Read(_fixture.Disk, "/data/u-0")!.IsSealed);
        Assert.Equal(new(LogFixture.TopicId, true, records, 0, 0) { IsTopicIdStored = records > 0, HasOtherReplicas = true }, log.Opening);
    }

    [Fact]
    public void A_discarded_log_is_not_taken_for_a_kept_one()
    {
        KeptLog kept = Keep(0);

        PendingDeletion deletion = kept.Discard();

        Assert.Equal(new(deletion.Path, IsDirectory: true, DelayMs: 0), deletion);
        Assert.Equal(kept.TopicId, KeptLog.ParseId(kept.Path));
        Assert.NotEqual(kept.TopicId, KeptLog.ParseId(deletion.Path));
        Assert.Null(KeptLog.ParseId("t-0.7-delete"));
        Assert.Null(Open(kept));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 5)]
    public void The_file_adds_what_the_checkpoints_have_forgotten(bool hasCheckpoint, long recoveryPoint)
    {
        var file = new KeptLogFile { RecoveryPoint = 5, LogStartOffset = 2, HighWatermark = 3, CleanerOffset = 4 };

        Assert.Equal(new(default, hasCheckpoint, recoveryPoint, 2, 9, 4), file.Complete(new(default, true, 1, 1, 9, 1), hasCheckpoint));
    }

    [Theory]
    [InlineData("", 5, 5, true)]
    [InlineData("", 5, 4, false)]
    [InlineData("", 0, 0, true)]
    [InlineData("new", 0, 0, false)]
    [InlineData("new", 0, 1, true)]
    [InlineData("corrupt", 5, 5, false)]
    [InlineData("has lost records", 5, 5, false)]
    [InlineData("may lack writes", 5, 5, false)]
    [InlineData("old copy", 5, 5, false)]
    public void A_log_is_intact_only_if_nothing_casts_doubt_on_it(string doubt, long expectedEnd, long end, bool isIntact)
    {
        var history = new LogHistory
        {
            ExpectedEnd = expectedEnd, IsNew = doubt == "new", HasLostRecords = doubt == "has lost records",
            MayLackWrites = doubt == "may lack writes", IsOldCopy = doubt == "old copy",
        };

        Assert.Equal(isIntact, history.IsIntact(end, isDamaged: doubt == "corrupt"));
    }

    public void Dispose() => _fixture.Dispose();

    private PartitionLog? Open(KeptLog kept, bool isOnlyReplica = false) =>
        kept.Open(new("u", 0), _fixture.Settings, isOnlyReplica, LogFixture.Now);

    private KeptLog Keep(int records)
    {
        for (int i = 0; i < records; i++) _fixture.AppendOk(new Batch());
        var kept = new KeptLog(_fixture.Directory, LogFixture.Name, LogFixture.TopicId, KeptLog.CreateSeal(_fixture.Log, default, 7));
        _fixture.Log.RenameTo(kept.Path);
        _fixture.Log.Close(clean: true);
        kept.File.Write(_fixture.Disk, kept.Path);
        return kept;
    }
}
