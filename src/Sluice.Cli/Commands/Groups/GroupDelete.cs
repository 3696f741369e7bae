using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Lookups;
using Sluice.Inspection.Undoing;

namespace Sluice.Cli.Commands.Groups;

/// <summary><c>sluice group delete</c> and <c>sluice share-group delete</c>.</summary>
internal sealed class GroupDelete : FriendlyCommand
{
    private readonly Argument<string[]> _groups = new("GROUP")
    {
        Description = "The name of a group. Its consumers must be stopped.", Arity = ArgumentArity.OneOrMore,
    };

    private readonly GroupScope _scope;

    public GroupDelete(GroupScope scope)
        : base("delete", "Deletes groups with their offsets. The records stay.", SharedFlags.Cluster | SharedFlags.DryRun | SharedFlags.Yes)
    {
        _scope = scope;
        Add(_groups);
        Examples =
        [
            new("Delete a group, after a question", $"{scope.Command} delete billing"),
            new("Delete two in a script", $"{scope.Command} delete billing shipping --yes"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        string[] names = [.. run.Get(_groups).Distinct()];
        await using KafkaClient client = await run.ConnectAsync();
        GroupDescription[] groups = [.. (await client.Admin.RequireGroupsAsync(names)).Select(_scope.Require)];
        foreach (string obstacle in groups.Select(GroupCommands.FindObstacle).OfType<string>()) run.RefuseUnlessDryRun(obstacle);
        string loss = string.Join(", and ", names.Select(static name => $"the group \"{name}\" with its offsets"));
        if (run.IsDryRun) return run.Finish($"Would delete {loss}.");
        bool?[] recorded = await Task.WhenAll(groups.DistinctBy(static group => group.CoordinatorId)
            .Select(group => OffsetUndo.IsRecordedAsync(run.WithoutWaiting(client.Admin), group)));
        bool? areRecorded = recorded.Contains(false) ? false : recorded.Contains(null) ? null : true;
        run.Confirm($"This deletes {loss}. {UndoHints.PromiseGroupUndo(areRecorded)}");
        IReadOnlyList<AdminResult<string>> results = await client.Admin.DeleteGroupsAsync(names);
        foreach (var deleted in results.Where(static one => one.Error is null))
        {
            run.Say($"Deleted the group \"{deleted.Item}\".");
            if (areRecorded == true) run.Say($"To get its offsets back: {UndoHints.NameGroupUndo(deleted.Item)}");
        }
        return run.Report(results);
    }
}
