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

    private int NodeId => tiering.View.NodeId;

    private string Folder => $"{tiering.View.Settings.RemoteStore?.ToString().TrimEnd('/')}/{tiering.View.ClusterId}/";

    public IEnumerable<NodeFinding> Find()
    {
        MetadataImage image = tiering.View.Image;
        Stranger[] others = [.. tiering.Presence.Strangers?.All.Where(static one => one is { HasShownLife: true, IsGone: false }) ?? []];
        if (Array.FindAll(others, other => SharesTopics(other, image)) is [_, ..] twins) return [DescribeCopy(twins)];
        if (Array.Find(others, static other => other.IsAlive) is { } alive) return [DescribeOtherCluster(alive)];
        return tiering.Sweep.FindUnknownFolders(image) is [_, ..] folders ? [DescribeUnknown(folders)] : [];
    }

    private static bool SharesTopics(Stranger other, MetadataImage image) => other.Content!.Topics.Any(id =>
        image.Topics.Find(id) is not null || image.KeptTopics.Find(id) is not null || image.DeletedTieredTopics.Contains(id));

    private NodeFinding DescribeUnknown(string[] folders) => new(
        UnknownTopics, NodeId, IsProblem: false,
        Invariant($"{Folder} has topics that this cluster neither has nor has deleted: {folders.Length}, such as {folders[0]}."),
        "This cluster leaves them alone. They may be the only copy of another cluster's records.",
        $"If another cluster has the same id, {OwnUrl}. If no cluster needs these folders, delete them.");

    private NodeFinding DescribeOtherCluster(Stranger other) => new(
        Shared, NodeId, IsProblem: false, DescribeCause(other), "They have no topic in common, and each leaves the other's objects alone.",
        $"Stop the cluster that doesn't belong there, or {OwnUrl}. Move the folders of its topics with it.");

    private NodeFinding DescribeCopy(Stranger[] twins) => new(
        Shared, NodeId, IsProblem: true, $"{DescribeCause(twins[0])} Both have the same topics, as after copying disks or a restore.",
        Array.Exists(twins, static twin => twin.WasFirst)
            ? Invariant($"Broker {NodeId} came later, so it uploads and deletes nothing of these topics, and its disks fill up.")
            : Invariant($"Broker {NodeId} was there first, and goes on. After a restart, it would upload and delete nothing of them."),
        $"Stop the copy, or {OwnUrl}, with a copy of the objects. A broker that came later goes on within an hour, or after a restart.");

    private string DescribeCause(Stranger other) =>
        Invariant($"Broker {other.Mark.BrokerId} of another cluster with the same id uses {Folder} too.");
}
