using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.Tests.Client.WithCluster;

public sealed class RevokedPermissionTests : SecuredClusterTest
{
    private static readonly Acl WriteTopic = new("User:alice", AclOperation.Write, AclResourceType.Topic, Topic);
    private static readonly Acl ReadTopic = WriteTopic with { Operation = AclOperation.Read };
    private static readonly Acl ReadGroup = new("User:alice", AclOperation.Read, AclResourceType.Group, "g");

    [Fact]
    public async Task Exactly_the_records_that_were_acknowledged_are_written_in_their_order()
    {
        await using TestCluster cluster = await StartAsync(static options => options.UseAuthorizer = true);
        await using KafkaClient admin = cluster.CreateClient();
        await using KafkaClient client = Connect(cluster, "batch.size=0");
        Assert.True((await FailAsync(() => WriteAsync(client, "early"))).IsAuthorizationFailure);
        List<Task> records = [];
        for (int round = 0; round < 3; round++)
        {
            await admin.Admin.CreateAclAsync(WriteTopic, Token);
            await Write(1);
            _ = Write(30);
            await admin.Admin.DeleteAclsAsync([AclFilter.Of(WriteTopic)], Token);
            Assert.Equal(ErrorCode.TopicAuthorizationFailed, (await FailAsync(() => Write(1))).Code);
            _ = Write(30);
        }
        await FailAsync(() => Task.WhenAll(records));
        IEnumerable<int> acknowledged = Enumerable.Range(0, records.Count).Where(number => records[number].IsCompletedSuccessfully);
        Assert.Equal(string.Join(' ', acknowledged), await ReadAllAsync(cluster));

        Task Write(int count)
        {
            for (int i = 0; i < count; i++) records.Add(WriteAsync(client, $"{records.Count}"));
            return records[^1];
        }
    }

    [Theory]
    [InlineData("classic", ErrorCode.GroupAuthorizationFailed)]
    [InlineData("classic", ErrorCode.TopicAuthorizationFailed)]
    [InlineData("consumer", ErrorCode.GroupAuthorizationFailed)]
    [InlineData("consumer", ErrorCode.TopicAuthorizationFailed)]
    [Trait("Category", "Slow")]
    public async Task A_consumer_is_told_and_later_goes_on_behind_its_last_record(string protocol, ErrorCode expected)
    {
        Acl revoked = expected == ErrorCode.GroupAuthorizationFailed ? ReadGroup : ReadTopic;
        await using TestCluster cluster = await StartAsync(static options => options.UseAuthorizer = true);
        await using KafkaClient admin = cluster.CreateClient();
        await admin.Admin.CreateAclsAsync([ReadTopic, ReadGroup], Token);
        await using KafkaClient client = Connect(cluster, $"group.protocol={protocol}", "enable.auto.commit=false");
        await using IConsumer<string, string> consumer = client.CreateConsumer<string, string>(new() { GroupId = "g" });
        consumer.Subscribe(Topic);
        await WriteAsync(admin, "a");
        Assert.Equal("a", await ReadAsync(consumer));

        await admin.Admin.DeleteAclsAsync([AclFilter.Of(revoked)], Token);
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(5), Token); // for a heartbeat
        Assert.Equal(expected, (await FailAsync(() => ReadAsync(consumer))).Code);
        Assert.Equal(expected, (await FailAsync(() => consumer.CommitAsync(Token))).Code);

        await admin.Admin.CreateAclAsync(revoked, Token);
        await WriteAsync(admin, "b");
        Assert.Equal("b", await ReadAfterRefusalAsync(consumer));
        await consumer.CommitAsync(Token);
    }

    [Fact]
    public async Task Calls_of_the_admin_client_say_what_is_missing()
    {
        await using TestCluster cluster = await StartAsync(static options => options.UseAuthorizer = true);
        await using KafkaClient client = Connect(cluster);
        IAdminClient admin = client.Admin;
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, (await FailAsync(() => admin.DescribeTopicAsync(Topic, Token))).Code);
        Assert.Equal(ErrorCode.GroupAuthorizationFailed, (await FailAsync(() => admin.DescribeGroupAsync("g", Token))).Code);
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, (await FailAsync(() => admin.DescribeMetadataQuorumAsync(Token))).Code);
    }
}
