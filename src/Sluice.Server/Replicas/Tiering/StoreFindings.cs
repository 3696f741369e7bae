using Sluice.Metadata.Health;
using Sluice.Metadata.Images;
using Sluice.Storage.Remote;
using static System.FormattableString;

namespace Sluice.Server.Replicas.Tiering;

/// <summary>Tells operators that another cluster uses this one's folder in the store, or has used it. Runs on the vitals lane.</summary>
internal sealed class StoreFindings(TieredStorage tiering)
{
    public const string Shared = "store-shared";
    public const string UnknownTopics = "store-has-unknown-topics";

    private const string OwnUrl = "give it a sluice.remote.storage.url of its own";

    private string Folder => $"{tiering.View.Settings.RemoteStore?.ToString().TrimEnd('/')}/{tiering.View.ClusterId}/";

    public IEnumerable<NodeFinding> Find()
    {
        BrokerView view = tiering.View;
        Stranger[] alive = [.. tiering.Presence.Strangers?.All.Where(static stranger => stranger.IsAlive) ?? []];
        if (alive.Length > 0) return [DescribeOtherCluster(alive, view.Image, view.NodeId)];
        if (tiering.Sweep.FindUnknownFolders(view.Image) is not [var first, ..] folders) return [];
        return
        [
            new NodeFinding(
                UnknownTopics, view.NodeId, IsProblem: false,
                Invariant($"{Folder} has objects of {folders.Length} topics that this cluster neither has nor has deleted, such as {first}."),
                "This cluster leaves them alone. They may be the only copy of another cluster's records.",
                $"If another cluster has the same id, {OwnUrl}. If no cluster needs these folders, delete them."),
        ];
    }

    private NodeFinding DescribeOtherCluster(Stranger[] alive, MetadataImage image, int nodeId)
    {
        string cause = Invariant($"Broker {alive[0].Mark.BrokerId} of another cluster with the same id uses {Folder} too.");
        Stranger[] twins = Array.FindAll(alive, stranger => stranger.Content!.Topics.Any(id =>
            image.Topics.Find(id) is not null || image.KeptTopics.Find(id) is not null || image.DeletedTieredTopics.Contains(id)));
        if (twins.Length == 0)
        {
            return new NodeFinding(
                Shared, nodeId, IsProblem: false, cause, "They have no topic in common, and each leaves the other's objects alone.",
                $"Stop the cluster that doesn't belong there, or {OwnUrl}. Move the folders of its topics with it.");
        }

        string effect = Array.Exists(twins, static twin => twin.WasFirst)
            ? Invariant($"The other was there first. So broker {nodeId} uploads and deletes nothing of these topics, and its disks fill up.")
            : Invariant($"Broker {nodeId} was there first, and goes on. After a restart, it would upload and delete nothing of them.");
        return new NodeFinding(
            Shared, nodeId, IsProblem: true, $"{cause} Both have the same topics, as after copying disks or restoring a backup.", effect,
            $"Stop the copy before you stop the original. To run both, {OwnUrl}, with a copy of the objects.");
    }
}
