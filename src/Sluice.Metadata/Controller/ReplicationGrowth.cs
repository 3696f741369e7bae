using Sluice.Metadata.Images;
using Sluice.Metadata.Records;

namespace Sluice.Metadata.Controller;

/// <summary>
/// Leads a cluster that began with one or two brokers to the defaults of one that began with three, without a restart. New topics get a
/// replica for each broker, up to three. With the third broker, the cluster's <c>min.insync.replicas</c> becomes 2. Topics that still have
/// one replica go on taking writes, because a write never needs more replicas than its partition has. Topics with two
/// replicas would refuse writes during each restart, so the minimum waits until they have three.
/// </summary>
internal static class ReplicationGrowth
{
    public const string EnableSetting = "sluice.replication.growth.enable";
    public const int FullFactor = 3;

    /// <summary>With this note the minimum is raised once, so an operator can lower it again.</summary>
    private const string DoneSetting = "sluice.replication.growth.done";

    /// <summary>Returns the replication factor of a new topic that names none.</summary>
    /// <param name="configured">What the settings say.</param>
    /// <param name="brokers">How many brokers can get replicas.</param>
    public static int Raise(int configured, int brokers) => Math.Max(configured, Math.Min(FullFactor, brokers));

    public static int RaiseDefault(ControllerView view, int configured)
    {
        if (!view.Layers.Boolean(EnableSetting)) return configured;

        // A broker that restarts counts. One that has never worked, as with a misspelt host, must stay easy to remove.
        return Raise(configured, view.Image.Cluster.Brokers.Values.Count(broker =>
            !broker.AllDirectoriesCordoned && (IsUsable(view, broker) || view.Image.Topics.CountReplicas(broker.Id) > 0)));
    }

    /// <summary>Returns the records that raise the minimum, if that is due.</summary>
    public static IReadOnlyList<MetadataRecord> Advance(ControllerView view)
    {
        if (!view.Layers.Boolean(EnableSetting) || view.Layers.Boolean(DoneSetting)) return [];
        if (view.Image.Cluster.Brokers.Values.Count(broker => IsUsable(view, broker)) < FullFactor) return [];
        if (view.Image.Topics.FindAll(PartitionTrait.TwoReplicas).Any(topic => InheritsMinimum(view, topic))) return [];

        Dictionary<string, string?> changes = [];
        if (view.Layers.Long(ConfigRecords.MinInSyncReplicas) == 1) changes[ConfigRecords.MinInSyncReplicas] = "2";
        changes[DoneSetting] = "true";
        List<MetadataRecord> records = [];
        ConfigRecords.Add(view, ConfigResource.ClusterDefault, changes, records);
        return records;
    }

    /// <summary>A new broker that nobody can reach is demoted, and would never be in sync.</summary>
    private static bool IsUsable(ControllerView view, BrokerImage broker) => broker.IsActive && !view.Demoted.Contains(broker.Id);

    private static bool InheritsMinimum(ControllerView view, TopicImage topic) =>
        view.Image.Configs.Value(ConfigResource.Topic(topic.Name), ConfigRecords.MinInSyncReplicas) is null;
}
