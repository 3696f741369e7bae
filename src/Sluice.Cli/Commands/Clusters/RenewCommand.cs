using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Engines.Membership;
using Sluice.Cli.Support.Terminals.Tables;

namespace Sluice.Cli.Commands.Clusters;

/// <summary><c>sluice cluster renew</c>.</summary>
internal sealed class RenewCommand : FriendlyCommand
{
    private readonly FolderOptions _options = new();

    public RenewCommand()
        : base("renew", "Writes new certificates for the nodes of a cluster from 'cluster init'.", SharedFlags.DryRun | SharedFlags.Output)
    {
        Add(_options.Folder);
        Remarks = "It connects to nothing, so it also works after the old ones have expired. Clients need no change.";
        Examples = [new("Renew all certificates", "sluice cluster renew")];
    }

    protected override Task<int> RunAsync(CommandRun run)
    {
        ClusterFolder folder = _options.Open(run);
        var table = new Table("node", "host", "file");
        foreach ((int id, NodePlace place) in folder.ReadNodes())
        {
            if (!run.IsDryRun) folder.IssueCertificate(id, place);
            table.Add(id, place.Host, folder.FolderOf(id).Files[NodeFolder.KeyStoreName]);
        }
        if (!run.IsDryRun) folder.ShareRoster();
        run.Print(table);
        return Task.FromResult(run.Finish(run.IsDryRun
            ? "Would replace these files."
            : $"They last {ClusterAuthority.NodeDays} days. Copy each file over that of its node, which loads it without a restart."));
    }
}
