using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Streams;
using Sluice.Streams.Runtime;
using Sluice.Streams.Tasks;
using Xunit;

namespace Sluice.StreamsTests.Rules;

/// <summary>Which stores lack records of the topic <c>in</c> after some versions of a topology have run.</summary>
public sealed class FedTopicsTests
{
    private static readonly Dictionary<string, Action<KStream<string, string>>> Versions = new()
    {
        ["none"] = input => input.ForEach((_, _) => { }),
        ["direct"] = input => input.GroupByKey().Count("counts"),
        ["elsewhere"] = input => input.GroupByKey().Count("counts"), // of another topic
        ["renamed"] = input => input.GroupByKey().Count("totals"),
        ["relayed"] = input => input.Repartition("relay").GroupByKey().Count("counts"),
        ["rerouted"] = input => input.Repartition("other").GroupByKey().Count("counts"),
        ["relay-only"] = input => input.Repartition("relay").ForEach((_, _) => { }),
        ["both-ways"] = input => input.Merge(input.Repartition("relay")).GroupByKey().Count("counts"),
        ["two-relayed"] = input =>
        {
            KStream<string, string> relayed = input.Repartition("relay");
            relayed.GroupByKey().Count("first");
            relayed.GroupByKey().Count("counts");
        },
    };

    private TopicPartitionOffset _offset = new("in", 0, 0);

    /// <summary>A version with a question mark commits, but gets no record.</summary>
    [Theory]
    [InlineData("direct none direct", "counts")]
    [InlineData("direct none none? direct", "counts")]
    [InlineData("direct none? direct", "")]
    [InlineData("direct none? none direct", "counts")]
    [InlineData("direct none direct? direct", "")]
    [InlineData("direct none renamed", "")]
    [InlineData("direct renamed direct", "counts")]
    [InlineData("direct elsewhere direct", "counts")]
    [InlineData("none direct", "")]
    [InlineData("direct relayed direct", "")]
    [InlineData("relayed direct relayed", "")]
    [InlineData("direct none relayed", "counts")]
    [InlineData("relayed none direct", "counts")]
    [InlineData("relayed none rerouted", "counts")]
    [InlineData("two-relayed none relayed", "counts")]
    [InlineData("two-relayed none two-relayed", "first counts")]
    [InlineData("relayed relay-only relayed", "")] // The task that reads the repartition topic has the gap.
    [InlineData("both-ways relay-only both-ways", "counts")]
    public void A_store_has_a_gap_if_records_have_passed_without_reaching_it(string history, string expected)
    {
        string[] versions = history.Split(' ');
        foreach (string version in versions[..^1]) Run(version.TrimEnd('?'), records: version.EndsWith('?') ? 0 : 1);

        Assert.Equal(expected, string.Join(' ', new FedTopics(CreateContext(versions[^1]), _offset).FindGaps()));
    }

    [Fact]
    public void A_changelog_that_was_created_again_has_no_gap()
    {
        Run("relayed", records: 1);
        Run("none", records: 1);
        StreamsContext context = CreateContext("relayed");

        context.TopicIds = new Dictionary<string, Uuid> { ["app-counts-changelog"] = new(1, 2) };

        Assert.Empty(new FedTopics(context, _offset).FindGaps());
    }

    [Theory]
    [InlineData("direct", true)]
    [InlineData("none", false)]
    public void Only_the_version_that_accepts_a_gap_must_commit_at_once(string version, bool expected)
    {
        Run("direct", records: 1);
        Assert.False(new FedTopics(CreateContext(version), _offset).ClosesGap);

        Run("none", records: 1);

        Assert.Equal(expected, new FedTopics(CreateContext(version), _offset).ClosesGap);
    }

    [Theory]
    [InlineData(1, "", "SLU5329 The state of app in \"counts\" lacks records of in-0,")]
    [InlineData(1, "counts", "^$")]
    [InlineData(0, "", "^$")]
    public async Task A_task_starts_with_a_gap_only_if_the_store_is_empty_or_may_be_incomplete(int entries, string accepted, string error)
    {
        PlayedTask first = new(), without = new(AppVersions.Versions["copy"]), again = new();
        without.Consumer.Committed[without.Input] = (await first.PassAsync(1))[0];
        again.Consumer.Committed[again.Input] = (await without.PassAsync(2))[0];
        again.Context.Options.IncompleteStores.Add(accepted);

        Exception? failure = await Record.ExceptionAsync(() => again.PrepareAsync(restoredUpTo: entries));

        Assert.Matches(error, failure?.Message ?? "");
    }

    [Fact]
    public async Task An_idle_task_commits_once_to_remember_an_input_that_the_topology_has_lost()
    {
        TopicPartitionOffset[] offsets = await new PlayedTask(AppVersions.Versions["both"]).PassAsync(1);
        foreach (bool isFirstStart in (bool[])[true, false])
        {
            var task = new PlayedTask(AppVersions.Versions["count"]);
            foreach (TopicPartitionOffset offset in offsets) task.Consumer.Committed[offset.TopicPartition] = offset;

            TaskRun run = await task.StartAsync();

            Assert.Equal(isFirstStart, run.NeedsCommit);
            offsets = run.GetOffsets();
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_stored_mark_names_an_input_whatever_its_value_and_is_renewed_when_the_input_is_read(long value)
    {
        int input = TaskMarks.Hash($"/input/in/{default(Uuid)}");
        _offset = new TopicPartitionOffset("in", 0, 1, Metadata: new TaskMarks { Fed = [(input, value)] }.Write(0));
        Assert.True(FedTopics.HasFedState(new TopicDescription("in", default, false, []), [_offset]));

        Run("direct", records: 1);

        Assert.Equal([input], FedTopics.ReadInputMarks(_offset));
    }

    private static StreamsContext CreateContext(string version)
    {
        ServiceProvider services = new ServiceCollection().BuildServiceProvider();
        var builder = new StreamsBuilder("app", SerdeRegistry.Default, services);
        Versions[version](builder.From<string, string>(version == "elsewhere" ? "other" : "in"));
        return new StreamsContext(builder.Build(), new(), null!, null!, services, TimeProvider.System, NullLogger.Instance);
    }

    private void Run(string version, int records)
    {
        var marks = new TaskMarks();
        long next = _offset.Offset.Value + records;
        new FedTopics(CreateContext(version), _offset).WriteMarks(marks, next);
        _offset = new TopicPartitionOffset("in", 0, next, Metadata: marks.Write(0));
    }
}
