namespace Sluice.Scenarios.Pipes;

/// <summary>A record of a topic, or its row in a lake.</summary>
internal sealed record PipedRecord(int Partition, long Offset, string Key, string Value)
{
    public bool IsTombstone => Value == "";

    /// <summary>Reads lines that have the four members with spaces between them.</summary>
    public static PipedRecord[] Parse(string lines) =>
    [
        .. from line in lines.Split('\n', StringSplitOptions.RemoveEmptyEntries)
           let words = line.Split(' ', 4)
           select new PipedRecord(int.Parse(words[0], provider: null), long.Parse(words[1], provider: null), words[2], words[3]),
    ];
}
