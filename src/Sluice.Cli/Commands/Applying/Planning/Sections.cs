namespace Sluice.Cli.Commands.Applying.Planning;

/// <summary>The kinds of things that a file manages.</summary>
[Flags]
internal enum Sections
{
    None = 0,
    Topics = 1,

    /// <summary>Those of the cluster, and those of the topics in the file.</summary>
    Settings = 2,
    Acls = 4,
    Quotas = 8,
    All = Topics | Settings | Acls | Quotas,
}
