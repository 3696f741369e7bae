namespace Sluice.Cli.Commands.Framework;

/// <summary>The flags that mean the same in every command that has them. <see cref="CommandRun"/> acts on them.</summary>
[Flags]
internal enum SharedFlags
{
    None = 0,

    /// <summary><c>-b</c>, <c>--context</c>, <c>--command-config</c> and <c>-X</c>.</summary>
    Cluster = 1,

    /// <summary><c>-o</c>, for a command that prints a table.</summary>
    Output = 2,

    /// <summary><c>--dry-run</c>, for a command that changes something.</summary>
    DryRun = 4,

    /// <summary><c>--yes</c>, for a command that asks before something is lost.</summary>
    Yes = 8,

    /// <summary><c>--registry</c>, for a command that uses schemas.</summary>
    Registry = 16,
}
