using Sluice.Base;
using Sluice.Coordination.SharePartitions;
using Sluice.Coordination.ShareStates;
using Xunit;

namespace Sluice.Tests.Coordination;

/// <summary>Records that have had both of their deliveries wait for dead letters, but are stored as available.</summary>
public sealed class ExhaustedRecordTests
{
    private const DeliveryState Available = DeliveryState.Available;
    private const DeliveryState Archiving = DeliveryState.Archiving;

    private static readonly DeliveryRules Keeping = new(1_000, DeliveryLimit: 2, 150, true) { KeepsExhausted = true };
    private static readonly DeliveryRules Chosen = Keeping with { HasChosenLimit = true };

    [Theory]
    [InlineData(true, 1, 0)]
    [InlineData(true, 2, 1)]
    [InlineData(false, 2, 0)]
    public void A_record_is_kept_when_its_last_delivery_fails(bool keeps, short deliveries, long letters)
    {
        SharePartition partition = Load(Keeping with { KeepsExhausted = keeps });

        for (int i = 0; i < deliveries; i++) Fail(partition, 0);

        Assert.Equal((letters, keeps ? 0 : 1), (partition.CountLetters(onlyPostponed: false).Count, partition.StartOffset));
        Assert.Equal(keeps ? [new(0, 0, Available, deliveries)] : [], Stored(partition));
    }

    [Theory]
    [InlineData("Available", 2, true, true, false, 4)]
    [InlineData("Available", 1, true, true, false, 0)]
    [InlineData("Available", 2, false, true, false, 0)]
    [InlineData("Available", 2, true, false, false, 0)]
    [InlineData("Available", 2, true, true, true, 0)]
    [InlineData("Acknowledged", 2, true, true, false, 0)]
    public void A_new_leader_keeps_exhausted_records_only_under_a_limit_that_somebody_has_set(
        string state, short deliveries, bool keeps, bool isChosen, bool hasDeadLetters, long letters)
    {
        var batch = new StateBatch(1, 4, Enum.Parse<DeliveryState>(state), deliveries);

        SharePartition partition =
            Load(Keeping with { KeepsExhausted = keeps, HasChosenLimit = isChosen, HasDeadLetters = hasDeadLetters }, batch);

        Assert.Equal(letters, partition.CountLetters(onlyPostponed: false).Count);
        Assert.Equal([batch], Stored(partition));
    }

    [Theory]
    [InlineData("Available", "Available", 2, 0, 4)]
    [InlineData("Available", "Available", 2, 1, 0)] // somebody has reset the group
    [InlineData("Available", "Available", 3, 0, 0)]
    [InlineData("Available", "Acknowledged", 2, 0, 0)]
    [InlineData("Archiving", "Available", 2, 0, 0)]
    public void A_leader_that_reads_the_state_again_goes_on_keeping_the_records_that_are_unchanged(
        string before, string after, short deliveries, int stateEpoch, long letters)
    {
        var batch = new StateBatch(1, 4, Enum.Parse<DeliveryState>(after), deliveries);
        var partition = new SharePartition(new ShareState(stateEpoch, 0, 0, -1, [batch]), Keeping);

        partition.InheritLetters(Load(Chosen, new StateBatch(1, 4, Enum.Parse<DeliveryState>(before), 2)));

        Assert.Equal(letters, partition.CountLetters(onlyPostponed: false).Count);
        Assert.Equal([batch], Stored(partition));
    }

    /// <summary>The records 0 and 1 are not kept, because they are stored as failed. The letters of 0 and 2 are postponed.</summary>
    [Theory]
    [InlineData(true, 3, 3)]
    [InlineData(false, 2, 1)]
    public void Only_kept_records_get_one_more_delivery_and_their_next_letter_is_not_postponed(bool onlyPostponed, long left, long last)
    {
        SharePartition partition = Load(Chosen, new(0, 1, Archiving, 2), new(2, 3, Available, 2));
        partition.PostponeLetters([0, 2]);

        partition.RedeliverKept(onlyPostponed);

        Assert.Equal((left, 0, last), partition.CountLetters(onlyPostponed: false));
        Assert.Equal(3, Fail(partition, 2));
        Assert.Equal((1, 0, 0), partition.CountLetters(onlyPostponed: true));
    }

    [Fact]
    public void The_count_of_deliveries_stops_at_its_highest_value()
    {
        SharePartition partition = Load(Chosen, new StateBatch(0, 0, Available, short.MaxValue));

        for (int round = 0; round < 3; round++)
        {
            partition.RedeliverKept(onlyPostponed: false);

            Assert.Equal((false, short.MaxValue), (partition.AwaitsLetters, Fail(partition, 0)));
        }
    }

    private static SharePartition Load(DeliveryRules rules, params StateBatch[] batches) => new(new(0, 0, 0, -1, batches), rules);

    /// <summary>Delivers a record to a member that leaves, and returns which delivery that was.</summary>
    private static short Fail(SharePartition partition, long offset)
    {
        var fetch = new Acquisition("m", 1, isStrict: false, new Instant(0));
        partition.Acquire(fetch, offset, offset);
        partition.EndAcquisition();
        partition.ReleaseAll("m");
        return Assert.Single(fetch.Ranges).DeliveryCount;
    }

    private static StateBatch[] Stored(SharePartition partition)
    {
        partition.MarkUnstored();
        return [.. partition.TakeChanges().Batches];
    }
}
