using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Settings;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>The partitions of one request have gone to different leaders. Demotion is off, so that a cut link changes no ISR.</summary>
public sealed class SplitForwardingTests
{
    private readonly SteppedCluster _cluster = ClusterFixture.Run(
        4, static id => id == 4 ? ProcessRoles.Controller : ProcessRoles.Broker, isDynamic: false, ("sluice.demotion.enable", "false"));

    [Fact]
    public void One_request_without_acks_is_passed_on_to_two_successors_and_a_slow_one_gets_each_record_once()
    {
        SteppedMember former = _cluster.Members[0];
        SteppedClient producer = former.Connect();
        producer.CreateTopic("t", partitions: 12, replicas: 2);
        Pass(3_000);
        int[] moved = [.. Enumerable.Range(0, 12).Where(i => LeaderOf(i) == former)];
        producer.AlterBrokers((DemotedBrokers.DrainedSetting, $"{former.Id}"));
        Pass(3_000);
        Assert.Equal([2, 3], moved.Select(i => LeaderOf(i).Id).Distinct().Order());
        producer.IsReading = false;
        _cluster.Links.Cut(former.Host, _cluster.Members[2].Host);

        foreach (char value in "abc")
        {
            var request = new ProduceRequest { Acks = 0, TimeoutMs = 30_000, TopicData = [new() { Name = "t" }] };
            foreach (int i in moved) request.TopicData[0].PartitionData.Add(new() { Index = i, Records = Batches.Of($"{value}{i}") });
            producer.Send(ApiKey.Produce, SteppedRequests.ProduceVersion, request);
        }
        Pass(300);
        _cluster.Links.Repair(former.Host, _cluster.Members[2].Host);
        Pass(2_000);

        Assert.All(moved, i => Assert.Equal([(0, $"a{i}"), (1, $"b{i}"), (2, $"c{i}")], LeaderOf(i).Connect().ReadAll("t", i)));

        SteppedMember LeaderOf(int index) => _cluster.Members[_cluster.Members[3].Metadata!.Image.Topics.Partition("t", index)!.Leader - 1];
    }

    private void Pass(int milliseconds) => _cluster.RunUntil(static () => false, milliseconds);
}
