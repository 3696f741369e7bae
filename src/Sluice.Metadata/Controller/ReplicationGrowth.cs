using Sluice.Metadata.Images;
using Sluice.Metadata.Records;

namespace Sluice.Metadata.Controller;

/// <summary>
/// Leads a cluster that began with one or two brokers to the defaults of one that began with three, without a restart. New topics get a
/// replica for each broker, up to three. With the third broker, the cluster's <c>min.insync.replicas</c> becomes 2. Topics that still have
/// one replica go on taking writes, because a write never needs more replicas than its partition has.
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
        return Raise(configured, view.Image.Cluster.Brokers.Values.Count(static broker => !broker.AllDirectoriesCordoned));
    }

    /// <summary>Returns the records that raise the minimum, if that is due.</summary>
    public static IReadOnlyList<MetadataRecord> Advance(ControllerView view)
    {
        if (!view.Layers.Boolean(EnableSetting) || view.Layers.Boolean(DoneSetting)) return [];

        // A new broker that nobody can reach is demoted, and would never be in sync.
        int usable = view.Image.Cluster.Brokers.Values.Count(broker => broker.IsActive && !view.Demoted.Contains(broker.Id));
        if (usable < FullFactor) return [];

        Dictionary<string, string?> changes = [];
        if (view.Layers.Long(ConfigRecords.MinInSyncReplicas) == 1) changes[ConfigRecords.MinInSyncReplicas] = "2";
        changes[DoneSetting] = "true";
        List<MetadataRecord> records = [];
        ConfigRecords.Add(view, ConfigResource.ClusterDefault, changes, records);
        return records;
    }
}
