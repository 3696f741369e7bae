using Sluice.Metadata.Controller;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Quorum;
using Sluice.Server.Quorum.Controllers;
using Sluice.Server.Requests;

namespace Sluice.Server.Admin.Cluster;

/// <summary>57 UpdateFeatures (KIP-584): changes the levels of the cluster's features.</summary>
internal sealed class UpdateFeaturesHandler(MetadataDriver driver)
    : ControllerHandler<UpdateFeaturesRequest, UpdateFeaturesResponse>(driver)
{
    public override ApiKey Key => ApiKey.UpdateFeatures;

    protected override ControllerResult<UpdateFeaturesResponse> Decide(ControllerTurn turn, UpdateFeaturesRequest request, short version)
    {
        // An observer that is a broker is judged by that registration.
        HashSet<int> observers = [.. (turn.DescribeQuorum()?.Observers ?? []).Select(static observer => observer.Key.Id)];
        observers.ExceptWith(turn.Controller.Image.Cluster.Brokers.Keys);
        ControllerResult<UpdateFeaturesResponse> result = turn.Controller.Configs.UpdateFeatures(
            request, version, turn.KRaftVersion, hasLeft: id => turn.Voters.Find(id) is null && !observers.Contains(id));
        return result.KRaftVersion is not { } raised || turn.CanRaiseKRaftVersion(raised) ? result : new([], new()
        {
            ErrorCode = (short)ErrorCode.InvalidUpdateVersion,
            ErrorMessage = "The kraft.version can't be raised yet: every voter must support it, and must have told the leader so.",
        });
    }

    protected override UpdateFeaturesResponse Refuse(UpdateFeaturesRequest request, ErrorCode error) =>
        new() { ErrorCode = (short)error, ErrorMessage = error.Message() };
}
