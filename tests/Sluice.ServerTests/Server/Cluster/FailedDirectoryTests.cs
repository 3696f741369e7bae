using Sluice.Metadata.Controller;
using Sluice.Metadata.Images;
using Sluice.Server.Replicas.Partitions;
using Sluice.Stepped;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>A broker with two log directories loses one of them.</summary>
public sealed class FailedDirectoryTests
{
    private const string Topic = "t";

    private readonly SteppedCluster _cluster = ClusterFixture.Run(3, settings: [("log.dirs", "/data,/more")]);

    [Fact]
    public void A_follower_in_a_failed_directory_does_not_return_to_the_in_sync_replicas()
    {
        _cluster.Members[0].Connect().CreateTopic(Topic, partitions: 12, replicas: 3);
        Assert.True(_cluster.RunUntil(() => Enumerable.Range(0, 12).All(i => State(i)?.Isr.Length == 3)));
        int broken = Enumerable.Range(0, 12).First(i => State(i)!.Leader != 2 && Find(i)!.Directory!.Path == "/more");

        Find(broken)!.Directory!.TakeOffline("the disk is broken", new DiskException("read", "/more", "", DiskFailure.Io));

        Assert.True(_cluster.RunUntil(() => State(broken)!.Isr.Length == 2));
        Assert.False(_cluster.RunUntil(() => State(broken)!.Isr.Length == 3, maxMs: 20_000));
    }

    [Fact]
    public void A_new_replica_is_created_in_another_directory_if_a_disk_turns_out_to_be_broken()
    {
        _cluster.Members[1].Disk.Faults = new BrokenDirectory("/more");

        _cluster.Members[0].Connect().CreateTopic(Topic, partitions: 12, replicas: 3);

        Assert.True(_cluster.RunUntil(() => Enumerable.Range(0, 12).All(i => Find(i) is { Directory.Path: "/data" })));
        Assert.True(_cluster.RunUntil(() => Enumerable.Range(0, 12).All(i => State(i)?.Isr.Length == 3)));
    }

    [Fact]
    public void A_broker_that_returns_with_a_failed_disk_creates_the_replicas_that_it_got_meanwhile_on_the_others()
    {
        _cluster.Members[1].Kill();
        Assert.True(_cluster.RunUntil(() => _cluster.Members[0].Broker!.View.Image.Cluster.Broker(2)!.Fenced));
        _cluster.Members[0].Connect().CreateTopic(Topic, partitions: 4, replicas: 3);
        _cluster.Members[1].Disk.Faults = new BrokenDirectory("/more");

        _cluster.Members[1].Start();

        Assert.True(_cluster.RunUntil(() => Enumerable.Range(0, 4).All(i => State(i)?.Isr.Length == 3)));
    }

    [Fact]
    public void No_empty_log_replaces_the_last_complete_replica_that_was_moved_to_a_disk_that_has_failed()
    {
        _cluster.Members[0].Connect().CreateTopic(Topic, partitions: 1, replicas: 2);
        Assert.True(_cluster.RunUntil(() => State(0) is { } state && state.DirectoryOf(state.Leader) != ReplicaDirectories.Unassigned));
        SteppedMember leader = _cluster.Members[State(0)!.Leader - 1];
        SteppedMember follower = _cluster.Members[State(0)!.Replicas.Single(id => id != leader.Id) - 1];
        follower.Kill();
        Assert.True(_cluster.RunUntil(() => leader.Broker!.View.Image.Topics.Find(Topic)!.Partitions[0].Isr.Length == 1));
        Assert.Equal(0, leader.Connect().Produce(Topic, 0, Batches.Of("kept")).ErrorCode);
        _cluster.RunUntil(static () => false, maxMs: 31_000); // Until then, the journal could make the folder again.
        leader.Kill();
        MoveToBrokenDisk(leader);

        leader.Start();
        follower.Start();
        ClusterFixture.WaitForBrokers(_cluster);
        Assert.Null(leader.Broker!.View.Topics.Find(Topic)![0]!.Log);

        leader.Kill();
        leader.Disk.Faults = null;
        leader.Start();
        ClusterFixture.WaitForBrokers(_cluster);
        Assert.True(_cluster.RunUntil(() => State(0)!.Isr.Length == 2));
        Assert.Equal([(0, "kept")], leader.Connect().ReadAll(Topic));
    }

    [Fact]
    public void An_eligible_replica_that_was_moved_to_a_disk_that_has_failed_is_copied_again_from_a_complete_one()
    {
        _cluster.Members[0].Connect().CreateTopic(Topic, partitions: 1, replicas: 3, ("min.insync.replicas", "3"));
        Assert.True(_cluster.RunUntil(() => State(0) is { } state && state.DirectoryOf(2) != ReplicaDirectories.Unassigned));
        SteppedMember member = _cluster.Members[1];
        member.BeginStop();
        Assert.True(_cluster.RunUntil(() => member.HasStopped && State(0)!.EligibleLeaderReplicas.Contains(2)));
        member.Kill();
        MoveToBrokenDisk(member);

        member.Start();

        Assert.True(_cluster.RunUntil(() => State(0)!.Isr.Length == 3));
    }

    [Fact]
    public void Of_two_folders_that_the_controller_does_not_know_the_one_of_the_later_leader_is_kept()
    {
        SteppedCluster cluster = ClusterFixture.Run(3, settings: [("log.dirs", "/data,/more,/last")]);
        cluster.Members[0].Connect().CreateTopic(Topic, partitions: 1, replicas: 2);
        PartitionImage? Seen(SteppedMember member) => member.Broker!.View.Image.Topics.Find(Topic)?.Partitions[0];
        Assert.True(cluster.RunUntil(() => cluster.Members.All(member => Seen(member) is not null)));
        SteppedMember first = cluster.Members[Seen(cluster.Members[0])!.Leader - 1];
        SteppedMember second = cluster.Members[Seen(first)!.Replicas[1] - 1];
        Assert.True(cluster.RunUntil(() => Seen(first)!.DirectoryOf(first.Id) != ReplicaDirectories.Unassigned));
        second.Process!.IsPaused = true;
        for (int i = 0; i < 5; i++) Assert.Equal(0, first.Connect().Produce(Topic, 0, Batches.Of("uncommitted"), acks: 1).ErrorCode);
        first.Kill();
        first.Disk.Rename($"/data/{Topic}-0", "/old");
        second.Process.IsPaused = false;
        Assert.True(cluster.RunUntil(() => Seen(second)!.Leader == second.Id));
        first.Start();
        Assert.True(cluster.RunUntil(() => Seen(second)!.Isr.Length == 2));
        Assert.Equal(0, second.Connect().Produce(Topic, 0, Batches.Of("kept")).ErrorCode);
        first.Kill();
        first.Disk.Rename("/old", $"/more/{Topic}-0");
        first.Disk.Rename($"/data/{Topic}-0", $"/last/{Topic}-0");

        first.Start();

        ClusterFixture.WaitForBrokers(cluster);
        Assert.Equal("/last", first.Broker!.View.Topics.Find(Topic)![0]!.Directory!.Path);
    }

    /// <summary>Leaves the disks of a stopped broker as a move does that neither the controller nor a checkpoint knows of.</summary>
    private static void MoveToBrokenDisk(SteppedMember member)
    {
        member.Disk.Rename($"/data/{Topic}-0", $"/more/{Topic}-0");
        member.Disk.DeleteFile($"/data/{OffsetCheckpointFile.RecoveryPointName}");
        member.Disk.DeleteFile("/data/replication-offset-checkpoint");
        member.Disk.Faults = new BrokenDirectory("/more");
    }

    private PartitionImage? State(int partition) => _cluster.Members[0].Broker!.View.Image.Topics.Find(Topic)?.Partitions[partition];

    private Partition? Find(int partition) => _cluster.Members[1].Broker!.View.Topics.Find(Topic)?[partition];

    private sealed class BrokenDirectory(string path) : IDiskFaults
    {
        public DiskFault Before(in DiskOperation operation) =>
            operation.Path.StartsWith(path, StringComparison.Ordinal) ? new DiskFault(DiskFailure.Io) : default;
    }
}
