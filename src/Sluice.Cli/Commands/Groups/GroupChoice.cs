using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Lookups;
using Sluice.Cli.Support.Terminals;
using Sluice.Inspection;
using Sluice.Inspection.Groups;

namespace Sluice.Cli.Commands.Groups;

/// <summary>
/// Finds the groups that names and patterns stand for. A group may have any name, so a word is a pattern only if no group is called so.
/// </summary>
internal sealed class GroupChoice(CommandRun run, IAdminClient admin, GroupScope scope)
{
    public const string Help = "The name of a group, or a pattern such as 'tmp-*'.";

    private readonly HashSet<string> _named = [];
    private GroupCensus? _census;
    private bool _hasLeftOut;

    /// <summary>True once a word was taken for a pattern.</summary>
    public bool HasPattern { get; private set; }

    /// <summary>Fails if a word stands for no group.</summary>
    public async Task<GroupDescription[]> FindAsync(params string[] words)
    {
        List<GroupDescription> matches = [];
        foreach (string word in words)
        {
            GroupDescription[]? found = await TryMatchAsync(word);
            if (found is []) throw NoMatch(word);
            if (found is null) _named.Add(word);
            else matches.AddRange(found);
        }
        GroupDescription[] named = await admin.RequireGroupsAsync(words.Intersect(_named));
        return [.. named.Select(scope.Require).UnionBy(matches, static group => group.Id)];
    }

    /// <summary>Returns the groups that a pattern matches, or null if the word is a name.</summary>
    public async Task<GroupDescription[]?> TryMatchAsync(string word)
    {
        if (!NamePattern.IsPattern(word)) return null;
        if (await IsNameAsync(word))
        {
            string advice = word.Contains('*', StringComparison.Ordinal) ? " For the pattern, write ** in place of *." : "";
            run.Say($"\"{word}\" is taken as a name, because a group is or was called so.{advice}");
            return null;
        }
        _census ??= await run.ListGroupsAsync(admin);
        var described = await admin.DescribeGroupsAsync(
            from listed in _census.Groups where scope.Includes(listed.Kind) && NamePattern.Matches(word, listed.Id) select listed.Id);

        // A group can expire at any time.
        var present = described.Where(static group => group.Error?.Code != ErrorCode.GroupIdNotFound).ToList();
        HasPattern |= present.Count > 0;
        return [.. present.Select(static group => group.EnsureSuccess())];
    }

    /// <summary>Returns the groups that can be changed. An active one is refused if it was named, and else left out.</summary>
    public GroupDescription[] KeepStopped(GroupDescription[] groups)
    {
        string[] active = [.. from one in groups where HasPattern && one.Members.Count > 0 && !_named.Contains(one.Id) select one.Id];
        GroupDescription[] kept = [.. groups.ExceptBy(active, static group => group.Id)];
        foreach (string obstacle in kept.Select(GroupCommands.FindObstacle).OfType<string>()) run.RefuseUnlessDryRun(obstacle);
        if (active is []) return kept;

        string names = $"{Sentences.List(active)}.\nStop the consumers first; 'sluice group members' shows them.";
        if (kept is [])
        {
            run.RefuseUnlessDryRun($"All groups that match are active: {names}");
            return groups;
        }
        run.Warn($"Left out {HumanText.FormatCount(active.Length, "active group")}: {names}");
        _hasLeftOut = true;
        return kept;
    }

    /// <summary>Turns success into <see cref="ExitCode.PartlyDone"/> if the command may not have reached all groups that match.</summary>
    public int Finish(int code) => code == ExitCode.Ok && (_hasLeftOut || _census?.Gap is not null) ? ExitCode.PartlyDone : code;

    private CommandFailedException NoMatch(string pattern) =>
        CommandFailedException.NotFound($"{PatternsArgument.DescribeNoMatch("group", pattern)}\n'{scope.Command} list' shows them.");

    private async Task<bool> IsNameAsync(string word)
    {
        AdminResult<string, GroupDescription> found = (await admin.DescribeGroupsAsync([word]))[0];

        // Who has rights only for some groups has none for a group that is called like the pattern.
        if (found.Error?.Code is not (ErrorCode.GroupIdNotFound or ErrorCode.GroupAuthorizationFailed))
        {
            found.EnsureSuccess();
            return true;
        }

        // A command that has deleted the group "*" must not delete all others when it is repeated.
        return await UndoHints.DescribeDeletedGroupAsync(admin, word) is not null;
    }
}
