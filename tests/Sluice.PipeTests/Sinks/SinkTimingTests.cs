using Sluice.Operations.Reporting;
using Sluice.Pipes.Sinks;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.PipeTests.Sinks;

/// <summary>What the loop of all sinks does at which moment.</summary>
public sealed class SinkTimingTests
{
    [Fact]
    public async Task A_batch_waits_for_the_delay_of_the_sink_from_its_first_record_on()
    {
        await using LoopRig rig = await LoopRig.CreateAsync();
        rig.Sink.Delay = TimeSpan.FromMilliseconds(600);
        rig.Start();
        await rig.JoinedAsync();
        await rig.TurnAsync(400);

        double?[] waitsMs = [await rig.AddAsync("a"), await rig.TurnAsync(400), await rig.AddAsync("b"), await rig.TurnAsync(199)];
        Assert.Equal([250, 200, 200, 1], waitsMs);
        Assert.Equal((0, 400), (rig.Sink.Commits.Count, rig.Sink.SinceLastCommit.TotalMilliseconds));

        Assert.Equal(250, await rig.TurnAsync(1));
        Assert.Equal(["0>2 a b"], rig.Sink.Commits);
        await rig.TurnAsync(30);
        await rig.AddAsync("c");
        Assert.Equal(30, rig.Sink.SinceLastCommit.TotalMilliseconds);
    }

    [Theory, InlineData(249, 1), InlineData(250, 2)]
    public async Task A_batch_that_is_due_takes_the_records_that_are_here_for_a_quarter_of_a_second(int slowMs, int commits)
    {
        await using LoopRig rig = await LoopRig.CreateAsync();
        await rig.SendAsync(string.Join(' ', Enumerable.Range(0, 2200).Select(static offset => offset == 1100 ? "slow" : "a")));
        (rig.Sink.Delay, rig.Sink.OnAdd) = (TimeSpan.FromHours(-1), value => rig.Clock.Advance(value == "slow" ? slowMs : 0));

        rig.Start();
        await rig.UntilAsync(() => rig.Sink.Positions[0].Offset == 2200);

        Assert.Equal(commits, rig.Sink.Commits.Count);
    }

    [Fact]
    public async Task An_idle_pipe_reports_each_second_and_looks_at_its_sink_five_seconds_after_it_has_last_used_it()
    {
        await using LoopRig rig = await LoopRig.CreateAsync();
        rig.Start();
        await rig.JoinedAsync();
        await rig.TurnAsync(700);
        await rig.SendAsync("large");
        await rig.UntilAsync(() => !rig.Sink.Commits.IsEmpty);
        Assert.Equal(1, rig.Report.Recoveries);

        List<string> turns = [];
        foreach (int ms in (int[])[299, 1, 999, 2701, 1000, 1000])
        {
            rig.Report.SetLag("in", null);
            rig.Sink.Calls.Clear();
            await rig.TurnAsync(ms);
            turns.Add($"{(rig.Lag is null ? "" : "lag")} {string.Concat(rig.Sink.Calls)}".Trim());
        }

        Assert.Equal(["", "lag", "", "lag", "lag read", "lag"], turns);
        await Until.TrueAsync(async () => await rig.TurnAsync(1000) is null || await rig.ReadCopyAsync() == "1");
        Assert.Equal(1, rig.Report.Recoveries);
    }

    [Fact]
    public async Task A_pipe_has_not_recovered_before_it_has_joined_and_fetched_nor_while_its_first_batch_waits()
    {
        await using LoopRig rig = await LoopRig.CreateAsync();
        await rig.SendAsync("a");
        (FaultGate join, FaultGate fetch) = (rig.Cluster.Faults.On(ApiKey.JoinGroup).Hold(), rig.Cluster.Faults.On(ApiKey.Fetch).Hold());
        rig.Start(ends: [5]);

        await rig.TurnAsync(1000);
        Assert.Null(rig.Lag);
        join.Release();
        await fetch.Entered;
        await rig.TurnAsync(1000);
        Assert.Equal(5, rig.Lag);
        fetch.Release();
        await rig.UntilAsync(() => rig.Sink.Batch.Count == 1);
        await rig.TurnAsync(5000);

        Assert.Equal((1, 0), (rig.Lag, rig.Report.Recoveries));
        Assert.Equal(["read"], rig.Sink.Calls);
    }

    [Theory]
    [InlineData(true, "p1:0>1 x", "1>2 bad", "2>4 c large")]
    [InlineData(false, "1>4,p1:0>1 x bad c large")]
    public async Task A_record_that_has_blocked_is_tried_alone_if_the_sink_may_refuse_a_commit(bool mayRefuse, params string[] commits)
    {
        await using LoopRig rig = await LoopRig.CreateAsync(partitions: 2);
        rig.Sink.MayRefuseCommit = mayRefuse;
        await rig.SendAsync("a bad c large");
        rig.Start();
        await rig.UntilAsync(() => rig.Report.BlockedPartitions == 1);
        await rig.AddAsync("x", partition: 1);

        rig.Sink.IsMended = true;
        await rig.TurnAsync(250);
        await rig.UntilAsync(() => rig.Sink.Positions[0].Offset == 4);

        Assert.Equal(["0>1 a", .. commits], rig.Sink.Commits);
    }

    [Fact]
    public async Task A_blocked_pipe_counts_as_running_and_leaves_its_group_at_the_record_that_blocks()
    {
        await using LoopRig rig = await LoopRig.CreateAsync();
        await rig.SendAsync("bad b");
        rig.Start();
        await rig.UntilAsync(() => rig.Report.BlockedPartitions == 1);

        await rig.Stop.CancelAsync();
        await rig.TurnAsync(1000);

        Assert.Equal(("0!", 1, 0), (await rig.ReadCopyAsync(), rig.Report.Recoveries, rig.Report.BlockedPartitions));
        Assert.Empty((await rig.Client.Admin.DescribeGroupAsync(LoopRig.Group)).Members);
    }

    [Fact]
    public async Task A_batch_is_stored_and_the_group_is_told_before_another_process_gets_a_partition()
    {
        await using LoopRig rig = await LoopRig.CreateAsync(partitions: 2);
        rig.Start();
        await rig.AddAsync("a");
        await rig.AddAsync("x", partition: 1);
        await using var other = rig.Client.CreateConsumer<string?, string>(new() { GroupId = LoopRig.Group, EnableAutoCommit = false });

        other.Subscribe("in");
        while (other.Assignment.Count == 0) await other.ConsumeOneAsync(TimeSpan.FromMilliseconds(10));

        Assert.Equal(["0>1,p1:0>1 a x"], rig.Sink.Commits);
        Assert.Equal("1 1", await rig.ReadCopyAsync());
    }

    [Fact]
    public async Task A_pipe_has_caught_up_only_when_other_processes_have_too_and_their_commits_count_as_its_progress()
    {
        await using LoopRig rig = await LoopRig.CreateAsync();
        await rig.SendAsync("a b");
        rig.Store(0, offset: 2);
        rig.Start(ends: [1, 3]);
        await rig.JoinedAsync();

        List<long> steps = [];
        foreach (int offset in (int[])[0, 0, 1, 3])
        {
            Assert.False(rig.Running.IsCompleted);
            rig.Store(1, offset);
            await rig.TurnAsync(0);
            steps.Add(rig.Report.Steps);
        }

        Assert.Equal([1, 1, 2, 3], steps);
        Assert.Equal((true, 0), (rig.Running.IsCompletedSuccessfully, rig.Lag));
    }

    [Fact]
    public async Task After_a_stop_a_pipe_waits_eight_seconds_for_the_cluster()
    {
        await using LoopRig rig = await LoopRig.CreateAsync();
        rig.Start();
        await rig.JoinedAsync();

        await rig.Stop.CancelAsync();
        Assert.True(rig.Clock.HasTimerIn(8000));
        rig.Clock.Advance(8000);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => rig.Running);
    }

    [Fact]
    public async Task A_process_that_finds_a_member_with_another_place_when_it_has_joined_reads_nothing()
    {
        await using LoopRig rig = await LoopRig.CreateAsync();

        // The member with the other place is the process itself, which saves a second one.
        rig.Start(identity: new SinkIdentity("p", "in", "here"), clientId: new SinkIdentity("p", "in", "there").ClientId);
        await rig.JoinedAsync();

        Assert.Empty(rig.Sink.Calls);
        Assert.Contains("to another place", (await Assert.ThrowsAsync<CommandFailedException>(() => rig.Running)).Message);
    }
}
