using Sluice.Base;
using Sluice.Metadata.Features;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;

namespace Sluice.Simulation.Transactions;

/// <summary>Sets the level of <c>transaction.version</c> once, or lowers and raises it again and again.</summary>
internal sealed class VersionAdmin(ClusterWorld world, TransactionModel model) : ClusterClient(world, "version-admin")
{
    protected override void Act()
    {
        short level = model.Image.Features.Level(FeatureCatalog.TransactionVersion);
        if (model.Plan.ChangesVersion ? World.Random.NextInt(400) > 0 : level == model.Plan.Version) return;
        UpdateFeaturesRequest request = RuleAdmin.CreateUpdate(FeatureCatalog.TransactionVersion, level == 2 ? 1 : 2, isLower: level == 2);
        Ask<UpdateFeaturesResponse>(AnyBroker(), ApiKey.UpdateFeatures, 2, request, response =>
        {
            if (response.ErrorCode == 0) World.Tally.Count(Counter.FeatureChanges);
        });
    }
}
