using Sluice.Base;
using Sluice.Storage.Corruption;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Journal;
using Sluice.Storage.Logs;
using Sluice.Storage.Recovery;
using Sluice.Storage.Segments;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Journal;

/// <summary>Each test begins with a log whose record a is flushed in its segment, and b and c only in the journal.</summary>
public abstract class JournaledLog : IDisposable
{
    private protected const long Now = LogFixture.Now;
    private protected static readonly int BatchBytes = new Batch().Bytes().Length;
    private protected static readonly int HeaderBytes = JournalEntry.HeaderSize + $"{LogFixture.Name}".Length;

    private protected JournaledLog()
    {
        Disk.SyncAll();
        Journal = Fixture.Directory.StartJournal();
        FlushAlone(Fixture, 'a');
        Share("b");
        Share("c");
    }

    private protected LogFixture Fixture { get; } = new(LogFixture.Flushing);

    private protected FlushJournal Journal { get; }

    private protected MemoryDisk Disk => Fixture.Memory;

    private protected PartitionLog Log => Fixture.Log;

    private protected string JournalPath => Journals(Disk).Single();

    private protected string SegmentPath => SegmentFiles.Path(Fixture.Path, 0, SegmentFiles.Log);

    public void Dispose()
    {
        Fixture.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static List<MemoryDisk> CutPowerAtEachStep(MemoryDisk disk, Action work)
    {
        List<MemoryDisk> images = [];
        ICrashPolicy[] policies = [CrashPolicies.LoseUnsynced, CrashPolicies.LoseContents, CrashPolicies.Random(new Prng(1, "cuts"))];
        disk.Faults = new Watcher(_ => images.AddRange(policies.Select(disk.CrashImage)));
        work();
        disk.Faults = null;
        return [.. images, .. policies.Select(disk.CrashImage)];
    }

    private protected static string[] Journals(MemoryDisk disk) =>
        [.. JournalName.List(disk, "/data").Where(static file => file.Name.HasEntries).Select(static file => file.Path)];

    private protected static string Start(MemoryDisk disk) => Start(disk, out _);

    private protected static string Start(MemoryDisk disk, out JournalReplay replay)
    {
        using LogFixture started = Open(disk, out replay);
        Assert.Empty(JournalName.List(disk, started.Root));
        return Read(started);
    }

    /// <summary>Replays the journal, and recovers the log as the only replica.</summary>
    private protected static LogFixture Open(MemoryDisk disk, out JournalReplay replay, long highWatermark = 0)
    {
        var started = new LogFixture(LogFixture.Flushing, disk);
        InventoryId.Establish(started.Directory);
        replay = new JournalReplay(started.Directory);
        replay.Run();
        long recoveryPoint = replay.RecoveryPoints.GetValueOrDefault(LogFixture.Name);
        started.Open(clean: false, recoveryPoint, highWatermark: highWatermark, isOnlyReplica: true);
        return started;
    }

    /// <summary>A batch ends with its value and the number of its headers.</summary>
    private protected static string Read(LogFixture log) =>
        string.Concat(log.ReadAll().Chunk(BatchBytes).Select(static batch => (char)batch[^2]));

    private protected static void Append(LogFixture log, char value) => log.AppendOk(new Batch { Fill = (byte)value });

    private protected static void FlushAlone(LogFixture log, char value)
    {
        Append(log, value);
        Flush(log.Log);
    }

    private protected static void Flush(PartitionLog log)
    {
        FlushWork work = log.BeginFlush(log.LogEndOffset)!;
        work.Run();
        log.CompleteFlush(work);
    }

    private protected static List<DiskOperation> Watch(MemoryDisk disk, Action work)
    {
        List<DiskOperation> operations = [];
        IDiskFaults? before = disk.Faults;
        disk.Faults = new Watcher(operations.Add);
        work();
        disk.Faults = before;
        return operations;
    }

    private protected List<DiskOperation> Watch(Action work) => Watch(Disk, work);

    /// <summary>Replaces the log by one whose folder was never flushed.</summary>
    private protected void BeginNewFolder()
    {
        Log.RenameForDeletion(delayMs: 0);
        Log.Dispose();
        Fixture.Open();
    }

    private protected MemoryDisk CutPower() => Disk.CrashImage(CrashPolicies.LoseUnsynced);

    private protected LogTail Admit(char value)
    {
        Append(Fixture, value);
        return Admit();
    }

    private protected LogTail Admit()
    {
        LogTail tail = LogTail.Of(Log.State)!.Value;
        Assert.True(Journal.TryAdmit(tail));
        return tail;
    }

    /// <summary>Appends a batch for each letter, and flushes them with one entry.</summary>
    private protected void Share(string values)
    {
        foreach (char value in values) Append(Fixture, value);
        LogTail tail = Admit();
        Journal.Commit([tail]);
        tail.Complete(Log.State);
    }
}
