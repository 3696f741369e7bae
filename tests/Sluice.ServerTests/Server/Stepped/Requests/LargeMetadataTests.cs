using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Server.Stepped.Requests;

/// <summary>Metadata responses with more partitions than a processor loop describes itself.</summary>
public sealed class LargeMetadataTests
{
    private const short Version = 12;

    private readonly SteppedNode _node = SteppedNode.Running(
        options: SteppedOptions.With([.. SteppedLogins.Plain("alice"), .. SteppedAcls.Checked]) with { Loops = 1 });

    private readonly SteppedClient _admin;

    public LargeMetadataTests()
    {
        _admin = _node.Connect().LogIn(SteppedLogins.NodeUser);
        _admin.CreateTopic("a", 300);
        _admin.CreateTopic("b", 1);
        _admin.CreateTopic("c", 300);
    }

    private double ListingBytes => _node.Metrics().Single(static metric =>
        metric.Key.Contains("used_bytes", StringComparison.Ordinal)
        && metric.Key.Contains("topic-listings", StringComparison.Ordinal)).Value;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void All_topics_have_the_bytes_of_a_response_that_names_them_in_every_version(bool withOperations)
    {
        ApiVersionsResponse served = _admin.Call<ApiVersionsResponse>(ApiKey.ApiVersions, 0, new ApiVersionsRequest());
        short highest = served.ApiKeys.Single(static api => api.ApiKey == (short)ApiKey.Metadata).MaxVersion;
        for (short version = 0; version <= highest; version++)
        {
            byte[] named = ReceiveBody(version, withOperations, [new() { Name = "a" }, new() { Name = "b" }, new() { Name = "c" }]);

            Assert.Equal(named, ReceiveBody(version, withOperations, version == 0 ? [] : null));
        }
    }

    [Fact]
    public void A_response_has_every_change_that_was_acknowledged_before_its_request()
    {
        Assert.Equal(["a:300", "b:1", "c:300"], ListTopics(_admin));

        _admin.DeleteTopic("b");
        Assert.Equal(["a:300", "c:300"], ListTopics(_admin));

        _admin.CreateTopic("b", 2);
        Assert.Equal(["a:300", "b:2", "c:300"], ListTopics(_admin));
    }

    [Fact]
    public void A_listing_that_is_sent_without_a_copy_arrives_whole()
    {
        _admin.CreateTopic("d", 4_000);

        Assert.Equal(["a:300", "b:1", "c:300", "d:4000"], ListTopics(_admin));
    }

    [Fact]
    public void Each_client_sees_only_the_topics_that_it_may_describe_now()
    {
        SteppedClient alice = _node.Connect().LogIn("alice");
        Assert.Equal(3, ListTopics(_admin).Length);
        Assert.Empty(ListTopics(alice));

        _admin.CreateAcls(SteppedAcls.Of("alice", AclOperation.Describe, "c"));
        Assert.Equal(["c:300"], ListTopics(alice));

        _admin.CreateAcls(SteppedAcls.Of("alice", AclOperation.Describe, "a"));
        Assert.Equal(["a:300", "c:300"], ListTopics(alice));

        _admin.DeleteAcls("c");
        Assert.Equal(["a:300"], ListTopics(alice));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Slow")]
    public void Hundreds_of_clients_that_ask_at_once_are_all_served_without_a_long_step_of_the_loop(bool namesTopics)
    {
        SteppedClient[] clients = [.. Enumerable.Range(0, 300).Select(_ => _node.Connect().LogIn(SteppedLogins.NodeUser))];
        var request = new MetadataRequest { Topics = namesTopics ? [new() { Name = "a" }, new() { Name = "c" }] : null };
        long longestNs = 0;
        _node.Scheduler.WorkTakesTime = true;
        _node.Scheduler.OnLongStep = (lane, ns) => longestNs = lane.Name == "processor-0" ? Math.Max(longestNs, ns) : longestNs;

        foreach (SteppedClient client in clients) client.Send(ApiKey.Metadata, Version, request);

        foreach (SteppedClient client in clients)
            Assert.Equal(300, client.Receive<MetadataResponse>(ApiKey.Metadata, Version).Topics[^1].Partitions.Count);
        Assert.InRange(longestNs, 0, 4_000_000);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Clients_find_their_leaders_while_a_search_hangs_on_the_disk(bool namesTopics)
    {
        var request = new MetadataRequest { Topics = namesTopics ? [new() { Name = "a" }, new() { Name = "c" }] : null };
        _node.Scheduler.Held = static lane => lane == "pool-0";

        for (int i = 0; i < 20; i++)
        {
            _admin.Send(ApiKey.Metadata, Version, request);
            _admin.Settle();
            Assert.NotNull(_admin.TakeFrame());
        }
    }

    [Fact]
    public void Hundreds_of_clients_that_wait_for_metadata_leave_room_for_other_slow_requests()
    {
        SteppedClient[] clients = [.. Enumerable.Range(0, 300).Select(_ => _node.Connect().LogIn(SteppedLogins.NodeUser))];
        _node.Scheduler.Held = static lane => lane != "processor-0";
        foreach (SteppedClient client in clients) client.Send(ApiKey.Metadata, Version, new MetadataRequest { Topics = null });
        _admin.Settle();

        _admin.Send(ApiKey.DescribeConfigs, 4, new DescribeConfigsRequest { Resources = [new() { ResourceType = 2, ResourceName = "b" }] });
        _admin.Settle();
        _node.Scheduler.Held = null;

        Assert.Equal(0, Assert.Single(_admin.Receive<DescribeConfigsResponse>(ApiKey.DescribeConfigs, 4).Results).ErrorCode);
    }

    [Fact]
    public void A_listing_is_held_once_and_gives_its_memory_back_when_nobody_asks()
    {
        ListTopics(_admin);
        double heldBytes = ListingBytes;
        SteppedClient gone = _node.Connect().LogIn(SteppedLogins.NodeUser);
        gone.Send(ApiKey.Metadata, Version, new MetadataRequest { Topics = null });
        gone.Close();
        ListTopics(_admin);
        Assert.InRange(ListingBytes, 1, heldBytes);

        _node.RunFor(121_000);

        Assert.Equal(0, ListingBytes);
        Assert.Equal(3, ListTopics(_admin).Length);
    }

    private static string[] ListTopics(SteppedClient client) =>
    [
        .. client.Call<MetadataResponse>(ApiKey.Metadata, Version, new MetadataRequest { Topics = null }).Topics
            .Select(static topic => $"{topic.Name}:{topic.Partitions.Count}"),
    ];

    private byte[] ReceiveBody(short version, bool withOperations, List<MetadataRequestTopic>? topics)
    {
        var request = new MetadataRequest { Topics = topics, IncludeTopicAuthorizedOperations = withOperations && version >= 8 };
        _admin.Send(ApiKey.Metadata, version, request);
        _admin.Settle();
        return _admin.TakeFrame()![sizeof(int)..];
    }
}
