using Sluice.Cli.Commands.Contexts;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Engines.Membership;
using Sluice.Cli.Support.Clients;
using Sluice.Cli.Support.Terminals;

namespace Sluice.Cli.Commands.Clusters;

/// <summary><c>sluice cluster add</c>.</summary>
internal sealed class AddCommand : FriendlyCommand
{
    private readonly FolderOptions _options = new();

    public AddCommand()
        : base("add", "Writes folders for more nodes of a running cluster from 'cluster init'.", SharedFlags.DryRun | SharedFlags.Output)
    {
        Shared.BootstrapServer.Description = "A broker, or several with commas. Default: those in the folder's admin.properties.";
        Add(_options.Hosts);
        Add(_options.Folder);
        Add(Shared.BootstrapServer);
        Add(Shared.CommandConfig);
        Add(Shared.ClientSettings);
        Remarks = "New nodes are also controllers until there are five. No other node needs a change or a restart.";
        Examples = [new("Prepare two more machines", "sluice cluster add kafka4 kafka5")];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        ClusterFolder folder = _options.Open(run);
        (ClusterDescription cluster, MetadataQuorum quorum) = await DescribeAsync(run, folder);
        NodePlace[] existing = [.. cluster.Brokers.Select(static broker => new NodePlace(broker.Host, broker.Port, broker.Rack))];
        NodePlace[] places = NodePlace.ParseAll(run.Get(_options.Hosts), existing);
        await HostLookup.WarnOfUnknownAsync(run.Terminal, places.Select(static place => place.Host));
        SortedDictionary<int, NodePlace> written = folder.ReadNodes();
        int[] members = [.. cluster.Brokers.Select(static broker => broker.Id), .. quorum.Voters.Select(static voter => voter.Id)];
        var absent = written.ExceptBy(members, static node => node.Key);
        int lastId = members.Concat(written.Keys).Max();
        NewNode[] nodes = [.. NewNode.Plan(places, lastId, quorum.Voters.Count).Select(node => node.KeepEarlierId(absent))];
        if (!run.IsDryRun)
        {
            // The cluster runs, so a folder that is copied again from here must not found it again.
            foreach (int id in written.Keys) folder.FolderOf(id).ForbidFounding();
            IEnumerable<NodeEndpoint> controllers = quorum.Voters.SelectMany(static voter => voter.Endpoints.Take(1));
            folder.Add(nodes, controllers.Select(static endpoint => HumanText.FormatAddress(endpoint.Host, endpoint.Port)));
            UpdateLogins(run, folder, string.Join(',', existing.Concat(places).Select(static place => place.ClientAddress)));
        }
        run.Print(FolderOptions.ToTable(folder, nodes, "--join"));
        if (GrowingCluster.Advise(existing.Length, existing.Length + nodes.Length) is { } advice) run.Warn(advice);
        return run.Finish(run.IsDryRun
            ? "Would write these folders."
            : "Copy each folder to its machine, and start it there. Later starts need no flag.");
    }

    private static async Task<(ClusterDescription, MetadataQuorum)> DescribeAsync(CommandRun run, ClusterFolder folder)
    {
        ClientProperties login = run.ReadClientFlags();
        string? origin = login.Values.ContainsKey(ChosenCluster.AddressSetting) ? null : folder.LoginFile;
        foreach ((string name, string value) in folder.ReadLogin()) login.SetDefault(name, value);
        login.SetDefault(ChosenCluster.AddressSetting, ChosenCluster.DefaultAddress);
        var chosen = new ChosenCluster(login, origin) { Waits = run.Terminal.Waits };
        await using KafkaClient client = await chosen.ConnectAsync<ClientConfig>(run.Terminal);
        ClusterDescription cluster = await client.Admin.DescribeClusterAsync();
        return cluster.Id == folder.ClusterId
            ? (cluster, await client.Admin.DescribeMetadataQuorumAsync())
            : throw new CommandFailedException($"{chosen.Address} is the cluster {cluster.Id}, but the folder is for {folder.ClusterId}.");
    }

    /// <summary>The login and its contexts must still find the cluster when all of its first nodes have been replaced.</summary>
    private static void UpdateLogins(CommandRun run, ClusterFolder folder, string addresses)
    {
        Dictionary<string, string> old = folder.ReadLogin(), login = new(old) { [ChosenCluster.AddressSetting] = addresses };
        folder.WriteLogin(login);
        var contexts = new ContextStore(run.Terminal.GetVariable);
        foreach (string name in contexts.List())
        {
            if (contexts.Read(name).ToHashSet().SetEquals(old)) contexts.Write(name, login);
        }
    }
}
