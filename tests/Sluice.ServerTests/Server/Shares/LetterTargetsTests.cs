using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Shares.DeadLetters;
using Sluice.Tests.Server.Cluster;
using Xunit;

namespace Sluice.Tests.Server.Shares;

public sealed class LetterTargetsTests : BrokerPair
{
    [Fact]
    public void A_new_topic_for_failed_jobs_gets_the_replicas_that_its_source_is_meant_to_have_and_others_get_the_defaults()
    {
        Create("growing", [1]);
        Assert.Equal(ErrorCode.None, Client.AlterBrokers(("errors.deadletterqueue.auto.create.topics.enable", "true")));
        Second.Process!.IsPaused = true; // so that the move doesn't end
        var move = new AlterPartitionReassignmentsRequest();
        move.Topics.Add(new() { Name = "growing", Partitions = [new() { Replicas = [1, 2] }] });
        Client.Call<AlterPartitionReassignmentsResponse>(ApiKey.AlterPartitionReassignments, 1, move);
        Pass(50);
        Assert.Equal(2, Assert.Single(Parts.View.Current.Image.Topics.Partition("growing", 0)!.AddingReplicas));

        Assert.Equal(
            [(1, 1), (1, 2), (1, 2)],
            [Shape("dlq.sluice-failed.growing", "growing"), Shape("dlq.sluice-failed.gone", "gone"), Shape("dlq.named", "growing")]);

        (int Partitions, int Replicas) Shape(string name, string source)
        {
            Assert.Equal((null, null), LetterTargets.Find(Parts.View.Current, name, new(source, 0), hasCopies: false, Parts.TopicCreation));
            Pass(50);
            var partitions = Parts.View.Current.Image.Topics.Find(name)!.Partitions;
            return (partitions.Length, partitions[0].Replicas.Length);
        }
    }

    [Fact]
    public void Beyond_a_thousand_groups_only_those_keep_their_counts_that_name_a_topic()
    {
        Assert.Equal(ErrorCode.None, Client.AlterGroup("0", (SteppedLetters.TopicSetting, "dlq.named")));
        LetterBoard board = Parts.Sharing.Letters;
        for (int i = 0; i <= 1_000; i++) board.Count($"{i % 1_000}", new(Written: 1));
        Assert.Equal(1_000, board.ReadCounts().Count);

        board.Count("new", new(Written: 1));

        Assert.Equal([(1, "new"), (2, "0")], board.ReadCounts().Select(static one => (one.Value.Written, one.Key)).Order());
    }
}
