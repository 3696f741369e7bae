using System.Collections.Concurrent;
using System.Text;
using Sluice.Operations.Records;
using Sluice.Pipes.Sinks;

namespace Sluice.PipeTests.Support;

/// <summary>
/// A sink of one partition, whose batches would wait for a day. The value "large" fills a batch, "bad" and "fatal" are refused at once,
/// and "refused" at the commit.
/// </summary>
internal sealed class MemorySink : ISink
{
    public List<string> Batch { get; } = [];

    public ConcurrentDictionary<int, SinkPosition> Positions { get; } = [];

    /// <summary>Each commit as its move and its values, such as "0>2 a b".</summary>
    public ConcurrentQueue<string> Commits { get; } = [];

    /// <summary>What the next commits throw. Null lets one pass.</summary>
    public Queue<Exception?> Failures { get; set; } = [];

    public int TimesOpen { get; set; }

    public bool IsFull => Batch.Contains("large");

    public bool MayRefuseCommit => true;

    public TimeSpan FindDelay(TimeSpan sinceLastCommit) => TimeSpan.FromDays(1);

    public Task<IReadOnlyDictionary<int, SinkPosition>> ReadPositionsAsync(CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyDictionary<int, SinkPosition>>(Positions.ToDictionary());

    public Refusal? Add(in DecodedRecord record)
    {
        string value = Encoding.UTF8.GetString(record.Value.Text);
        if (value is "bad" or "fatal") return new(value == "bad" ? RefusalKind.BadRecord : RefusalKind.Stops, "No.");
        Batch.Add(value);
        return null;
    }

    public Task CommitAsync(IReadOnlyList<PositionMove> moves, CancellationToken cancellation)
    {
        string[] values = [.. Batch];
        Batch.Clear();
        if (Failures.TryDequeue(out Exception? failure) && failure is not null) throw failure;
        if (values.Contains("refused")) throw new BatchRefusedException(new(RefusalKind.BadRecord, "No."));
        Positions[0] = moves.Single().To;
        Commits.Enqueue($"{moves[0].From}>{moves[0].To.Offset} {string.Join(' ', values)}");
        return Task.CompletedTask;
    }

    public void Discard() => Batch.Clear();

    public string AdviseRestart() => "";

    public ValueTask DisposeAsync()
    {
        TimesOpen--;
        return default;
    }
}
