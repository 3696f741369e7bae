using Sluice.Metadata.Health;
using Sluice.Server.Replicas.Tiering;
using Sluice.Storage.Remote;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>When a broker looks at the marks in the store, and what it does about those that the tests put there for others.</summary>
public sealed class StoreWatchTests : TieredCluster
{
    private static readonly PresenceMark Stranger = new(BrokerId: 2, TimeoutMs: 3_000, new Uuid(7, 7));

    private TieredStorage Tiering => Nodes.Members[0].Broker!.Parts.Tiering!;

    private PresenceMarks Marks => Tiering.Tier.Presence;

    private IReadOnlyList<NodeFinding> Findings => Tiering.View.Standing.Findings;

    [Fact]
    public void New_needs_are_written_at_the_next_tick_and_then_the_broker_rests_again()
    {
        MoreSettings = [("remote.log.manager.task.interval.ms", "30000")];
        Start(1);
        RunFor(2_000);
        int before = Store.PresenceListings;

        Alter(("retention.ms", "123456"));
        RunFor(3_000);

        Assert.Equal(before + 1, Store.PresenceListings);
        RemoteEntry own = Assert.Single(Marks.List(), static entry => NeedsMark.Parse(entry.Name) is not null);
        Assert.Equal(123_456, NeedsContent.Read(Marks.ReadAll(own.Name, own.Bytes))!.Topics[TopicId].RetentionMs);
    }

    [Fact]
    public void No_look_begins_while_the_last_one_waits_for_its_lane()
    {
        Start(1, "a");
        Hold("remote-reader");
        int before = Store.PresenceListings;
        RunFor(1_000);

        Nodes.Scheduler.Held = null;
        Assert.True(Nodes.Scheduler.RunUntilIdle(100_000));

        Assert.Equal(before + 1, Store.PresenceListings);
    }

    [Theory]
    [InlineData("stays", true)]
    [InlineData("is deleted", false)]
    [InlineData("is being written", false)]
    public void A_stranger_counts_as_the_first_unless_the_own_mark_was_there_all_the_time(string ownMark, bool mayChange)
    {
        Start(1, "a");
        string own = Store.Objects.Keys.Single(static key => key.EndsWith(".alive", StringComparison.Ordinal));
        if (ownMark != "is being written") Marks.Write(Stranger, count: 1, [TopicId]);
        RunFor(300);
        Store.Faults = (method, key) =>
        {
            if (method == nameof(MemoryStore.Write) && key == own) Marks.Write(Stranger, count: 1, [TopicId]);
            return StoreFault.None;
        };

        if (ownMark != "stays") Store.Objects.Remove(own);
        RunFor(500);

        Assert.Equal((Stranger, mayChange), (Assert.Single(Tiering.Presence.Strangers!.All).Mark, Tiering.Presence.MayChange(TopicId)));
    }

    [Fact]
    public void A_broker_without_tiered_topics_removes_the_mark_of_a_silent_stranger_and_then_its_own()
    {
        Start(1, "a");
        Client.DeleteTopic("t");
        RunFor(1_000);
        Assert.Empty(Store.Objects);

        Marks.Write(Stranger, count: 1, []);
        RunFor(6_000);

        Assert.Empty(Store.Objects);
    }

    /// <summary>The pause between two idle listings is two seconds, so only the end of the hold can cause one here.</summary>
    [Theory]
    [InlineData("deletion", 0)]
    [InlineData("trim", 1)]
    public void Held_objects_cost_no_listings_and_go_as_soon_as_the_hold_has_ended(string change, int left)
    {
        Start(1, "a", "b");
        NeedsMark mark = LeaveNeeds(attempt: 1);
        RunFor(200);
        if (change == "deletion") Client.DeleteTopic("t");
        else Client.DeleteRecords("t", 0, 1);
        RunFor(400);
        int before = Store.Listings;
        RunFor(500);
        Assert.Equal((2, before), (StoredSegments, Store.Listings));
        Assert.Equal(change == "deletion" ? $"t-{TopicId}-0/" : "t", Tiering.Sweep.HeldFolder ?? Tiering.HeldTopic);

        Marks.Delete($"{mark}");
        RunFor(300);

        Assert.Equal(left, StoredSegments);
    }

    [Fact]
    public void A_round_respects_a_hold_that_has_begun_while_it_waited_for_its_lane_and_marks_the_log_start_only_once()
    {
        Start(1, "a", "b");
        RunFor(200);
        Hold("remote-copier");
        Client.DeleteRecords("t", 0, 1);
        RunFor(200);
        LeaveNeeds(attempt: 1);
        RunFor(200);
        int startMarks = 0;
        Store.Faults = (method, key) =>
        {
            if (method == nameof(MemoryStore.Write) && key.EndsWith(ObjectNames.Held, StringComparison.Ordinal)) startMarks++;
            return StoreFault.None;
        };

        Nodes.Scheduler.Held = null;
        RunFor(2_500);

        Assert.Equal((2, 1), (StoredSegments, startMarks));
    }

    [Fact]
    public void Health_names_the_end_of_the_last_hold_and_calls_only_the_mark_of_another_cluster_a_problem()
    {
        MoreSettings = [(StoreNeeds.HoldSetting, "7200000")];
        Start(1, "a", "b");
        long nowMs = Nodes.NowMs;
        Marks.Write(LeaveNeeds(attempt: 1).SinceName(nowMs - 3_600_000), [1]);
        Marks.Write(LeaveNeeds(attempt: 2).SinceName(nowMs), [1]);
        RunFor(200);
        Client.DeleteRecords("t", 0, 1);
        RunUntil(() => Findings.Count > 0);
        Assert.EndsWith(
            FormattableString.Invariant($" {DateTimeOffset.FromUnixTimeMilliseconds(nowMs + 7_200_000):HH:mm} UTC."), Findings[0].Effect,
            StringComparison.Ordinal);

        LeaveNeeds(attempt: 3, seenId: Stranger.IncarnationId);

        RunUntil(() => Findings is [{ Kind: StoreFindings.Shared }]);
        Assert.True(Findings[0].IsProblem);
    }

    /// <summary>Without an id, the mark may be one from this cluster's past.</summary>
    private NeedsMark LeaveNeeds(long attempt, Uuid seenId = default)
    {
        long epoch = Tiering.View.Image.BrokerRuns.Newest.Epoch;
        var mark = new NeedsMark(BrokerId: 2, epoch, MetadataOffset: epoch, attempt, SeenBroker: 2, epoch, seenId);
        Marks.Write($"{mark}", new NeedsContent(new Dictionary<Uuid, TopicNeed> { [TopicId] = TopicNeed.Everything }, []).Write());
        return mark;
    }

    private void Hold(string lanes) => Nodes.Scheduler.Held = lane => lane.Contains(lanes, StringComparison.Ordinal);
}
