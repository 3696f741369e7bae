using Sluice.Metadata.Health;
using Sluice.Server.Replicas.Tiering;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Remote;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>A second cluster with the same id uses the store of the first.</summary>
public sealed class SharedStoreTests : TwoTieredClusters
{
    [Fact]
    public void A_second_installation_deletes_only_its_own_topics_and_both_report_each_other()
    {
        Start(1, "a", "b");
        string[] first = [.. Store.Records.Keys];
        SteppedClient client = StartSecond(disk: null);
        client.CreateTopic("t", 1, 1, ("remote.storage.enable", "true"), ("local.retention.ms", "1"));
        for (int i = 0; i < 10; i++) client.CreateTopic($"longer-metadata-{i}");
        client.Produce("t", 0, Batches.Of("x"));
        RunBothUntil(() => StoredSegments == 3);

        client.DeleteTopic("t");

        RunBothUntil(() => StoredSegments < 3 && IsShared(Second) && IsShared(Nodes.Members[0]));
        Assert.Equal(first, Store.Records.Keys);
        Assert.False(Assert.Single(FindingsOf(Second)).IsProblem);
        Assert.Equal("ab", Read());
        Second.Kill();
        RunUntil(() => FindingsOf(Nodes.Members[0]).Count == 0 && Store.Objects.Count == first.Length + 2);
    }

    [Fact]
    public void The_topics_of_a_cluster_that_is_stopped_stay_and_are_reported()
    {
        Start(1, "a");
        Stop(Leader!);
        SteppedClient client = StartSecond(disk: null);
        for (int i = 0; i < 10; i++) client.CreateTopic($"longer-metadata-{i}");

        SecondNodes.Scheduler.RunFor(12_000, int.MaxValue);

        Assert.Equal(1, StoredSegments);
        NodeFinding finding = Assert.Single(FindingsOf(Second));
        Assert.Equal(StoreFindings.UnknownTopics, finding.Kind);
        Assert.Contains($"t-{TopicId}-0/", finding.Cause, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("deletion")]
    [InlineData("retention")]
    [InlineData("leaving")]
    public void A_cluster_on_a_copied_disk_changes_no_object_while_the_original_runs(string change)
    {
        Start(1, "a", "b");
        SteppedClient copy = StartSecond(Leader!.Disk.CrashImage(CrashPolicies.KeepAll));
        string[] before = [.. Store.Records.Keys];

        if (change == "deletion") copy.DeleteTopic("t");
        if (change == "retention") copy.AlterTopic("t", ("retention.bytes", "0"));
        if (change == "leaving") copy.AlterTopic("t", ("remote.storage.enable", "false"), ("remote.log.delete.on.disable", "true"));

        RunBothFor(4_000);
        Assert.Equal(before, Store.Records.Keys);
        Assert.Equal((StoreFindings.Shared, true), FindingsOf(Second).Select(static one => (one.Kind, one.IsProblem)).Single());
        Tier(Batches.Of("c"));
        Assert.Equal("abc", Read());

        // A restart of the original is no reason to go on, even if it takes a while.
        SteppedMember original = Leader;
        original.Kill();
        RunBothFor(4_000);
        original.Start();
        RunBothFor(8_000);
        Assert.Contains(before[0], Store.Records.Keys);

        // Neither is its end. Only an operator can give its objects to the copy.
        original.Kill();
        Second.Kill();
        Second.Start();
        RunBothFor(8_000);
        Assert.Contains(before[0], Store.Records.Keys);
        ClaimStore(Second);
        Assert.True(SecondNodes.RunUntil(() => !Store.Records.ContainsKey(before[0])));
    }

    [Fact]
    public void A_topic_that_was_deleted_while_the_store_was_down_leaves_it_after_the_deletion_has_left_the_metadata_log()
    {
        MoreSettings = [("metadata.log.max.record.bytes.between.snapshots", "1"), (StoreNeeds.HoldSetting, "5000")];
        Start(1, "a");
        Store.Faults = static (_, _) => StoreFault.Refused;
        Client.DeleteTopic("t");
        for (int i = 0; i < 3; i++) Client.CreateTopic($"later-{i}");
        RunFor(1_000);
        Nodes.Members[0].Kill();
        Store.Faults = static (_, _) => StoreFault.None;

        Nodes.Members[0].Start();

        RunUntil(() => Store.Objects.Count == 0);
    }

    [Fact]
    public void A_store_that_neither_replaces_nor_deletes_objects_still_gets_the_uploads_after_a_restart()
    {
        Start(1, "a");
        Store.Faults = (method, key) => method is nameof(MemoryStore.Write) or nameof(MemoryStore.Delete) && Store.Objects.ContainsKey(key)
            ? StoreFault.Refused
            : StoreFault.None;
        Stop(Leader!);

        StartAgain(Nodes.Members[0]);

        Tier(Batches.Of("b"));
        Assert.Equal(("ab", 2), (Read(), StoredSegments));
    }

    [Fact]
    public void A_broker_looks_for_other_clusters_once_in_two_intervals_and_only_while_it_has_a_tiered_topic()
    {
        Start(1, "a");
        int looks = 0;
        Store.Faults = (method, key) =>
        {
            if (method == nameof(MemoryStore.List) && key.EndsWith(PresenceMark.FolderName, StringComparison.Ordinal)) looks++;
            return StoreFault.None;
        };
        RunFor(2_000);
        Assert.InRange(looks, 9, 11);

        Client.DeleteTopic("t");
        RunUntil(() => Store.Objects.Count == 0);
        RunFor(1_000);
        looks = 0;
        RunFor(2_000);
        Assert.Equal(0, looks);
    }
}
