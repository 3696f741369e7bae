using Sluice.Cli.Engines.Membership;
using Sluice.Server.Hosting.Formatting;
using Sluice.Server.Settings;
using Sluice.Storage.Disks;
using Sluice.Storage.Logs;

namespace Sluice.Cli.Hosting;

/// <summary>Formats the directories of a node that has a <see cref="NodeFolder"/>.</summary>
internal static class FolderStorage
{
    /// <summary>A folder founds a cluster only once, even if the flag for that stays in a script.</summary>
    public static void Prepare(NodeFolder folder, BrokerSettings settings, FirstStart start)
    {
        IDisk disk = Machine.Disk(settings);
        string metadata = settings.Disk.MetadataLogDir;
        if (start == FirstStart.Join || LogDirectoryIdentity.Read(disk, metadata) is null)
        {
            FormatRequest request = start switch
            {
                FirstStart.Join => folder.ReadJoining(),
                FirstStart.NewCluster when folder.MayFound => folder.ReadFounding(settings.NodeId),
                _ => throw new CommandFailedException(Advise(folder, metadata)),
            };
            DevelopmentStorage.CreateFormatter(settings).Format(request, TextWriter.Null);
            if (start == FirstStart.NewCluster) EndFounding(folder, settings);
        }
    }

    /// <summary>A node that joins calls this only when it has found its cluster, because <c>--join</c> may have been a mistake.</summary>
    public static void EndFounding(NodeFolder folder, BrokerSettings settings)
    {
        folder.ForbidFounding();
        Machine.Disk(settings).SyncDirectory(Path.GetFullPath(folder.Location));
    }

    private static string Advise(NodeFolder folder, string directory) => folder.MayFound
        ? $"Log directory {directory} is not formatted. If the cluster has never run, add --new-cluster. Otherwise add --join."
        : $"Log directory {directory} is not formatted, and the cluster was founded already. Is the disk mounted?\n"
            + "If the node or its disk is new, start it with --join. It then copies what it needs from the others.";
}
