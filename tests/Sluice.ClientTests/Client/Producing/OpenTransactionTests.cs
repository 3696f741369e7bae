using Sluice.Consuming;
using Sluice.Transactions;
using Xunit;

namespace Sluice.Tests.Client.Producing;

/// <summary>The aborts that a producer remembers, so that no later commit passes the records of an aborted transaction.</summary>
public sealed class OpenTransactionTests
{
    [Theory]
    [InlineData(true, true, true, true)]
    [InlineData(false, true, true, false)]
    [InlineData(true, false, false, false)]
    public void An_abort_is_added_to_the_earlier_ones_if_it_has_left_work_undone_and_a_commit_ends_them(
        bool isUsed, bool isAborted, bool keepsEarlier, bool isAdded)
    {
        var transaction = new OpenTransaction(default, isVersion2: true, new(loop: null!)) { EarlierAborts = [-5] };
        long before = TransactionClock.Tick();
        if (isUsed && transaction.TryEnter()) transaction.Leave();
        if (isAborted) transaction.Fail(new IOException());
        transaction.Close();
        long after = TransactionClock.Tick();
        transaction.Close();

        long[] aborts = transaction.ListAborts();

        Assert.Equal((keepsEarlier, isAdded), (aborts.Contains(-5), aborts.Any(tick => tick > before && tick < after)));
    }
}
