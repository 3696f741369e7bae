using Sluice.Streams.Runtime;
using Xunit;
using static Sluice.StreamsTests.Rules.AppVersions;

namespace Sluice.StreamsTests.Rules;

/// <summary>When a group's offsets don't belong to its internal topics. <see cref="PlayedCluster"/> has the notation.</summary>
public sealed class OffsetChecksTests
{
    [Theory]
    [InlineData("count", $"in=a {C}=s", "", "--topic in")]
    [InlineData("count", $"in=a {C}=.Ss", "", "--topic in")]
    [InlineData("count", $"in=a {C}=S", "", null)]
    [InlineData("count", $"in=a {C}=o", "", null)]
    [InlineData("count", $"in=a {C}=.", "", null)]
    [InlineData("count", $"in=a,a {C}=,s", "", "--topic in")]
    [InlineData("count", $"in=a, {C}=s,", "in-0@1", null)]
    [InlineData("count", $"in=a,a {C}=s,", "in-0@1", "--topic in --partition 1")]
    [InlineData("count", $"in=a,a {C}=s,", "in-0@1+/read/in=1", null)]
    [InlineData("count", $"in=a,a {C}=s,", "in-0@1+/read/in=3", "--topic in --partition 1")]
    [InlineData("both", $"in=a other=a {C}=s", "in-0@1+", null)]
    [InlineData("both", $"in=a other=a {C}=s", "in-0@1+/read/other=1", "--topic other")]
    [InlineData("relayed", $"in=a {R}=r", "", $"--topic {R} --topic in")]
    public async Task Committed_state_needs_the_offset_of_each_partition_that_may_have_been_read(
        string version, string topics, string offsets, string? lacking)
    {
        await using var cluster = new PlayedCluster(topics, offsets);

        Assert.Matches(NameLacking(lacking), await cluster.StartAsync(version));
    }

    /// <summary>The application has read <c>in</c>, and now reads <c>other</c>.</summary>
    [Theory]
    [InlineData($"other=a {C}=s", $"in-0@1+{C}=1", null)]
    [InlineData($"other=a {C}=sS", $"in-0@1+{C}=1", null)]
    [InlineData($"other=a {C}=so", $"in-0@1+{C}=1", null)]
    [InlineData($"other=a {C}=ss", $"in-0@1+{C}=1", "--topic other")]
    [InlineData($"other=a {C}=ss", $"in-0@1+{C}=1 other-0@1", null)]
    [InlineData($"other=a,a {C}=ss,s", $"in-0@1+{C}=2 in-1@1+{C}=1", null)]
    [InlineData($"other=a,a {C}=ss,s", $"in-0@1+{C}=1 in-1@1+{C}=2", "--topic other")]
    public async Task The_offsets_of_a_replaced_input_cover_only_the_state_of_their_time(string topics, string offsets, string? lacking)
    {
        await using var cluster = new PlayedCluster(topics, offsets);

        Assert.Matches(NameLacking(lacking), await cluster.StartAsync("other"));
    }

    [Theory]
    [InlineData("")]
    [InlineData($"in-0@1+{C}=1")]
    public async Task State_is_accepted_if_another_instance_commits_its_offsets_during_the_checks(string offsets)
    {
        await using var cluster = new PlayedCluster($"other=a {C}=ss", offsets);
        cluster.Group.LateOffsets = $"other-0@1+{C}=2";

        Assert.Equal("", await cluster.StartAsync("other"));
    }

    /// <summary>Each version but the last commits once. Before the last starts, the offsets of one topic expire.</summary>
    [Theory]
    [InlineData("both count both", "other", "--topic other")]
    [InlineData("both count count both", "other", "--topic other")]
    [InlineData("other count copy both", "other", "--topic other")]
    [InlineData("other count other", "other", "--topic other")]
    [InlineData("other count both", "other", "--topic other")]
    [InlineData("relayed count relayed", R, $"--topic {R}")]
    [InlineData("both? count both", "other", null)]
    [InlineData("copy other both", "in", null)]
    [InlineData("both count count", "other", null)]
    public async Task A_topic_that_has_fed_state_does_not_return_without_its_offsets(string history, string expired, string? lacking)
    {
        await using var cluster = new PlayedCluster($"in=a other=a {R}=r {C}=s", "");
        string[] versions = history.Split(' ');
        foreach ((int earlier, string version) in versions[..^1].Index()) await CommitAsync(cluster, version, earlier);

        cluster.Group.Offsets.RemoveAll(offset => offset.Topic == expired);

        Assert.Matches(NameLacking(lacking), await cluster.StartAsync(versions[^1]));
    }

    /// <summary>The group has processed the first record of the topic.</summary>
    [Theory]
    [InlineData("count", R, "r", null)]
    [InlineData("count", R, "rR", null)]
    [InlineData("count", R, "..", null)]
    [InlineData("count", R, "rr", 1)]
    [InlineData("count", R, "ro", 1)]
    [InlineData("count", R, "..Rr", 3)]
    [InlineData("relayed", R, "rr", null)]
    [InlineData("count", "app-orders", "rr", null)]
    [InlineData("count", "shop-r-repartition", "rr", null)]
    public async Task No_record_is_left_behind_in_a_repartition_topic(string version, string topic, string log, int? waiting)
    {
        await using var cluster = new PlayedCluster($"in=a {topic}={log}", $"in-0@1+ {topic}-0@1+");

        string expected = waiting is null ? "^$" : $@"SLU5325 The application app no longer reads {R}, .* from {R}-0@{waiting} on";
        Assert.Matches(expected, await cluster.StartAsync(version));
    }

    [Theory]
    [InlineData("in", false)]
    [InlineData("- in", false)]
    [InlineData($"in {R}", true)]
    [InlineData("-", true)]
    public async Task A_version_without_a_repartition_waits_while_a_member_may_read_its_topic(string members, bool waits)
    {
        await using var cluster = new PlayedCluster($"in=a {R}=r", $"in-0@1+ {R}-0@1+");
        cluster.Group.Members = members;

        Assert.Matches(waits ? $"SLU5326 This version of app doesn't read {R}," : "^$", await cluster.StartAsync("copy"));
    }

    /// <summary>Each further request needs a permission, or waits for the leaders of partitions.</summary>
    [Theory]
    [InlineData("copy", "in=a", "", "")]
    [InlineData("copy", "in=a", "other-0@1+", "")]
    [InlineData("copy", "in=a", $"in-0@1+ {R}-0@1+", "")]
    [InlineData("copy", $"in=a {R}=r", $"in-0@1+ {R}-0@1+", "DescribeGroup ListOffsets")]
    [InlineData("count", $"in=a {C}=", "", "ListOffsets")]
    [InlineData("count", $"in=a {C}=s", $"in-0@1+{C}=1", "")]
    [InlineData("added", $"in=a {C}=s", $"in-0@1+{C}=1", "ListOffsets ListTopics")]
    public async Task A_start_asks_the_cluster_only_what_it_must_know(string version, string topics, string offsets, string inquiries)
    {
        await using var cluster = new PlayedCluster(topics, offsets);

        Assert.Equal(("", inquiries), (await cluster.StartAsync(version), cluster.Inquiries));
    }

    [Fact]
    public async Task An_instance_knows_from_its_start_on_which_partitions_were_read()
    {
        await using var cluster = new PlayedCluster("in=a,a", "in-0@0+ in-1@1+");
        StreamsContext context = cluster.CreateContext(Versions["count"]);

        await new InternalTopics(context).VerifyAsync(TestContext.Current.CancellationToken);

        Assert.Equal((false, true), (context.ReadPartitions.Contains(new("in", 0)), context.ReadPartitions.Contains(new("in", 1))));
    }

    private static string NameLacking(string? lacking) => lacking is null ? "^$" : $@"SLU5324.*reset app --to @TIME {lacking}\. ";

    /// <summary>Lets the last task of a version move on in all its inputs. With a question mark, the task reads nothing.</summary>
    private static async Task CommitAsync(PlayedCluster cluster, string version, int earlierVersions)
    {
        var task = new PlayedTask(Versions[version.TrimEnd('?')], readsRepartition: version == "relayed");
        foreach (TopicPartitionOffset offset in cluster.Group.Offsets) task.Consumer.Committed[offset.TopicPartition] = offset;

        var offsets = await task.PassAsync(version.EndsWith('?') ? 0 : earlierVersions + 1, restoredUpTo: Math.Min(earlierVersions, 1));

        cluster.Group.Offsets.RemoveAll(old => offsets.Any(offset => offset.Topic == old.Topic));
        cluster.Group.Offsets.AddRange(offsets);
    }
}
