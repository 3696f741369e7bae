using Sluice.Cli.Support.Terminals;
using Sluice.Cli.Support.Terminals.Tables;

namespace Sluice.Cli.Commands.Groups;

/// <summary>What a reset does in one partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="From">The committed offset, or null if there is none.</param>
/// <param name="To">The offset from which the group will read.</param>
internal sealed record OffsetMove(TopicPartition Partition, long? From, long To)
{
    /// <summary>True for an undo. A partition without an offset then gets back one that it has had.</summary>
    public bool IsUndo { get; init; }

    /// <summary>Negative if records are read again, and positive if some are skipped.</summary>
    private long? Change => To - From;

    public static Table List(IEnumerable<OffsetMove> moves)
    {
        var table = new Table("topic", "partition", "from", "to", "change");
        foreach (OffsetMove move in moves) table.Add(move.Partition.Topic, move.Partition.Partition, move.From, move.To, move.Describe());
        return table;
    }

    /// <summary>Returns what the group will do, such as "read 12 records again and skip 1 record".</summary>
    public static string Summarize(IReadOnlyCollection<OffsetMove> moves)
    {
        long again = moves.Sum(static move => Math.Max(0, -move.Change ?? 0));
        long skipped = moves.Sum(static move => Math.Max(0, move.Change ?? 0));
        int added = moves.Count(static move => move is { From: null, IsUndo: false });
        int restored = moves.Count(static move => move is { From: null, IsUndo: true });
        List<string> parts = [];
        if (again > 0) parts.Add($"read {HumanText.FormatCount(again, "record")} again");
        if (skipped > 0) parts.Add($"skip {HumanText.FormatCount(skipped, "record")}");
        if (added > 0) parts.Add($"have a first offset in {HumanText.FormatCount(added, "partition")}");
        if (restored > 0) parts.Add($"go on from its old offset in {HumanText.FormatCount(restored, "partition")}");
        return parts is [] ? "start again at the same offsets" : string.Join(" and ", parts);
    }

    private Cell Describe() => Change switch
    {
        null => new Cell { Text = IsUndo ? "old offset" : "first offset" },
        0 => (Cell)0 with { Text = "none" },
        < 0 and long change => (Cell)change with { Text = $"reads {HumanText.FormatCount(-change)} again" },
        long change => (Cell)change with { Text = $"skips {HumanText.FormatCount(change)}", Tint = Tint.Yellow },
    };
}
