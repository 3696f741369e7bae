using Sluice.Base.Lanes;
using Sluice.Metadata.Controller;
using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Server.Controllers;

namespace Sluice.Server.Registration;

/// <summary>Registers this node as a controller (KIP-919), so that administrators can find it.</summary>
/// <param name="registration">Creates the request.</param>
/// <param name="onResponse">Gets the result.</param>
/// <param name="onRefused">Called if no controller has decided.</param>
internal sealed class ControllerRegistration(
    NodeRegistration registration, Action<ErrorCode, Lane> onResponse, Action<Lane> onRefused)
    : NodeRequest<ControllerRegistrationRequest, ControllerRegistrationResponse>(ApiKey.ControllerRegistration)
{
    protected override ControllerRegistrationRequest Create() => registration.CreateControllerRequest();

    protected override ControllerResult<ControllerRegistrationResponse> Decide(
        ControllerTurn turn, ControllerRegistrationRequest request) => turn.Controller.Brokers.RegisterController(request);

    public override void OnResponse(ControllerRegistrationResponse response, Lane lane) => onResponse((ErrorCode)response.ErrorCode, lane);

    public override void OnRefused(ErrorCode error, Lane lane) => onRefused(lane);
}
