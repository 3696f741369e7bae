using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Xunit;

namespace Sluice.Tests.Client.Administration;

/// <summary>Calls for the group "g", which has offsets in topic "a" and is coordinated by the only broker.</summary>
public class GroupCallsTests
{
    private static readonly ConsumerGroupDescribeResponse NoConsumerGroup = new()
    {
        Groups = [new() { GroupId = "g", ErrorCode = (short)ErrorCode.GroupIdNotFound }],
    };

    [Fact]
    public async Task Share_groups_are_described()
    {
        var classic = new DescribeGroupsResponse { Groups = [new() { GroupId = "g", ErrorCode = (short)ErrorCode.GroupIdNotFound }] };
        var share = new ShareGroupDescribeResponse
        {
            Groups = [new() { GroupId = "g", GroupState = "Stable", Members = [new() { MemberId = "m", RackId = "r" }] }],
        };
        await RunAsync(
            key => key == ApiKey.DescribeGroups ? classic : share,
            static async admin =>
            {
                GroupDescription group = await admin.DescribeGroupAsync("g");
                Assert.Equal((GroupKind.Share, GroupState.Stable), (group.Kind, group.State));
                Assert.Equal("r", Assert.Single(group.Members).Rack);
            });
    }

    [Theory]
    [InlineData(0, null)]
    [InlineData(1, "The group \"g\" has members (1). Stop its consumers first.")]
    public async Task A_group_goes_to_the_first_record_since_a_time_or_to_the_end(int members, string? obstacle)
    {
        IEnumerable<DescribeGroupsResponseMember> all = Enumerable.Range(0, members).Select(static _ => new DescribeGroupsResponseMember());
        var classic = new DescribeGroupsResponse { Groups = [new() { GroupId = "g", GroupState = "Stable", Members = [.. all] }] };
        int lookups = 0;
        int commits = 0;
        await RunAsync(
            key => key switch
            {
                ApiKey.DescribeTopicPartitions => new DescribeTopicPartitionsResponse
                {
                    Topics = [new() { Name = "a", Partitions = [new(), new() { PartitionIndex = 1 }] }],
                },
                // The ends must be asked for first, or records that arrive in between would be skipped.
                ApiKey.ListOffsets when ++lookups == 1 => Offsets(new() { Offset = 7 }, new() { PartitionIndex = 1, Offset = 9 }),
                ApiKey.ListOffsets => Offsets(new() { Offset = 5 }, new() { PartitionIndex = 1 }),
                ApiKey.OffsetFetch => new OffsetFetchResponse
                {
                    Groups = [new() { GroupId = "g", Topics = [new() { Name = "a", Partitions = [new() { CommittedOffset = 2 }] }] }],
                },
                ApiKey.DescribeGroups => classic,
                _ => Committed(++commits),
            },
            async admin =>
            {
                OffsetResetPlan plan = await admin.PlanOffsetResetAsync("g", ["a"], DateTimeOffset.UnixEpoch);
                (TopicPartition, Offset, Offset)[] expected = [(new("a", 0), 2, 5), (new("a", 1), Offset.Unset, 9)];
                Assert.Equal(expected, plan.Changes);
                Assert.Equal(obstacle, plan.BlockedBecause);
                Assert.Equal(0, commits);
                await plan.ApplyAsync();
                Assert.Equal(1, commits);
            });
    }

    private static ListOffsetsResponse Offsets(params ListOffsetsResponsePartition[] partitions) =>
        new() { Topics = [new() { Name = "a", Partitions = [.. partitions] }] };

    private static OffsetCommitResponse Committed(int commits)
    {
        Assert.Equal(1, commits);
        return new OffsetCommitResponse { Topics = [new() { Name = "a", Partitions = [new(), new() { PartitionIndex = 1 }] }] };
    }

    /// <param name="respond">Responds to what isn't the same for all groups.</param>
    /// <param name="call">The call to test.</param>
    private static Task RunAsync(Func<ApiKey, IMessage?> respond, Func<IAdminClient, Task> call)
    {
        var cluster = new MetadataResponse
        {
            Brokers = [new() { Host = "first", Port = 1 }],
            Topics = [new() { Name = "a", Partitions = [new(), new() { PartitionIndex = 1 }] }],
        };
        var coordinator = new FindCoordinatorResponse { Coordinators = [new() { Key = "g", Host = "first", Port = 1 }] };
        var brokers = new ScriptedBrokers((_, key) => key switch
        {
            ApiKey.Metadata => cluster,
            ApiKey.FindCoordinator => coordinator,
            ApiKey.ConsumerGroupDescribe => NoConsumerGroup,
            _ => respond(key),
        });
        return ScriptedAdmin.RunAsync(brokers, call);
    }
}
