using Sluice.Metadata.Health;
using Sluice.Server.Replicas.Tiering;
using Sluice.Storage.Disks.Memory;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>A cluster that may run on copied disks removes no object that the original would still need.</summary>
public sealed class CopiedClusterTests : TwoTieredClusters
{
    /// <summary>Longer than the wait for a sign of life.</summary>
    private const int SettleMs = 5_000;

    private const int HoldMs = 20_000;

    private SteppedMember First => Nodes.Members[0];

    [Theory]
    [InlineData("deletion")]
    [InlineData("trim")]
    [InlineData("bytes")]
    [InlineData("time")]
    [InlineData("file")]
    [InlineData("leaving")]
    [InlineData("deletion after an upgrade")]
    public void The_original_has_all_its_records_after_its_copy_has_deleted_them(string change)
    {
        Start(1, "a", "b");
        Stop(First);
        if (change == "file") MoreSettings = [("log.retention.ms", "100")];
        if (change == "deletion after an upgrade") Store.Objects.Keys.Except(Store.Records.Keys).ToList().ForEach(Store.Delete);
        SteppedClient copy = StartSecond(First.Disk.CrashImage(CrashPolicies.KeepAll));
        RunBothFor(200);

        if (change.StartsWith("deletion", StringComparison.Ordinal)) copy.DeleteTopic("t");
        if (change == "trim") copy.DeleteRecords("t", 0, 2);
        if (change == "bytes") copy.AlterTopic("t", ("retention.bytes", "0"));
        if (change == "time") copy.AlterTopic("t", ("retention.ms", "100"));
        if (change == "leaving") copy.AlterTopic("t", ("remote.storage.enable", "false"), ("remote.log.delete.on.disable", "true"));
        RunBothFor(SettleMs);

        Assert.Equal((StoreFindings.DeletionsHeld, false), FindingsOf(Second).Select(static one => (one.Kind, one.IsProblem)).Single());
        Second.Kill();
        StartAgain(First);
        RunFor(SettleMs);
        Assert.Equal("ab", Read());
        Tier(Batches.Of("c"));
        Assert.Equal("abc", Read());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Writes_to_a_copy_neither_replace_nor_push_out_records_of_the_original(bool hasOriginalGoneOn)
    {
        Start(1, "a");
        Alter(("retention.bytes", $"{4 * Batches.Of("a").Length}"));
        RunFor(6_000);
        MemoryDisk disk = First.Disk.CrashImage(CrashPolicies.KeepAll);
        if (hasOriginalGoneOn) Tier(Batches.Of("b"));
        Stop(First);
        SteppedClient copy = StartSecond(disk);
        RunBothFor(SettleMs);
        for (int i = 0; i < 8; i++)
        {
            Assert.Equal(0, copy.Produce("t", 0, Batches.Of("x")).ErrorCode);
            RunBothFor(1_000);
        }
        Second.Kill();

        StartAgain(First);
        Assert.Equal(0, Client.Produce("t", 0, Batches.Of("c")).ErrorCode);
        RunFor(SettleMs);

        Assert.Equal(hasOriginalGoneOn ? "abc" : "ac", Read());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_copy_never_deletes_once_the_original_has_run_beside_it_or_before_it(bool hasRestarted)
    {
        MoreSettings = [(StoreNeeds.HoldSetting, "6000")];
        Start(1, "a", "b");
        MemoryDisk disk = First.Disk.CrashImage(CrashPolicies.KeepAll);
        if (hasRestarted) Restart(First);
        if (hasRestarted) First.Kill();
        SteppedClient copy = StartSecond(disk);
        RunBothFor(SettleMs);
        if (!hasRestarted) First.Kill();

        copy.DeleteTopic("t");
        Second.Kill();
        Second.Start();
        RunBothFor(3 * SettleMs);

        Assert.Equal(2, StoredSegments);
        Assert.True(IsShared(Second));
    }

    [Fact]
    [TakesEffect(StoreNeeds.OwnerSetting)]
    public void The_original_deletes_again_when_it_is_named_as_the_owner_which_a_later_copy_does_not_inherit()
    {
        Start(1, "a", "b");
        Stop(First);
        StartSecond(First.Disk.CrashImage(CrashPolicies.KeepAll));
        RunBothFor(500);
        Second.Kill();
        StartAgain(First);
        Client.DeleteRecords("t", 0, 1);
        RunFor(SettleMs);
        Assert.Equal((2, true), (StoredSegments, IsShared(First)));

        ClaimStore(First);

        RunUntil(() => StoredSegments == 1 && FindingsOf(First).Count == 0);
        Restart(First);
        Client.DeleteTopic("t");
        RunFor(SettleMs);
        Assert.Equal(1, StoredSegments);
    }

    [Theory]
    [InlineData("deletion", 0)]
    [InlineData("trim", 1)]
    public void Held_objects_go_in_the_end_although_the_node_restarts_more_often_than_a_hold_lasts(string change, int left)
    {
        MoreSettings = [(StoreNeeds.HoldSetting, $"{HoldMs}"), ("metadata.log.max.record.bytes.between.snapshots", "1")];
        Start(1, "a", "b");
        Restart(First);
        if (change == "deletion") Client.DeleteTopic("t");
        else Client.DeleteRecords("t", 0, 1);
        RunFor(HoldMs / 2);
        Assert.Equal(2, StoredSegments);

        Stop(First);
        First.Start();
        RunFor(HoldMs / 2);

        Assert.Equal(left, StoredSegments);
        RunUntil(() => FindingsOf(First).Count == 0);
    }

    [Fact]
    public void Records_expire_and_new_topics_are_deleted_during_a_hold()
    {
        Start(1, "a");
        Alter(("retention.ms", "10000"));
        RunFor(500);
        Restart(First);
        Client.CreateTopic("new", 1, 1, ("remote.storage.enable", "true"), ("local.retention.ms", "1"));
        Client.Produce("new", 0, Batches.Of("x"));
        RunUntil(() => StoredSegments == 2);

        Client.DeleteTopic("new");

        RunUntil(() => StoredSegments == 0);
    }

    [Fact]
    public void A_rolling_restart_holds_nothing_back_but_a_stop_of_all_brokers_does()
    {
        Start(3, "a", "b");
        foreach (SteppedMember member in Nodes.Members) Restart(member);

        Client.DeleteRecords("t", 0, 1);

        RunUntil(() => StoredSegments == 1);
        foreach (SteppedMember member in Nodes.Members) member.Kill();
        foreach (SteppedMember member in Nodes.Members) member.Start();
        RunUntil(() => Nodes.Members.All(static one => one.IsServing) && Leader is not null);
        Leader!.Connect().DeleteTopic("t");
        RunFor(2 * SettleMs);
        Assert.Equal(1, StoredSegments);
    }

    [Fact]
    public void The_finding_of_a_hold_names_a_topic_the_end_of_the_hold_and_the_way_to_end_it_now()
    {
        Start(1, "a", "b");
        Restart(First);
        Client.DeleteRecords("t", 0, 1);
        RunUntil(() => FindingsOf(First).Count > 0);
        long untilMs = First.Broker!.Parts.Tiering!.Needs.Others!.Single().UntilMs!.Value;

        NodeFinding finding = Assert.Single(FindingsOf(First));

        Assert.Contains("such as those of t, because", finding.Cause, StringComparison.Ordinal);
        Assert.StartsWith("Clients can't read them.", finding.Effect, StringComparison.Ordinal);
        Assert.EndsWith($":{untilMs / 60_000 % 60:D2} UTC.", finding.Effect, StringComparison.Ordinal);
        ClaimStore(First);
        RunUntil(() => StoredSegments == 1 && FindingsOf(First).Count == 0);
    }

    private void Restart(SteppedMember member)
    {
        Stop(member);
        StartAgain(member);
        RunFor(1_000);
        Client = Leader!.Connect();
    }
}
