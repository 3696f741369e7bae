using Sluice.Cli.Commands.Lookups;

namespace Sluice.Cli.Commands.Groups;

/// <summary>The groups that a command works on.</summary>
/// <param name="Command">How the command begins, for examples and hints.</param>
/// <param name="IsShareOnly">True if it refuses other groups than share groups, and creates share groups.</param>
internal sealed record GroupScope(string Command, bool IsShareOnly)
{
    public static GroupScope All { get; } = new("sluice group", IsShareOnly: false);

    public static GroupScope Share { get; } = new("sluice share-group", IsShareOnly: true);

    public bool Includes(GroupKind kind) => !IsShareOnly || kind == GroupKind.Share;

    public async Task<GroupDescription> FindAsync(IAdminClient admin, string name) => Require(await admin.FindGroupAsync(name));

    /// <summary>Returns null if there is no such group.</summary>
    public async Task<GroupDescription?> TryFindAsync(IAdminClient admin, string name) =>
        await admin.TryFindGroupAsync(name) is { } group ? Require(group) : null;

    public GroupDescription Require(GroupDescription group) => Includes(group.Kind)
        ? group
        : throw CommandFailedException.NotFound($"The group \"{group.Id}\" is not a share group.\n'{All.Command}' works with all kinds.");
}
