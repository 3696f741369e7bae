using System.Collections.Concurrent;
using System.Text;
using Sluice.Operations.Records;
using Sluice.Pipes.Sinks;

namespace Sluice.PipeTests.Support;

/// <summary>
/// A sink in memory. The value "large" fills a batch, "bad", "blocks" and "fatal" are refused at once, and "refused" at the commit.
/// </summary>
internal sealed class MemorySink : ISink
{
    public List<string> Batch { get; } = [];

    public ConcurrentDictionary<int, SinkPosition> Positions { get; } = [];

    /// <summary>Each commit as its moves and its values, such as "0>2 a b". A move of partition 1 begins with "p1:".</summary>
    public ConcurrentQueue<string> Commits { get; } = [];

    /// <summary>The commits, also those that have failed, with "read" and "confirm" for the other calls that cost a request.</summary>
    public ConcurrentQueue<string> Calls { get; } = [];

    /// <summary>What the next commits throw. Null lets one pass.</summary>
    public Queue<Exception?> Failures { get; set; } = [];

    public int TimesOpen { get; set; }

    /// <summary>True once the sink takes all values.</summary>
    public bool IsMended { get; set; }

    public TimeSpan Delay { get; set; } = TimeSpan.FromDays(1);

    /// <summary>What the pipe has said when it last asked for the delay.</summary>
    public TimeSpan SinceLastCommit { get; private set; }

    public Action<string>? OnAdd { get; set; }

    public bool IsFull => Batch.Contains("large");

    public bool MayRefuseCommit { get; set; } = true;

    public TimeSpan FindDelay(TimeSpan sinceLastCommit)
    {
        SinceLastCommit = sinceLastCommit;
        return Delay;
    }

    public Task<IReadOnlyDictionary<int, SinkPosition>> ReadPositionsAsync(CancellationToken cancellation)
    {
        Calls.Enqueue("read");
        return Task.FromResult<IReadOnlyDictionary<int, SinkPosition>>(Positions.ToDictionary());
    }

    public Refusal? Add(in DecodedRecord record)
    {
        string value = Encoding.UTF8.GetString(record.Value.Text);
        OnAdd?.Invoke(value);
        RefusalKind? kind = value switch
        {
            "bad" => RefusalKind.BadRecord,
            "blocks" => RefusalKind.Blocks,
            "fatal" => RefusalKind.Stops,
            _ => null,
        };
        if (kind is not null && !IsMended) return new(kind.Value, "No.");
        Batch.Add(value);
        return null;
    }

    public Task CommitAsync(IReadOnlyList<PositionMove> moves, CancellationToken cancellation)
    {
        string[] values = [.. Batch];
        string commit = $"{string.Join(',', moves.Select(Show))} {string.Join(' ', values)}";
        Batch.Clear();
        Calls.Enqueue(commit.TrimEnd());
        if (Failures.TryDequeue(out Exception? failure) && failure is not null) throw failure;
        if (values.Contains("refused") && !IsMended) throw new BatchRefusedException(new(RefusalKind.BadRecord, "No."));
        foreach (PositionMove move in moves) Positions[move.Partition] = move.To;
        Commits.Enqueue(commit);
        return Task.CompletedTask;

        static string Show(PositionMove move) => $"{(move.Partition == 0 ? "" : $"p{move.Partition}:")}{move.From}>{move.To.Offset}";
    }

    public Task ConfirmRefusalAsync(CancellationToken cancellation)
    {
        Calls.Enqueue("confirm");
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
