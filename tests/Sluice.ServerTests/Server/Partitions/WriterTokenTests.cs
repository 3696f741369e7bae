using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Server.Replicas.Partitions;
using Sluice.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Server.Partitions;

public sealed class WriterTokenTests : IDisposable
{
    private readonly PartitionFixture _fixture = new();

    [Theory]
    [InlineData(false, "loop-0")]
    [InlineData(true, "append")]
    public void Quick_work_of_the_writer_leaves_the_loop_only_if_appends_do(bool takesAllWrites, string lane)
    {
        _fixture.TakeAllWrites = takesAllWrites;
        string? ranOn = null;

        _fixture.Loop.Post(loop =>
            _fixture.Partition.RunAsWriter(loop, (_, _) => _fixture.Scheduler.Running, name => ranOn = name, isSlow: false));
        _fixture.Pass(0);

        Assert.Equal(lane, ranOn);
    }

    [Fact]
    public void A_processor_loop_appends_at_once_if_the_token_is_free()
    {
        for (int slot = 0; slot < 3; slot++) _fixture.Add(slot);

        _fixture.Stage.AppendAll(_fixture.Loop);

        Assert.Equal([0, 1, 2], _fixture.Results.Select(static result => result.Slot));
        Assert.Equal(3, _fixture.Log.LogEndOffset);
        Assert.False(_fixture.Stage.HasWork);
    }

    [Fact]
    public void With_several_directories_their_lanes_append()
    {
        _fixture.TakeAllWrites = true;
        _fixture.Add(0);

        _fixture.Stage.AppendAll(_fixture.Loop);

        Assert.Empty(_fixture.Results);
        Assert.True(_fixture.Scheduler.RunUntilIdle());
        Assert.Equal((0, ErrorCode.None), Assert.Single(_fixture.Results.Select(static result => (result.Slot, result.Error))));
    }

    [Fact]
    public void A_leadership_begins_at_once_even_if_the_lane_of_the_directory_takes_all_writes()
    {
        _fixture.TakeAllWrites = true;
        _fixture.Lead(epoch: 1);
        _fixture.Lead(epoch: 2);

        Assert.Equal(2, _fixture.Partition.LeaderEpoch);
    }

    [Fact]
    public void Work_that_arrives_during_a_write_is_done_next()
    {
        List<string> done = [];
        var other = new AppendCollector(new ManualTimeProvider());
        _fixture.Partition.Submit(new LogTask((log, _) =>
        {
            _fixture.Add(0, other);
            other.AppendAll(_fixture.OtherLoop);
            done.Add($"first, log ends at {log.LogEndOffset}");
        }), _fixture.Loop);
        _fixture.Partition.Submit(new LogTask((log, _) => done.Add($"second, log ends at {log.LogEndOffset}")), _fixture.Loop);

        Assert.Equal(["first, log ends at 0", "second, log ends at 1"], done);
        Assert.Empty(_fixture.Results);
        Assert.True(_fixture.Scheduler.RunUntilIdle());
        Assert.Single(_fixture.Results);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 100)]
    public void A_busy_partition_lets_others_use_the_lane_of_the_directory_unless_the_node_stops(bool isDraining, int writesBefore)
    {
        _fixture.TakeAllWrites = true;
        _fixture.IsDraining = isDraining;
        int writes = 0;
        int seen = 0;
        for (int i = 0; i < 100; i++) _fixture.Partition.Submit(new LogTask((_, _) => writes++), _fixture.Loop);

        _fixture.DirectoryLane.Post(_ => seen = writes);

        Assert.True(_fixture.Scheduler.RunUntilIdle());
        Assert.Equal((writesBefore, 100), (seen, writes));
    }

    [Fact]
    public void A_processor_loop_leaves_a_long_queue_to_the_lane_of_the_directory()
    {
        int writes = 0;
        _fixture.Partition.Submit(new LogTask((_, _) =>
        {
            for (int i = 0; i < 100; i++) _fixture.Partition.Submit(new LogTask((_, _) => writes++), _fixture.OtherLoop);
        }), _fixture.Loop);

        Assert.Equal(15, writes);
        Assert.True(_fixture.Scheduler.RunUntilIdle());
        Assert.Equal(100, writes);
    }

    [Fact]
    public void A_bug_in_one_log_takes_its_directory_offline_and_frees_the_token()
    {
        _fixture.Partition.Submit(new LogTask(static (_, _) => throw new InvalidOperationException("broken")), _fixture.Loop);
        _fixture.Add(0);
        _fixture.Stage.AppendAll(_fixture.Loop);

        Assert.Contains("broken", _fixture.Log.Directory.OfflineReason, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.KafkaStorageError, Assert.Single(_fixture.Results).Error);
    }

    public void Dispose() => _fixture.Dispose();
}
