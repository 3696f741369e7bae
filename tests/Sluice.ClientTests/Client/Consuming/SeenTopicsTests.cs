using Sluice.Consuming;
using Xunit;

namespace Sluice.Tests.Client.Consuming;

/// <summary>
/// Which partitions of a topic are younger than a consumer or its group. A number is a look that finds so many partitions, <c>all</c> a
/// look at all topics, <c>keep</c> and <c>leave</c> are new subscriptions, and any other word is the metadata of a committed offset.
/// </summary>
public sealed class SeenTopicsTests
{
    [Theory]
    [InlineData("", null, false)]
    [InlineData("2", 2, false)]
    [InlineData("2 3 4", 2, false)]
    [InlineData("0", 0, true)]
    [InlineData("0 1", 0, false)]
    [InlineData("2 0", 2, true)]
    [InlineData("all", 0, false)]
    [InlineData("all 2", 0, false)]
    [InlineData("2 all 3", 2, false)]
    [InlineData("2 keep 3", 2, false)]
    [InlineData("2 all leave 3", 3, false)]
    [InlineData("3 first-partitions=1", 1, false)]
    [InlineData("3 first-partitions=0", 0, false)]
    [InlineData("3 first-partitions=4", 3, false)]
    [InlineData("3 first-partitions=-1 first-partitions= other-partitions=1", 3, false)]
    [InlineData("first-partitions=1", null, false)]
    public void The_partitions_beyond_the_first_count_are_new_and_commits_pass_that_count_on(string steps, int? first, bool isMissing)
    {
        var topics = new SeenTopics { KeepsNotes = true };

        foreach (string step in steps.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (int.TryParse(step, out int partitions)) topics.OnSeen("t", partitions);
            else if (step == "all") topics.OnAllSeen();
            else if (step is "keep" or "leave") topics.KeepOnly(step == "keep" ? ["t"] : ["other"]);
            else topics.ReadNote(new("t", 0, 0, Metadata: step));
        }

        Assert.Equal(first ?? 9, Enumerable.Range(0, 9).Count(partition => !topics.WasAdded(new("t", partition))));
        Assert.Equal(Enumerable.Range(0, first ?? 0), topics.ListFirstPartitions("t").Select(static id => id.Partition));
        Assert.Equal(first is null ? null : $"first-partitions={first}", topics.AddNote(new("t", 0, 0)).Metadata);
        Assert.Equal(isMissing, topics.IsMissing("t"));
    }

    [Theory]
    [InlineData(true, "mine")]
    [InlineData(false, null)]
    public void A_note_replaces_no_metadata_and_only_a_group_that_skips_old_records_writes_one(bool keepsNotes, string? metadata)
    {
        var topics = new SeenTopics { KeepsNotes = keepsNotes };
        topics.OnSeen("t", 1);

        Assert.Equal(metadata, topics.AddNote(new("t", 0, 0, Metadata: metadata)).Metadata);
    }
}
