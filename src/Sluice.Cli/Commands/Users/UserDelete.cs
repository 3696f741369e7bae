using System.CommandLine;
using Sluice.Cli.Commands.Framework;

namespace Sluice.Cli.Commands.Users;

/// <summary><c>sluice user delete</c>.</summary>
internal sealed class UserDelete : FriendlyCommand
{
    private readonly Argument<string> _user = new("USER") { Description = "The name of the user." };

    public UserDelete()
        : base("delete", "Deletes the passwords of a user.", SharedFlags.Cluster | SharedFlags.DryRun | SharedFlags.Yes)
    {
        Add(_user);
        Examples =
        [
            new("Delete a user, after a question", "sluice user delete alice"), new("Do it in a script", "sluice user delete alice --yes"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        string user = run.Get(_user);
        await using KafkaClient client = await run.ConnectAsync();
        IReadOnlyList<ScramCredential> stored = await client.Admin.ListScramCredentialsAsync(user);
        if (stored.Count == 0) throw UserCommands.NotFound(user);
        if (run.IsDryRun) return run.Finish($"Would delete the user \"{user}\".");
        run.Confirm($"This deletes the user \"{user}\". Applications can't log in with its password any more.");
        foreach (ScramCredential one in stored) await client.Admin.DeleteScramCredentialAsync(user, one.Mechanism);
        return run.Finish(
            $"Deleted the user \"{user}\". Its connections, delegation tokens and ACLs stay; 'sluice acl revoke' removes the ACLs.");
    }
}
