using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Engines.Membership;
using Sluice.Cli.Support.Terminals.Tables;

namespace Sluice.Cli.Commands.Clusters;

/// <summary>What the commands share that work on a <see cref="ClusterFolder"/>.</summary>
internal sealed class FolderOptions
{
    private const string DefaultFolder = "sluice-cluster";

    public Argument<string[]> Hosts { get; } = new("HOST")
    {
        Arity = ArgumentArity.OneOrMore,
        Description = "A machine, as clients and nodes reach it: HOST[:PORT][/RACK]. The default port is 9092.",
    };

    public Option<string?> Folder { get; } = new("--dir")
    {
        HelpName = "FOLDER", Description = $"The folder with the cluster's files. Default: {DefaultFolder}.",
    };

    /// <summary>Lists new nodes, each with the command that starts it.</summary>
    public static Table ToTable(ClusterFolder folder, NewNode[] nodes, string flag)
    {
        var table = new Table("node", "address", "roles", "folder", "start");
        foreach (NewNode node in nodes)
        {
            string path = folder.FolderOf(node.Id).Location;
            table.Add(node.Id, node.Place.ClientAddress, "broker,controller", path, $"sluice server {Path.GetFileName(path)} {flag}");
        }
        return table;
    }

    public string ReadPath(CommandRun run) =>
        (run.Get(Folder) ?? DefaultFolder) is [_, ..] path ? path : throw CommandFailedException.Usage("The name of the folder is empty.");

    /// <summary>Returns the folder of a cluster. Without <c>--dir</c>, it is null unless the default folder is that one.</summary>
    public ClusterFolder? FindFor(CommandRun run, string? clusterId)
    {
        if (run.Get(Folder) is null)
            return new ClusterFolder(DefaultFolder) is { Exists: true } own && IsFor(own) ? own : null;
        ClusterFolder folder = Open(run);
        return IsFor(folder)
            ? folder
            : throw new CommandFailedException($"This is the cluster {clusterId}, but {ReadPath(run)} is for {folder.ClusterId}.");

        bool IsFor(ClusterFolder candidate) => ClusterLineage.AreRelated(candidate.ClusterId, clusterId);
    }

    public ClusterFolder Open(CommandRun run) => new ClusterFolder(ReadPath(run)) is { Exists: true } folder
        ? folder
        : throw CommandFailedException.NotFound($"{ReadPath(run)} is not a folder from 'sluice cluster init'.\n"
            + "Name that with --dir. For a cluster that was set up in another way, see docs/operate/scaling.md.");
}
