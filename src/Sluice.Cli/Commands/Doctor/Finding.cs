using Sluice.Cli.Support.Terminals;
using Sluice.Cli.Support.Terminals.Tables;

namespace Sluice.Cli.Commands.Doctor;

/// <summary>The result of one check.</summary>
/// <param name="Check">The name of the check. Scripts rely on these names, so they must not change.</param>
/// <param name="Verdict">How bad it is.</param>
/// <param name="Message">What was found.</param>
/// <param name="Remedy">What to do about it, or null if all is well.</param>
internal sealed record Finding(string Check, Verdict Verdict, string Message, string? Remedy)
{
    private const int CheckWidth = 12;

    /// <summary>The kind under which <c>sluice cluster health</c> shows the same finding, or null.</summary>
    public string? Kind { get; init; }

    /// <summary>The nodes at fault, as far as they are known.</summary>
    public IReadOnlyList<int> Nodes { get; init; } = [];

    public static Finding Ok(string check, string message) => new(check, Verdict.Ok, message, null);

    public static Finding Warning(string check, string message, string remedy) => new(check, Verdict.Warning, message, remedy);

    public static Finding Problem(string check, string message, string remedy) => new(check, Verdict.Problem, message, remedy);

    public static Table ToTable(IEnumerable<Finding> findings)
    {
        var table = new Table("check", "status", "message", "remedy");
        foreach (Finding one in findings) table.Add(one.Check, one.Verdict.ToString().ToLowerInvariant(), one.Message, one.Remedy);
        return table;
    }

    /// <summary>Like <see cref="ToTable"/>, for findings of a running cluster.</summary>
    public static Table ToTableWithKinds(IEnumerable<Finding> findings)
    {
        var table = new Table("check", "status", "message", "remedy", "kind", "nodes");
        foreach (Finding finding in findings)
        {
            string status = finding.Verdict.ToString().ToLowerInvariant();
            table.Add(finding.Check, status, finding.Message, finding.Remedy, finding.Kind, Cell.List(finding.Nodes));
        }
        return table;
    }

    /// <summary>Returns one line for people, and a second one for the remedy.</summary>
    public string Format(Colors colors)
    {
        string mark = Verdict switch
        {
            Verdict.Ok => colors.Paint("✔", Tint.Green),
            Verdict.Warning => colors.Paint("!", Tint.Yellow),
            _ => colors.Paint("✘", Tint.Red),
        };
        string line = $"{mark} {Check,-CheckWidth} {HumanText.Escape(Message)}";
        return Remedy is null ? line : $"{line}\n  {"",CheckWidth} → {HumanText.Escape(Remedy)}";
    }
}
