using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Server.Authorization;
using Sluice.Server.Network;

namespace Sluice.Server.Requests.Handlers;

/// <summary>
/// 22 InitProducerId (KIP-98, KIP-360): gives an idempotent producer a new id. Transactional producers are refused, as by a Kafka node that
/// has no transaction coordinator.
/// </summary>
internal sealed class InitProducerIdHandler(ProducerIdAllocator ids) : RequestHandler<InitProducerIdRequest>
{
    public override ApiKey Key => ApiKey.InitProducerId;

    protected override void Handle(RequestContext context, BrokerView view, InitProducerIdRequest request)
    {
        Access access = view.AccessOf(context);
        if (request.TransactionalId is not null && !access.Allows(AclResourceType.TransactionalId, request.TransactionalId))
            context.Respond(Refuse(ErrorCode.TransactionalIdAuthorizationFailed));
        else if (request.TransactionalId is null && !access.AllowsAnyTopic() && !access.AllowsCluster())
            context.Respond(Refuse(ErrorCode.ClusterAuthorizationFailed));
        else if ((request.ProducerId < 0) != (request.ProducerEpoch < 0))
            context.Respond(Refuse(ErrorCode.InvalidRequest));
        else if (request.TransactionalId is { } transactionalId)
            context.Respond(Refuse(transactionalId.Length == 0 ? ErrorCode.InvalidRequest : ErrorCode.NotCoordinator));
        else
            ids.Allocate(id => context.CloseIfFails(given => context.Respond(Respond(given)), id));
    }

    private static InitProducerIdResponse Respond(long? id) => id is { } given
        ? new InitProducerIdResponse { ProducerId = given, ProducerEpoch = 0 }
        : Refuse(ErrorCode.CoordinatorLoadInProgress);

    private static InitProducerIdResponse Refuse(ErrorCode error) =>
        new() { ErrorCode = (short)error, ProducerId = -1, ProducerEpoch = -1 };
}
