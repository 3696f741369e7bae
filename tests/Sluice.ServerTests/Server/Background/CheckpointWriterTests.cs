using Sluice.Server.Replicas.Background;
using Sluice.Storage.Ages;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Logs;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Server.Background;

/// <summary>Each test begins with a log of three committed records, whose folder was never flushed.</summary>
public sealed class CheckpointWriterTests : IDisposable
{
    private readonly LogFixture _fixture = new();
    private readonly CheckpointWriter _writer;

    public CheckpointWriterTests()
    {
        _writer = new CheckpointWriter([_fixture.Directory]);
        _fixture.Memory.SyncAll();
        _fixture.AppendOk(new Batch { Count = 3 });
        Log.UpdateHighWatermark(3);
    }

    private PartitionLog Log => _fixture.Log;

    [Theory]
    [InlineData("nothing", true, false)]
    [InlineData("Full", false, false)]
    [InlineData("Io", false, true)]
    [InlineData("used up", false, false)]
    [InlineData("offline", false, true)]
    public void Ages_are_written_where_there_is_room_and_only_a_broken_disk_goes_offline(string mishap, bool isWritten, bool isOffline)
    {
        MemoryDisk disk = _fixture.Memory;
        if (mishap == "offline") _fixture.Directory.TakeOffline(Assert.Throws<DiskException>(() => disk.Open("/x", DiskOpenMode.Read)));
        if (mishap == "used up") disk.CapacityBytes = disk.UsedBytes + 8_192;
        _fixture.Directory.Space.Review(default);
        if (Enum.TryParse(mishap, out DiskFailure failure))
            disk.Faults = new NthOperationFault(DiskOperationKind.Write, 1, new(failure), andAllLater: true);

        _writer.WriteAges([Log]);

        Assert.Equal((isWritten, isOffline), (disk.FileExists($"/data/{AgesFile.Name}"), _fixture.Directory.IsOffline));
        Assert.True(_writer.HasWrittenAges);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Stored_ages_are_wrong_after_a_truncation_and_after_an_old_copy(bool isCut, bool hasInherited)
    {
        (Log.State.Arrivals.IsCut, Log.State.Arrivals.HasInherited) = (isCut, hasInherited);

        Assert.Equal(isCut || hasInherited, CheckpointWriter.HasWrongAges(Log));
    }

    [Fact]
    public void A_log_start_is_durable_once_it_is_written_and_only_the_regular_writes_repeat_an_unchanged_file()
    {
        _writer.WriteLogStarts([Log]);
        Log.AdvanceLogStart(2);
        Log.State.CleanerOffset = 1;
        Assert.Equal((0, 0), (Log.NotedLogStart, Log.DurableLogStart));
        LogDirectory files = _fixture.Directory;

        foreach (bool isChanged in (bool[])[true, false])
        {
            Assert.Equal((isChanged, 2), (Writes(_writer.WriteLogStarts, files.LogStartOffsets), Log.DurableLogStart));
            Assert.Equal(isChanged, Writes(_writer.WriteCleanerOffsets, files.CleanerOffsets));
            Assert.True(Writes(_writer.WriteHighWatermarks, files.HighWatermarks));
            Assert.True(Writes(_writer.WriteRecoveryPoints, files.RecoveryPoints));
            Assert.True(Writes(_writer.WriteRecoveryPoints, files.LogStartOffsets));
        }
    }

    [Theory]
    [InlineData(1, 201, 0)]
    [InlineData(1_000, 200, 1)]
    public void Only_200_new_folders_at_a_time_are_flushed_one_by_one(int minFoldersToFlushAll, int flushed, int ownSyncs)
    {
        _fixture.Memory.MinFoldersToFlushAll = minFoldersToFlushAll;
        PartitionLog[] logs = [.. Enumerable.Range(0, 201).Select(index => PartitionLog.Open(
            _fixture.Directory, new("many", index), _fixture.Settings, new(LogFixture.TopicId, true, 0, 0, 0), LogFixture.Now))];
        foreach (PartitionLog log in logs)
        {
            log.Append([new Batch().Append()], 0, AppendOrigin.Client, LogFixture.Now);
            log.UpdateHighWatermark(1);
        }

        var syncs = new NthOperationFault(DiskOperationKind.SyncDirectory, 0, default, "many-0");
        _fixture.Memory.Faults = syncs;

        CheckpointWriter.FlushNewFolders(logs);

        Assert.Equal((flushed, ownSyncs), (logs.Count(static log => log.HighWatermarkToNote is not null), syncs.Seen));
        Assert.True(_fixture.Memory.CrashImage(CrashPolicies.LoseUnsynced).FileExists(logs[0].State.TopicIdPath));
        Array.ForEach(logs, static log => log.Dispose());
    }

    public void Dispose() => _fixture.Dispose();

    private bool Writes(Action<IReadOnlyCollection<PartitionLog>> write, OffsetCheckpointFile file)
    {
        _fixture.Disk.DeleteFile(file.Path);
        write([Log]);
        return file.Exists;
    }
}
