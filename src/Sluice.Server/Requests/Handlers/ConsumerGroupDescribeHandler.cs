using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Coordinators;
using Sluice.Server.Network;

namespace Sluice.Server.Requests.Handlers;

/// <summary>69 ConsumerGroupDescribe (KIP-848): describes consumer groups with their members and assignments.</summary>
internal sealed class ConsumerGroupDescribeHandler(GroupCoordinator coordinator) : RequestHandler<ConsumerGroupDescribeRequest>
{
    private const long BytesOfEntry = 150;

    public override ApiKey Key => ApiKey.ConsumerGroupDescribe;

    protected override void Handle(RequestContext context, BrokerView view, ConsumerGroupDescribeRequest request) =>
        coordinator.SubmitAll<string, ConsumerGroupDescribeResponseGroup>(
            context, [.. request.GroupIds.Distinct(StringComparer.Ordinal)], id => GroupCoordinator.PartitionOf(id, view.Image),
            (id, onDescribed) => new GroupCall<ConsumerGroupDescribeResponseGroup>(
                context,
                (shard, to, decision) => decision.Respond(to, shard.Administration.DescribeConsumerGroup(id, decision)),
                error => new ConsumerGroupDescribeResponseGroup
                {
                    GroupId = id, ErrorCode = (short)error, ErrorMessage = error.Message(), GroupState = "", AssignorName = "",
                },
                group =>
                {
                    bool isWanted = request.IncludeAuthorizedOperations && group.ErrorCode == 0;
                    if (isWanted) group.AuthorizedOperations = AuthorizedOperations.Group;
                    onDescribed(group);
                })
            {
                BytesOf = static group => group.Members.Sum(static one => BytesOf(one.Assignment) + BytesOf(one.TargetAssignment)),
            },
            groups => context.Respond(new ConsumerGroupDescribeResponse { Groups = [.. groups] }));

    private static long BytesOf(ConsumerGroupDescribeResponseAssignment assignment) =>
        BytesOfEntry + assignment.TopicPartitions.Sum(static topic => BytesOfEntry + (sizeof(int) * (long)topic.Partitions.Count));
}
