using System.Globalization;
using Sluice.Base;
using Sluice.Metadata.Features;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Runs;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Changes the rules of replication while the cluster works: <c>min.insync.replicas</c>, the retention, and the levels of features, as in
/// an upgrade. The controller may refuse any of it.
/// </summary>
internal sealed class RuleAdmin(ClusterWorld world, string name, bool hasRetention) : ClusterClient(world, name)
{
    private const int Turns = 40;
    private const sbyte Upgrade = 1;
    private const sbyte SafeDowngrade = 2;

    public static UpdateFeaturesRequest CreateUpdate(string feature, int level, bool isLower) => new()
    {
        FeatureUpdates = [new() { Feature = feature, MaxVersionLevel = (short)level, UpgradeType = isLower ? SafeDowngrade : Upgrade }],
        TimeoutMs = 3000,
    };

    protected override void Act()
    {
        if (World.Random.NextInt(Turns) > 0 || World.NewestImage is not { } image) return;
        switch (World.Random.NextInt(6))
        {
            case 0 when image.Features.MetadataVersion < MetadataVersions.Latest:
                int missing = MetadataVersions.Latest - image.Features.MetadataVersion;
                ChangeFeature(FeaturesImage.MetadataVersionName, MetadataVersions.Latest - World.Random.NextInt(missing));
                break;
            case 1:
                ChangeFeature(FeaturesImage.EligibleLeaderReplicasName, World.Random.NextInt(2));
                break;
            case 2:
                ChangeFeature(FeatureCatalog.KRaftVersion, 1);
                break;
            case 3 when hasRetention:
                ChangeSetting("retention.ms", 100 + World.Random.NextInt(10_000));
                break;
            default:
                ChangeSetting("min.insync.replicas", 1 + World.Random.NextInt(3));
                break;
        }
    }

    private void ChangeFeature(string feature, int level)
    {
        UpdateFeaturesRequest request = CreateUpdate(feature, level, isLower: level == 0);
        Ask<UpdateFeaturesResponse>(AnyBroker(), ApiKey.UpdateFeatures, 2, request, response =>
            OnResponse(feature, level, response.ErrorCode, Counter.FeatureChanges));
    }

    private void ChangeSetting(string setting, int value)
    {
        var changed = new IncrementalAlterConfigsRequestResource
        {
            ResourceType = (sbyte)ConfigResourceType.Topic, ResourceName = ClusterPlan.Topic,
        };
        changed.Configs.Add(new() { Name = setting, Value = value.ToString(CultureInfo.InvariantCulture) });
        Ask<IncrementalAlterConfigsResponse>(
            AnyBroker(), ApiKey.IncrementalAlterConfigs, 1, new IncrementalAlterConfigsRequest { Resources = [changed] },
            response => OnResponse(setting, value, response.Responses[0].ErrorCode, Counter.SettingChanges));
    }

    private void OnResponse(string what, int value, short error, Counter counter)
    {
        World.Trace.Add($"{Name} asks for {what} = {value}: {(ErrorCode)error}");
        if (error == 0) World.Tally.Count(counter);
    }
}
