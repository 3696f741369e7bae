using Sluice.Base;
using Sluice.Replication.Raft;
using Sluice.Server.Quorum;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Indexes;
using Sluice.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Server.Quorum;

public sealed class VoterPromisesFileTests
{
    private const string Dir = "/d";

    /// <summary>If the quorum has shrunk to this voter, older snapshots still name the others, and it would wait for them.</summary>
    [Fact]
    public void The_only_voter_still_knows_that_it_is_alone_after_a_power_cut_tears_all_its_unflushed_writes()
    {
        var disk = new MemoryDisk();
        LogDirectoryIdentity.Format(disk, Dir, new MetaProperties(1, "cluster", 1, MetadataFixture.DirectoryId), 0);
        disk.SyncAll();
        using LogDirectory before = Open(disk);
        var file = new VoterPromisesFile(before);
        for (int end = 1; end <= 4; end++) file.Write(new VoterPromises(VoterMemory.Alone, QuorumState.Initial, new(end, 0)));

        using LogDirectory after = Open(disk.CrashImage(new TearEachWrite()));

        Assert.Equal(VoterMemory.Alone, new VoterPromisesFile(after).Read(out _)?.Memory);
    }

    private static LogDirectory Open(MemoryDisk disk)
    {
        var services = new LogDirectoryServices(disk, new FileLeases(disk, 100), new IndexBudget(1 << 20), new Prng(1));
        return LogDirectory.Open(Dir, services, new ExpectedIdentity(1, "cluster"), 0);
    }

    private sealed class TearEachWrite : ICrashPolicy
    {
        public KeptPart Keep(in UnsyncedWrite write) => KeptPart.First(20);

        public bool Keep(in UnsyncedEntry entry) => true;
    }
}
