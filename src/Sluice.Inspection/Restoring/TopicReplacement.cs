using System.Diagnostics;
using Sluice.Metadata.Images;

namespace Sluice.Inspection.Restoring;

/// <summary>
/// One attempt to give a staged topic the records and the name of a new topic. It may end at any point: the new topic stays whole until
/// the controller replaces it in one step, and the next attempt goes on from the copy's last transaction.
/// </summary>
internal sealed class TopicReplacement(RestoreCalls calls, TopicDescription successor, TopicDescription staged, RecordCopier copier)
{
    private const int MaxCatchUpRounds = 10;

    private static readonly TimeSpan ShortRound = TimeSpan.FromSeconds(1);

    /// <summary>How long one step may take while producers wait. Then they go on, and the restore tries again.</summary>
    private static readonly TimeSpan StepWhileHeld = TimeSpan.FromSeconds(10);

    public async Task RunAsync()
    {
        await copier.BeginAsync();
        await CatchUpAsync();
        await using (RenewedHold hold = await RenewedHold.BeginAsync(calls, successor.Id, HoldScope.Positions))
        {
            await ConsumerRestart.RunAsync(calls, successor.Name, staged.Name);
            await CatchUpAsync();
            await hold.AddAsync(HoldScope.Transactions);
            await CopyCommittedAsync();
            await AwaitTransactionsAsync();
            await hold.AddAsync(HoldScope.Records);
            await ReplaceAsync(hold.Token);
        }
        await calls.RestoreAsync(staged.Id, successor.Name);
    }

    private async Task CatchUpAsync()
    {
        for (int round = 0; round < MaxCatchUpRounds; round++)
        {
            var taken = Stopwatch.StartNew();
            await CopyCommittedAsync();
            if (taken.Elapsed < ShortRound) return;
        }
    }

    private async Task CopyCommittedAsync()
    {
        (TopicDescription topic, long[] ends) = await AwaitTransactionsAsync();
        await copier.CopyAsync(topic, ends);
    }

    /// <summary>Returns the present ends of the new topic, once the transactions that are open before them have ended.</summary>
    private async Task<(TopicDescription Topic, long[] Ends)> AwaitTransactionsAsync()
    {
        TopicDescription topic = await calls.RefreshAsync(successor);
        long[] ends = await calls.ListOffsetsAsync(topic, OffsetSpec.Latest);
        await calls.RepeatAsync(RestoreCalls.Patience, async () =>
        {
            long[] stable = await calls.ListOffsetsAsync(topic, OffsetSpec.Latest, IsolationLevel.ReadCommitted);
            if (stable.Zip(ends).Any(static pair => pair.First < pair.Second))
                throw RestoreCalls.Interruption(ErrorCode.OffsetNotAvailable, $"A transaction is open in the new topic \"{topic.Name}\".");
        });
        return (topic, ends);
    }

    private async Task ReplaceAsync(long token)
    {
        TopicDescription topic = await calls.RefreshAsync(successor);
        long[] ends = [];
        await calls.RepeatAsync(StepWhileHeld, async () => ends = await calls.FindHeldEndsAsync(topic, token));
        await copier.CopyAsync(topic, ends);

        // Only a restore can rename a topic.
        await calls.DeleteAsync(staged.Id);
        await calls.RepeatAsync(StepWhileHeld, () => calls.ReplaceAsync(topic, token, staged.Id));
    }
}
