using Sluice.Metadata.Controller;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Quorum;
using Sluice.Server.Quorum.Controllers;
using Sluice.Server.Requests;

namespace Sluice.Server.Admin.Cluster;

/// <summary>94 UnregisterController: removes the registration of a controller.</summary>
internal sealed class UnregisterControllerHandler(MetadataDriver driver)
    : ControllerHandler<UnregisterControllerRequest, UnregisterControllerResponse>(driver)
{
    public override ApiKey Key => ApiKey.UnregisterController;

    protected override ControllerResult<UnregisterControllerResponse> Decide(
        ControllerTurn turn, UnregisterControllerRequest request, short version)
    {
        // A leader that was just taken out of the quorum is about to resign, and the next one can unregister it.
        bool isResigning = request.ControllerId == turn.Controller.View.Settings.NodeId && turn.Voters.Find(request.ControllerId) is null;
        return isResigning ? new([], Refuse(request, ErrorCode.NotController)) : turn.Controller.Brokers.UnregisterController(request);
    }

    protected override UnregisterControllerResponse Refuse(UnregisterControllerRequest request, ErrorCode error) =>
        new() { ErrorCode = (short)error, ErrorMessage = error.Message() };
}
