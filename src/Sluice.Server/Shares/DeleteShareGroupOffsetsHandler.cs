using Sluice.Coordination.Groups;
using Sluice.Coordination.Shards;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Groups;
using Sluice.Server.Network;
using Sluice.Server.Replicas;
using Sluice.Server.Shares.DeadLetters;

namespace Sluice.Server.Shares;

/// <summary>92 DeleteShareGroupOffsets (KIP-932): lets a share group without members forget topics.</summary>
internal sealed class DeleteShareGroupOffsetsHandler(GroupCoordinator coordinator, ShareDelivery delivery)
    : ShareOffsetsHandler<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>(coordinator)
{
    public override ApiKey Key => ApiKey.DeleteShareGroupOffsets;

    protected override void Handle(RequestContext context, BrokerView view, DeleteShareGroupOffsetsRequest request)
    {
        if (request.GiveUp.Topic.Length == 0)
        {
            base.Handle(context, view, request);
            return;
        }
        request.Topics = []; // They would be kept without being counted.
        ShareLoop loop = delivery.LoopOf(request.GroupId);
        loop.Lane.Post(new GiveUpOperation(loop, context, request, view.AccessOf(context)));
    }

    protected override string GroupOf(DeleteShareGroupOffsetsRequest request) => request.GroupId;

    protected override void Decide(
        GroupShard shard, PendingRequest<DeleteShareGroupOffsetsResponse> to, DeleteShareGroupOffsetsRequest request, Decision decision) =>
        shard.ShareOffsets.Delete(to, request, decision);

    protected override DeleteShareGroupOffsetsResponse Refuse(DeleteShareGroupOffsetsRequest request, ErrorCode error) =>
        new() { ErrorCode = (short)error, ErrorMessage = error.Message() };
}
