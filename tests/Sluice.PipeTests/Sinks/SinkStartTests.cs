using Sluice.Operations.Reporting;
using Sluice.Pipes.Sinks;
using Xunit;

namespace Sluice.PipeTests.Sinks;

/// <summary>What a sink finds out about its topic and its positions before it reads.</summary>
public sealed class SinkStartTests
{
    [Theory, InlineData(1u, 1u, true), InlineData(1u, 2u, false), InlineData(0u, 2u, true), InlineData(1u, 0u, true)]
    public void A_position_fits_a_topic_unless_both_have_an_id_and_the_ids_differ(uint topic, uint position, bool fits) =>
        Assert.Equal(fits, new SinkTopic(null!, new("in", new Uuid(0, topic), false, [])).Fits(new Uuid(0, position)));

    [Fact]
    public void Dead_letters_get_as_many_replicas_as_the_best_partition_of_their_topic() =>
        Assert.Equal(2, new SinkTopic(null!, new("in", default, false, [new(0, 1, [1], [1]), new(1, 1, [1, 2], [1])])).ReplicaCount);

    [Fact]
    public void The_processes_of_all_releases_name_a_place_alike() =>
        Assert.Equal("sluice-pipe.p:in:81df6358", new SinkIdentity("p", "in", "place").ClientId);

    [Fact]
    public async Task A_preview_counts_what_each_partition_has_behind_its_position_or_else_behind_its_start()
    {
        await using LoopRig rig = await LoopRig.CreateAsync(partitions: 2);
        await rig.SendAsync("a b c d e");
        (await rig.Client.Admin.DeleteRecordsAsync([new("in", 0, 1)]))[0].EnsureSuccess();
        var pipe = new SinkPipe(rig.Pipe, rig.Client, rig.Options);
        rig.Store(0, offset: 2);
        rig.Store(1, offset: 9);

        Assert.Equal((2, 3), await pipe.PreviewAsync());
        rig.Sink.Positions.Clear();
        Assert.Equal((2, 4), await pipe.PreviewAsync());
    }

    [Fact]
    public async Task A_check_sees_a_new_partition_and_a_new_topic_although_no_position_has_an_id()
    {
        await using LoopRig rig = await LoopRig.CreateAsync();
        var positions = new StoredPositions(rig.Topic);
        rig.Sink.Positions[0] = new(7, Uuid.Zero, -1);

        await rig.Client.Admin.CreatePartitionsAsync("in", 2);
        await Until.TrueAsync(async () => await positions.CheckAsync(rig.Sink, CancellationToken.None) is [7, 0]);
        await rig.Client.Admin.DeleteTopicAsync("in");
        await rig.Client.Admin.CreateTopicAsync("in", partitions: 1);
        await Until.TrueAsync(async () => (await rig.Client.Admin.DescribeTopicAsync("in")).Partitions is [_]);

        var stop = await Assert.ThrowsAsync<CommandFailedException>(() => positions.CheckAsync(rig.Sink, CancellationToken.None));
        Assert.Contains("created again", stop.Message);
    }

    [Fact]
    public async Task A_stop_ends_each_question_to_the_cluster()
    {
        await using LoopRig rig = await LoopRig.CreateAsync();
        SinkOptions options = rig.Options with { OpenSinkAsync = static _ => throw new InvalidOperationException("It has gone on.") };
        await rig.Stop.CancelAsync();

        Func<Task>[] questions =
        [
            () => rig.Topic.RefreshAsync(rig.Stop.Token),
            () => rig.Topic.ListOffsetsAsync(OffsetSpec.Latest, IsolationLevel.ReadCommitted, rig.Stop.Token),
            () => new SinkIdentity("p", "in", "place").CheckAsync(rig.Client.Admin, rig.Stop.Token),
            new SinkPipe(rig.Pipe, rig.Client, options).RunAsync,
        ];

        foreach (Func<Task> ask in questions) await Assert.ThrowsAnyAsync<OperationCanceledException>(ask);
    }
}
