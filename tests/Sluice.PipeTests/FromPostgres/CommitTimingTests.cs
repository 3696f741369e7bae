using Sluice.Pipes.FromPostgres;
using Sluice.Pipes.FromPostgres.Positions;
using Xunit;

namespace Sluice.PipeTests.FromPostgres;

/// <summary>When a source commits the changes of its slot.</summary>
public sealed class CommitTimingTests
{
    private const int Full = ChangeWriter.FullBytes;

    private readonly StillClock _clock = new();
    private readonly StreamCursor _cursor = new(StreamPosition.At(1), slotLsn: 1, new("shop"));
    private int _sinceCommitMs;

    private CommitTiming Timing => field ??= new(_cursor, _clock, () => TimeSpan.FromMilliseconds(_sinceCommitMs));

    [Theory, InlineData(0, 0), InlineData(1, 0), InlineData(2, 5), InlineData(20, 95), InlineData(21, 100), InlineData(50, 100)]
    public void The_more_transactions_with_changes_the_last_commit_had_the_longer_the_next_one_waits(int transactions, int waitMs)
    {
        foreach (int count in (int[])[7, transactions])
        {
            for (int index = 0; index <= count; index++)
            {
                Begin(changes: index < count ? 1 : 0);
                _cursor.End(endLsn: 2);
                Timing.OnDatabaseCommit();
            }
            Timing.OnKafkaCommit();
        }

        while (!Timing.IsDueWhileIdle(openBytes: 1)) _sinceCommitMs++;

        Assert.Equal(waitMs, _sinceCommitMs);
    }

    [Theory]
    [InlineData(0, 4999, false, false, false), InlineData(0, 5000, true, true, false), InlineData(1, 0, false, true, true)]
    [InlineData(Full - 1, 4999, false, true, true), InlineData(Full, 0, true, true, true)]
    public void Between_transactions_a_busy_pipe_commits_when_it_is_full_and_one_without_records_every_five_seconds(
        int openBytes, int sinceCommitMs, bool isDueAtOnce, bool isDueWhileIdle, bool isBusy)
    {
        Begin(changes: 0);
        _cursor.End(endLsn: 2);
        _sinceCommitMs = sinceCommitMs;

        Assert.Equal(
            (isDueAtOnce, isDueWhileIdle, isBusy),
            (Timing.IsDueAfterTransaction(openBytes), Timing.IsDueWhileIdle(openBytes), Timing.IsBusy(openBytes)));
    }

    [Theory]
    [InlineData((2 * Full) - 1, 15, 0, 0, false, false), InlineData(2 * Full, 1, 0, 0, true, false)]
    [InlineData(1, 15, 5000, 5000, true, true), InlineData(1, 31, 5000, 5000, true, true), InlineData(1, 16, 5000, 5000, false, true)]
    [InlineData(1, 15, 4999, 5000, false, false), InlineData(1, 15, 5000, 4999, false, false)]
    public void A_transaction_is_split_only_if_it_is_huge_or_has_itself_been_arriving_for_five_seconds(
        int openBytes, int changes, int ageMs, int sinceCommitMs, bool isDueBeforeChange, bool isDueWhileIdle)
    {
        Begin(changes);
        _clock.Advance(ageMs);
        _sinceCommitMs = sinceCommitMs;

        Assert.Equal((isDueBeforeChange, isDueWhileIdle), (Timing.IsDueBeforeChange(openBytes), Timing.IsDueWhileIdle(openBytes)));
    }

    [Theory, InlineData(1, 100, false), InlineData(1, 101, true), InlineData(0, 101, false)]
    public void No_nap_delays_the_rest_of_a_small_transaction(int openBytes, int changes, bool isBusy)
    {
        Begin(changes);

        Assert.Equal(isBusy, Timing.IsBusy(openBytes));
    }

    private void Begin(int changes)
    {
        _cursor.Begin(new(Lsn: 1, Time: 1));
        Timing.OnDatabaseBegin();
        for (int index = 0; index < changes; index++) _cursor.CountChange();
    }
}
