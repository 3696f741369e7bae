using System.CommandLine;

namespace Sluice.Cli.Commands.Contexts;

/// <summary><c>sluice context</c>.</summary>
internal static class ContextCommands
{
    public static Command Create() => new("context", "Saves the addresses and settings of clusters under short names.")
    {
        new ContextCreate(), new ContextUse(), new ContextList(), new ContextShow(), new ContextDelete(),
    };
}
