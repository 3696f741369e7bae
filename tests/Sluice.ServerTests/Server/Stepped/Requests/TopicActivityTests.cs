using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Network.Activity;
using Sluice.Tests.Server.Cluster;
using Xunit;

namespace Sluice.Tests.Server.Stepped.Requests;

/// <summary>A broker says who has produced to a topic and consumed from it.</summary>
public sealed class TopicActivityTests
{
    private const string UsedBytes = "sluice_memory_used_bytes{account=\"topic-activity\"}";

    private static readonly byte[] Batch = Batches.Of("a", "b");

    [Fact]
    public void Producers_and_consumers_are_shown_with_their_rates_and_only_for_their_own_topics()
    {
        SteppedNode node = Start();
        node.Connect().CreateTopic("other");
        (SteppedClient producer, SteppedClient consumer) = (node.Connect("shop"), node.Connect("billing"));
        for (int second = 0; second < 100; second++)
        {
            producer.Produce("t", 0, Batch);
            producer.Produce("other", 0, Batches.Of("c"));
            consumer.Fetch("t", 0, 2 * second);
            node.RunFor(1_000);
        }

        List<DescribeProducersResponseClient> clients = [.. Describe(node.Connect()).Clients.OrderBy(static client => client.Role)];
        Assert.Equal(["Producer shop", "Consumer billing"], clients.Select(Name));
        Assert.All(clients, static client => Assert.InRange(client.BytesPerSecond, 0.95 * Batch.Length, 1.05 * Batch.Length));
        Assert.InRange(clients[0].RecordsPerSecond, 1.9, 2.1);
        Assert.Equal("User:ANONYMOUS", clients[0].User);
        Assert.InRange(node.NowMs - clients[0].LastSeenMs, 990, 1_100);
        Assert.Equal(["Producer shop"], Describe(node.Connect(), "other").Clients.Select(Name));
    }

    [Fact]
    public void A_client_that_has_gone_is_seen_for_a_quarter_of_an_hour_and_then_takes_no_memory()
    {
        SteppedNode node = Start();
        SteppedClient kcat = node.Connect("kcat");
        kcat.Produce("t", 0, Batch);
        kcat.Close();

        node.Skip(14 * 60_000);
        Assert.Equal(0, Assert.Single(Describe(node.Connect()).Clients).BytesPerSecond);
        node.Skip(3 * 60_000);
        Assert.True(Describe(node.Connect()) is { Clients: [], IsTruncated: false, PeriodMs: ActivityTable.KeptMs });
        Assert.Equal(0, node.Metrics()[UsedBytes]);
    }

    [Fact]
    public void A_consumer_whose_session_has_only_idle_partitions_stays_visible()
    {
        SteppedNode node = Start();
        SteppedClient consumer = node.Connect("idle");
        FetchRequest first = SteppedRequests.FetchOf("t", (0, 0));
        first.SessionEpoch = 0;
        int session = consumer.Fetch(first).SessionId;
        for (int epoch = 1; epoch <= 4; epoch++)
        {
            node.Skip(5 * 60_000);
            Assert.Empty(consumer.Fetch(new FetchRequest { SessionId = session, SessionEpoch = epoch, MaxBytes = 1_000 }).Responses);
        }

        Assert.Equal(0, node.Metrics()[UsedBytes]); // its requests have counted nothing
        Assert.Equal(["Consumer idle"], Describe(node.Connect()).Clients.Select(Name));
    }

    [Fact]
    public void A_request_that_fails_makes_nobody_a_client_of_the_topic()
    {
        SteppedNode node = Start();
        Assert.NotEqual(0, node.Connect().Produce("t", 7, Batch).ErrorCode);
        Assert.NotEqual(0, node.Connect().Fetch("t", 0, offset: 99).ErrorCode);

        Assert.Empty(Describe(node.Connect()).Clients);
    }

    [Fact]
    public void Followers_are_no_consumers()
    {
        SteppedCluster cluster = ClusterFixture.Run();
        cluster.Members[0].Connect().CreateTopic("t", 1, replicas: 3);
        Assert.True(cluster.RunUntil(() => cluster.Members.All(static member => member.Broker!.View.Topics.Find("t") is not null)));
        int leader = cluster.Leader!.Metadata!.Image.Topics.Find("t")!.Partitions[0].Leader;
        SteppedClient producer = cluster.Members[leader - 1].Connect("shop");
        Assert.Equal(0, producer.Produce("t", 0, Batch).ErrorCode);

        Assert.Equal(["Producer shop"], Describe(producer).Clients.Select(Name));
    }

    [Fact]
    public void A_client_that_invents_ids_is_counted_together_and_hides_nobody()
    {
        SteppedNode node = Start(new SteppedOptions { Loops = 1 });
        for (int i = 0; i < 150; i++) ProduceOnce(node, $"id-{i}", "inventor");
        ProduceOnce(node, "shop", "honest");

        DescribeProducersResponseActivity activity = Describe(node.Connect());
        Assert.Equal(ActivityTable.MaxClientIdsOfCaller + 2, activity.Clients.Count);
        Assert.Null(activity.Clients[0].ClientId); // with the rate of 50 ids
        Assert.Contains("Producer shop", activity.Clients.Select(Name));
        Assert.False(activity.IsTruncated);
    }

    [Fact]
    public void Without_memory_clients_are_left_out_and_that_is_said_until_the_silent_ones_have_made_room()
    {
        const long HeapBytes = 16 << 20;
        SteppedNode node = Start(new SteppedOptions { Loops = 1, MemoryBytes = HeapBytes });
        for (int i = 0; i < 400; i++) ProduceOnce(node, $"id-{i}", $"host-{i % 8}");

        Assert.True(Describe(node.Connect()) is { IsTruncated: true, Clients.Count: > 100 and < 400 });
        Assert.InRange(node.Metrics()[UsedBytes], 1, HeapBytes / 64);
        node.RunFor(61_000);
        ProduceOnce(node, "shop", "honest");
        Assert.Contains("Producer shop", Describe(node.Connect()).Clients.Select(Name));
        Assert.True(Describe(node.Connect()).IsTruncated);
    }

    [Fact]
    public void To_see_the_clients_a_user_must_read_the_topic_and_describe_the_cluster()
    {
        SteppedNode node = SteppedNode.Running(1, SteppedOptions.With(
            [.. SteppedAcls.Checked, .. SteppedLogins.Plain(SteppedLogins.NodeUser, "reader", "monitor", "operator")]));
        SteppedClient admin = node.Connect("shop").LogIn(SteppedLogins.NodeUser);
        admin.CreateTopic("t");
        admin.Produce("t", 0, Batch);
        admin.CreateAcls(MayRead("reader"), MayDescribeCluster("monitor"), MayRead("operator"), MayDescribeCluster("operator"));

        Assert.True(AskAs("reader") is { ErrorCode: (short)ErrorCode.ClusterAuthorizationFailed, Clients: [] });
        Assert.True(AskAs("monitor") is { ErrorCode: (short)ErrorCode.TopicAuthorizationFailed, Clients: [] });
        Assert.Equal("User:node", Assert.Single(AskAs("operator").Clients).User);

        DescribeProducersResponseActivity AskAs(string user) => Describe(node.Connect().LogIn(user));
        static CreateAclsRequestCreation MayRead(string user) => SteppedAcls.Of(user, AclOperation.Read, "t");
        static CreateAclsRequestCreation MayDescribeCluster(string user) =>
            SteppedAcls.Of(user, AclOperation.Describe, "kafka-cluster", AclResourceType.Cluster);
    }

    private static SteppedNode Start(SteppedOptions? options = null)
    {
        SteppedNode node = SteppedNode.Running(1, options);
        node.Connect().CreateTopic("t");
        return node;
    }

    private static void ProduceOnce(SteppedNode node, string clientId, string host)
    {
        SteppedClient client = node.Connect(clientId, from: host);
        Assert.Equal(0, client.Produce("t", 0, Batch).ErrorCode);
        client.Close();
    }

    private static string Name(DescribeProducersResponseClient client) => $"{(TopicRole)client.Role} {client.ClientId}";

    private static DescribeProducersResponseActivity Describe(SteppedClient client, string topic = "t") => client
        .Call<DescribeProducersResponse>(ApiKey.DescribeProducers, 0, new DescribeProducersRequest { ActivityOfTopic = topic }).Activity;
}
