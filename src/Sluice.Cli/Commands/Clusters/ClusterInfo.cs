using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Groups;
using Sluice.Cli.Commands.Lookups;
using Sluice.Cli.Support.Terminals.Tables;
using Sluice.Metadata.Features;
using Sluice.Metadata.Images;

namespace Sluice.Cli.Commands.Clusters;

/// <summary><c>sluice cluster info</c>.</summary>
internal sealed class ClusterInfo : FriendlyCommand
{
    public ClusterInfo()
        : base("info", "Shows which cluster is used, and how large it is.", SharedFlags.Cluster | SharedFlags.Output)
    {
        Examples =
        [
            new("See which cluster commands use", "sluice cluster info"),
            new("Look at another", "sluice cluster info -b kafka1:9092"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        ChosenCluster chosen = run.ChooseCluster();
        await using KafkaClient client = await chosen.ConnectAsync<ClientConfig>(run.Terminal);
        IAdminClient admin = client.Admin;
        Task<MetadataQuorum?> quorum = run.TryReadAsync("controllers", admin.DescribeMetadataQuorumAsync);
        var groups = run.TryReadAsync("groups", run.ListGroupsAsync(run.WithoutWaiting(admin)));
        ClusterDescription cluster = await admin.DescribeClusterAsync();
        List<TopicDescription> topics = [.. (await admin.DescribeAllTopicsAsync()).Where(static topic => !topic.IsInternal)];
        FeatureLevels? version = (await admin.DescribeFeaturesAsync()).Features.GetValueOrDefault(FeaturesImage.MetadataVersionName);
        run.Print(Table.OfDetails(
            ("id", cluster.Id),
            ("address", (Cell)chosen.Address with { Text = chosen.Describe() }),
            ("metadataVersion", version is null ? null : MetadataVersions.Name(version.Current)),
            ("brokers", Cell.List(cluster.Brokers.Select(static broker => broker.Id))),
            ("controllers", Cell.List((await quorum)?.Voters.Select(static voter => voter.Id).Order() ?? Enumerable.Empty<int>())),
            ("activeController", (await quorum)?.LeaderId),
            ("topics", Cell.Count(topics.Count)),
            ("partitions", Cell.Count(topics.Sum(static topic => topic.Partitions.Count))),
            ("groups", Cell.Count(await groups is { Gap: null } all ? all.Groups.Count : null))));
        return ExitCode.Ok;
    }
}
