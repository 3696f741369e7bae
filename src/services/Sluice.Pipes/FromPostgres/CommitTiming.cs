using Sluice.Pipes.FromPostgres.Positions;

namespace Sluice.Pipes.FromPostgres;

/// <summary>Decides when the changes of the slot are committed. Each <c>openBytes</c> is the size of the open Kafka transaction.</summary>
/// <param name="sinceCommit">Returns the time since the last commit. It reads the clock, so it is not called for each change.</param>
internal sealed class CommitTiming(StreamCursor cursor, TimeProvider time, Func<TimeSpan> sinceCommit)
{
    /// <summary>How often the position is committed while only other tables change, or while a slow transaction arrives.</summary>
    public static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(5);

    private long _beganAt; // when the first message of the newest database transaction came
    private int _transactions, _transactionsBefore; // those with records, in the open Kafka transaction and in the previous one

    /// <summary>A lone change is committed at once. Under load, the changes of up to 100 ms share the cost of a commit.</summary>
    private TimeSpan CommitGap => TimeSpan.FromMilliseconds(Math.Min((_transactionsBefore - 1) * 5, 100));

    /// <summary>A database transaction that has only just begun is not split for the sake of the interval.</summary>
    private bool IsOverdue => sinceCommit() >= IdleInterval && (!cursor.IsInTransaction || time.GetElapsedTime(_beganAt) >= IdleInterval);

    public void OnDatabaseBegin() => _beganAt = time.GetTimestamp();

    public void OnDatabaseCommit()
    {
        if (cursor.Changes > 0) _transactions++;
    }

    public void OnKafkaCommit() => (_transactionsBefore, _transactions) = (_transactions, 0);

    /// <summary>Only a database transaction that is larger than a full Kafka transaction is split, or one that is very slow.</summary>
    public bool IsDueBeforeChange(long openBytes)
    {
        bool isHuge = openBytes >= 2 * ChangeWriter.FullBytes;
        bool looksAtClock = cursor.Changes % 16 == 15;
        return isHuge || (looksAtClock && IsOverdue);
    }

    public bool IsDueAfterTransaction(long openBytes) => openBytes >= ChangeWriter.FullBytes || IsOverdue;

    /// <summary>Says whether to commit now, while no message is waiting.</summary>
    public bool IsDueWhileIdle(long openBytes)
    {
        bool hasWholeTransactions = openBytes > 0 && !cursor.IsInTransaction;
        return (hasWholeTransactions && sinceCommit() >= CommitGap) || IsOverdue;
    }

    /// <summary>True if more messages will probably come soon, so that a short nap is cheaper than waking up for each.</summary>
    public bool IsBusy(long openBytes) => openBytes > 0 && (!cursor.IsInTransaction || cursor.Changes > 100);
}
