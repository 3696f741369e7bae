namespace Sluice.Cli.Terminals;

/// <summary>Remembers where the records of a batch end in an output, so that only those that have gone out are committed.</summary>
internal sealed class RecordEnds(OutputBuffer output)
{
    private readonly List<long> _ends = [];

    /// <summary>Begins a batch.</summary>
    public void Clear() => _ends.Clear();

    /// <summary>Notes that the next record of the batch is done, whether anything was written for it or not.</summary>
    public void Add() => _ends.Add(output.WrittenBytes);

    /// <summary>Returns how many records from the start of the batch have gone out to their last byte.</summary>
    public int CountFlushed()
    {
        int count = 0;
        while (count < _ends.Count && _ends[count] <= output.FlushedBytes) count++;
        return count;
    }
}
