using Sluice.Base;
using Sluice.Coordination.SharePartitions;
using Sluice.Coordination.ShareStates;
using Sluice.Protocol.Errors;
using Xunit;

namespace Sluice.Tests.Coordination;

public sealed class SharePartitionTests
{
    private readonly SharePartition _partition = new(ShareState.None with { StartOffset = 0 }, new DeliveryRules(1_000, 5, 150, true));

    [Fact]
    public void Random_lives_agree_with_a_model_that_knows_each_record()
    {
        for (int seed = 0; seed < 60; seed++) new SharePartitionModel(seed).Run(steps: 300);
    }

    [Fact]
    public void Records_that_fail_again_and_again_are_halved_and_at_last_delivered_alone()
    {
        List<int> sizes = [];
        while (Take(0, 7) is [var range])
        {
            sizes.Add((int)(range.LastOffset - range.FirstOffset + 1));
            _partition.ReleaseAll("m");
        }

        Assert.Equal([8, 8, 8, 4, 1, 1, 1, 1, 4, 1, 1, 1, 1], sizes);
        Assert.Equal(8, _partition.StartOffset);
    }

    [Fact]
    public void A_batch_is_delivered_whole_but_none_begins_beyond_the_limit_of_locks()
    {
        Take(0, 99);

        Assert.Equal(199, Assert.Single(Take(100, 199)).LastOffset);
        Assert.Empty(Take(200, 299));
    }

    [Fact]
    public void A_huge_batch_is_delivered_in_parts() => Assert.InRange(Assert.Single(Take(0, int.MaxValue)).LastOffset, 150, 20_000);

    [Fact]
    public void Records_that_are_accepted_in_order_change_only_the_start_offset()
    {
        Take(0, 99);
        _partition.Acknowledge("m", [new(0, 49, AcknowledgementType.Accept)], default);

        ShareState change = _partition.TakeChanges();

        Assert.Equal((50, 0), (change.StartOffset, change.Batches.Count));
    }

    [Fact]
    public void A_group_can_forbid_renewals()
    {
        Take(0, 0);
        _partition.Rules = _partition.Rules with { AllowsRenewal = false };

        Assert.Equal(ErrorCode.InvalidRecordState, _partition.Acknowledge("m", [new(0, 0, AcknowledgementType.Renew)], default).Error);
    }

    [Theory]
    [InlineData(4, 6, new sbyte[] { 1 })]
    [InlineData(7, 6, new sbyte[] { 1 })]
    [InlineData(6, 6, new sbyte[0])]
    [InlineData(6, 8, new sbyte[] { 1, 2 })]
    [InlineData(6, 7, new sbyte[] { 1, 4 })]
    [InlineData(6, 6, new sbyte[] { -1 })]
    public void Acknowledgements_must_be_in_order_and_have_known_types(long first, long last, sbyte[] types) =>
        Assert.False(Acknowledgement.TryAdd([new(0, 5, AcknowledgementType.Accept)], first, last, types, mayRenew: false));

    [Fact]
    public void Of_the_records_that_the_log_loses_only_those_that_no_member_holds_count_as_missed()
    {
        Take(0, 1);

        Assert.Equal([3, 0, 0, 1], ((long[])[5, 5, 4, 6]).Select(_partition.OnLogStart));
        Assert.Equal(6, _partition.StartOffset);
    }

    private IReadOnlyList<StateBatch> Take(long first, long last)
    {
        var fetch = new Acquisition("m", 1, isStrict: false, new Instant(0));
        _partition.Acquire(fetch, first, last);
        _partition.EndAcquisition();
        return fetch.Ranges;
    }
}
