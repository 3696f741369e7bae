using System.CommandLine;

namespace Sluice.Cli.Commands.Users;

/// <summary><c>sluice user</c>.</summary>
internal static class UserCommands
{
    public static Command Create() => new("user", "Lists, creates and deletes the users that log in by SCRAM.")
    {
        new UserList(), new UserPassword(isNew: true), new UserPassword(isNew: false), new UserDelete(),
    };

    public static CommandFailedException NotFound(string user) =>
        CommandFailedException.NotFound($"There is no user \"{user}\".\n'sluice user list' shows the users.");
}
