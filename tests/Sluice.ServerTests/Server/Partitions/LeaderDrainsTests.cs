using Sluice.Metadata.Images;
using Sluice.Protocol.Messages;
using Sluice.Replication.Isr;
using Sluice.Server.Replicas;
using Sluice.Server.Replicas.Partitions;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Server.Partitions;

/// <summary>When broker 1 looks at the partitions that it is to hand over to its followers 2 and 3. The time is simulated.</summary>
public sealed class LeaderDrainsTests : IDisposable
{
    private readonly HostedFixture _hosted = new();
    private readonly WakeList _wake = new();
    private readonly PublishedView _view;
    private readonly LeaderDrains _drains;

    public LeaderDrainsTests()
    {
        var node = new SteppedNode();
        node.BeginStart();
        _view = new PublishedView(node.Node!.View);
        _drains = new LeaderDrains(nodeId: 1, _view);
    }

    private List<IsrProposal> Proposals => _hosted.Shared.Proposals;

    [Fact]
    public void After_a_snapshot_it_offers_each_live_partition_that_it_must_hand_over_and_waits_for_no_slow_work_of_the_directory()
    {
        Partition[] all = [Add(), Add(), Add(leader: 2), Add(), Add()];
        foreach (int index in (int[])[0, 2, 3, 4]) _hosted.Apply(Change(all[index], HandoverKind.ToAny));
        all[3].Retire(_wake);
        _hosted.PublishTo(_view);
        _hosted.Shared.Scheduler.Held = static lane => lane == "append";

        _hosted.Run(lane => _drains.OnShown(changes: null, lane));
        _hosted.RunFor(1);

        Assert.Equal([true, false, false, false, true], all.Select(static one => one.Leader is { HasOfferedHandover: true }));
    }

    /// <summary>The offer comes a millisecond after the look that finds the followers ready.</summary>
    [Theory]
    [InlineData(0, 2)]
    [InlineData(1, 4)]
    [InlineData(4, 8)]
    [InlineData(130, 228)]
    public void The_pause_between_looks_at_lagging_followers_doubles_up_to_a_tenth_of_a_second(int caughtUpAtMs, int offeredAtMs)
    {
        Partition partition = AddLagging();
        _hosted.RunFor(caughtUpAtMs);

        Fetch(partition, 1, 2, 3);

        Assert.Equal(offeredAtMs, caughtUpAtMs + WaitFor(() => Proposals.Count > 0));
    }

    [Fact]
    public void A_further_partition_makes_the_looks_frequent_again()
    {
        AddLagging();
        _hosted.RunFor(130);

        Fetch(AddLagging(), 1, 2, 3);

        Assert.Equal(2, WaitFor(() => Proposals.Count > 0));
    }

    [Fact]
    public void While_writes_are_held_it_looks_each_millisecond()
    {
        Partition partition = AddHeld();
        _hosted.RunFor(20);

        Fetch(partition, 2, 2, 3);

        Assert.Equal(1, WaitFor(() => Proposals.Count > 0));
    }

    [Fact]
    public void After_a_hold_that_the_followers_have_outlasted_the_writes_go_on_and_a_later_attempt_succeeds()
    {
        Partition partition = AddHeld();
        Write(partition);
        Assert.Equal(1_000, WaitFor(() => partition.Log!.LogEndOffset == 3));

        Fetch(partition, 3, 2, 3);

        Assert.InRange(WaitFor(() => Proposals.Count > 0), 2_000, 2_101);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_move_that_is_called_off_leaves_nothing_behind_and_can_begin_again(bool isHeld)
    {
        Partition partition = isHeld ? AddHeld() : AddLagging();
        Write(partition);

        Show(partition, HandoverKind.None);
        _hosted.RunFor(1);

        long end = partition.Log!.LogEndOffset;
        Assert.Equal((isHeld ? 3 : 2, false), (end, _hosted.HasTimers));
        Fetch(partition, end, 2, 3);
        Show(partition, HandoverKind.ToAny);
        Assert.Equal(1, WaitFor(() => Proposals.Count > 0));
    }

    [Fact]
    public void A_stop_lets_the_held_writes_go_on_and_ends_the_looks()
    {
        Partition partition = AddHeld();
        Write(partition);

        _hosted.Run(_drains.Stop);

        Assert.Equal((3, false), (partition.Log!.LogEndOffset, _hosted.HasTimers));
    }

    /// <summary>The followers lack a record at first. The first event comes after 5 ms, and the second after 1,200 ms.</summary>
    [Theory]
    [InlineData("both fetch", null, 6, "")]
    [InlineData("leadership ends", null, 6, "")]
    [InlineData("nothing", null, 1_000, "")]
    [InlineData("one fetches", "accepted", 1_201, "13")]
    [InlineData("one fetches", "refused", 2_000, "13")]
    public void A_stop_waits_a_second_for_the_followers_and_another_for_those_that_lag_to_leave_the_ISR(
        string first, string? second, int doneAtMs, string proposed)
    {
        Partition partition = Add();
        Write(partition);
        _hosted.PublishTo(_view);
        int calls = 0;
        _hosted.Run(lane => _drains.AwaitFollowers(lane, () => calls++));

        _hosted.RunFor(5);
        if (first == "leadership ends") partition.Follow(leaderEpoch: 2, _wake);
        else if (first != "nothing") Fetch(partition, 1, first == "both fetch" ? [2, 3] : [3]);
        if (second is not null) _hosted.RunFor(1_195);
        if (second == "accepted") Lead(partition, partitionEpoch: 2, 1, 3);
        if (second == "refused") partition.OnProposalResolved(Proposals[0], IsrProposalResult.Unchanged, _hosted.Shared.Loop.Now, _wake);

        Assert.Equal(doneAtMs, (second is null ? 5 : 1_200) + WaitFor(() => calls > 0));
        Assert.Equal((1, false, proposed), (calls, _hosted.HasTimers, string.Concat(Proposals.SelectMany(static one => one.Isr))));
    }

    public void Dispose() => _hosted.Dispose();

    private static PartitionChangeRecord Change(Partition partition, HandoverKind kind) =>
        new() { TopicId = HostedFixture.TopicId, PartitionId = partition.Name.Partition, Handover = (sbyte)kind };

    private Partition Add(int leader = 1)
    {
        Partition partition = _hosted.Add(new PartitionRecord { Replicas = [1, 2, 3], Isr = [1, 2, 3], Leader = leader });
        Lead(partition, partitionEpoch: 1, 1, 2, 3);
        return partition;
    }

    /// <summary>Adds a partition whose followers lack its only record, and begins its move.</summary>
    private Partition AddLagging()
    {
        Partition partition = Add();
        Write(partition);
        Show(partition, HandoverKind.ToAny);
        return partition;
    }

    /// <summary>Adds a partition that has just begun to hold back writes. Its followers lack the second of its two records.</summary>
    private Partition AddHeld()
    {
        Partition partition = AddLagging();
        Write(partition);
        Fetch(partition, 1, 2, 3);
        _hosted.RunFor(1);
        return partition;
    }

    private void Lead(Partition partition, int partitionEpoch, params int[] isr) =>
        _hosted.Run(lane => partition.Lead(1, new PartitionAssignment(1, partitionEpoch, [1, 2, 3], isr, IsRecovering: false), lane));

    private void Show(Partition partition, HandoverKind kind)
    {
        MetadataDelta delta = _hosted.Apply(Change(partition, kind));
        _hosted.PublishTo(_view);
        _hosted.Run(lane => _drains.OnShown(delta.Topics, lane));
    }

    private void Write(Partition partition) => _hosted.Run(lane =>
    {
        _hosted.Shared.Stage.Add(partition, new Batch().Append(), _hosted.Shared, 0);
        _hosted.Shared.Stage.AppendAll(lane);
    });

    private void Fetch(Partition partition, long offset, params int[] followers) => _hosted.Run(lane =>
    {
        foreach (int id in followers)
            partition.OnFollowerFetch(new ReplicaFetch(id, BrokerEpoch: 1, offset, 0, IsEligible: true), 1, lane.Now, _wake);
    });

    /// <summary>Returns how many milliseconds it has taken.</summary>
    private int WaitFor(Func<bool> condition)
    {
        int elapsedMs = 0;
        for (; !condition() && elapsedMs < 5_000; elapsedMs++) _hosted.RunFor(1);
        return elapsedMs;
    }
}
