using Sluice.Streams;
using Sluice.Streams.Runtime;
using Sluice.Streams.Tasks;
using Xunit;

namespace Sluice.StreamsTests.Rules;

/// <summary>What an offset says about other partitions. The topics a to f feed a count, and the topics bb and z feed no state.</summary>
public sealed class ReadPartitionsTests
{
    private static readonly string[] Counted = ["a", "b", "c", "d", "e", "f"];

    private readonly ReadPartitions _read = new PlayedTask(streams =>
    {
        var counted = Counted.Select(topic => streams.From<string, string>(topic)).Aggregate((all, next) => all.Merge(next));
        counted.GroupByKey().Count("counts");
        counted.Merge(streams.From<string, string>("bb")).Merge(streams.From<string, string>("z")).To("copy");
    }).Context.ReadPartitions;

    [Theory]
    [InlineData("a", "a b c d")]
    [InlineData("e", "a b e f")]
    [InlineData("bb", "c d e f")]
    [InlineData("z", "a b c d")]
    public void An_offset_names_the_next_four_topics_that_feed_state(string input, string expected)
    {
        string[] all = [.. Counted, "bb", "z"];
        _read.Add(all.Select(topic => new TopicPartitionOffset(topic, 0, 1)));

        TopicPartitionOffset offset = Commit(input, 0);

        Assert.Equal(expected, string.Join(' ', all.Where(topic => _read.IsNamedBy([offset], new(topic, 0)))));
    }

    [Theory]
    [InlineData(0, "1 62")]
    [InlineData(62, "1 62")]
    [InlineData(63, "63 125")]
    [InlineData(126, "")]
    public void An_offset_names_the_partitions_near_its_own_from_which_something_was_read(int partition, string expected)
    {
        _read.Add([new("b", 0, 0), new("b", 1, 1), new("b", 62, 7), new("b", 63, 7), new("b", 125, 7)]);

        TopicPartitionOffset offset = Commit("a", partition);

        Assert.Equal(expected, string.Join(' ', Enumerable.Range(0, 200).Where(number => _read.IsNamedBy([offset], new("b", number)))));
    }

    [Fact]
    public void An_offset_is_out_of_date_only_when_another_partition_has_been_read()
    {
        _read.Add([new("b", 0, 1)]);
        (TopicPartitionOffset offset, int version) = (Commit("a", 0), _read.Version);

        _read.Add([new("b", 0, 2), new("z", 1, 1)]);
        Assert.Equal((true, version), (_read.AreUpToDate([offset]), _read.Version));

        _read.Add([new("b", 1, 1)]);
        Assert.Equal((false, version + 1), (_read.AreUpToDate([offset]), _read.Version));
    }

    [Fact]
    public async Task An_idle_task_commits_once_when_another_partition_has_been_read()
    {
        var task = new PlayedTask();
        task.Consumer.Committed[task.Input] = new("in", 0, 0);
        TaskRun run = await task.StartAsync();
        Assert.False(run.NeedsCommit);

        task.Context.ReadPartitions.Add([new("in", 1, 1)]);

        Assert.True(run.NeedsCommit);
        Assert.True(task.Context.ReadPartitions.IsNamedBy(run.GetOffsets(), new("in", 1)));
        run.OnCommitted();
        Assert.False(run.NeedsCommit);
    }

    [Fact]
    public async Task An_idle_task_commits_at_its_start_if_its_offset_does_not_name_a_partition_that_was_read()
    {
        var task = new PlayedTask();
        task.Consumer.Committed[task.Input] = new("in", 0, 0);
        task.Context.ReadPartitions.Add([new("in", 1, 1)]);

        Assert.True((await task.StartAsync()).NeedsCommit);
    }

    [Theory]
    [InlineData(0, "     ")]
    [InlineData(1, "abcd bcde cdef adef abef abcf")]
    public async Task The_first_commit_that_reads_topics_names_them_and_each_offset_has_only_its_own_marks(int position, string named)
    {
        var task = new PlayedTask(streams =>
            Counted.Select(topic => streams.From<string, string>(topic)).Aggregate((all, next) => all.Merge(next)).ToTable("rows"));

        TopicPartitionOffset[] offsets = await task.PassAsync(position);

        Assert.Equal(named, string.Join(' ', offsets.Select(offset =>
            string.Concat(Counted.Where(topic => TaskMarks.Find(offset.Metadata, $"/read/{topic}") >= 0)))));
        Assert.All(task.Inputs, input => Assert.Equal(position > 0, task.Context.ReadPartitions.Contains(input)));
    }

    [Fact]
    public async Task A_task_before_a_repartition_does_not_start_again_if_its_offset_has_gone_meanwhile()
    {
        var task = new PlayedTask(streams => streams.From<string, string>("in").GroupBy("by-value", value => value).Count("counts"));
        task.Consumer.Committed[task.Input] = new("in", 0, 5);
        await task.PrepareAsync();
        task.Consumer.Committed.Clear();

        Assert.Matches("SLU5324", (await Assert.ThrowsAsync<StreamsFailedException>(() => task.PrepareAsync())).Message);
    }

    /// <summary>The marks have been used for the offset of another input before.</summary>
    private TopicPartitionOffset Commit(string topic, int partition)
    {
        var marks = new TaskMarks();
        _read.WriteMarks(marks, new("c", partition), isReadNow: _ => true);
        _read.RemoveMarks(marks, new("c", partition));
        _read.WriteMarks(marks, new(topic, partition), isReadNow: _ => false);
        return new(topic, partition, 0, Metadata: marks.Write(0));
    }
}
