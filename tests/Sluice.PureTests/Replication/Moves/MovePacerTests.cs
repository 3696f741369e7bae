using Sluice.Base;
using Sluice.Replication.Moves;
using Xunit;

namespace Sluice.Tests.Replication.Moves;

/// <summary>The pacing rule against a <see cref="LinkModel"/>. All times are simulated.</summary>
public sealed class MovePacerTests
{
    [Theory]
    [InlineData(20, 0.4, 1, 16_000)]
    [InlineData(20, 0.4, 3, 256_000)]
    [InlineData(20, 0.4, 3, 1_000_000)]
    [InlineData(20, 20, 3, 256_000)]
    [InlineData(100, 2, 3, 256_000)]
    [InlineData(1000, 0.4, 3, 256_000)]
    public void Moves_at_most_double_the_p99_of_a_producer_and_take_most_of_what_it_leaves(
        int megabits, double roundTripMs, int leaders, int batchBytes)
    {
        double quietMs = new LinkModel(megabits, roundTripMs, leaders: 0, batchBytes).Run(producerShare: 0.25).P99Ms;

        (double p99Ms, double moveShare) = new LinkModel(megabits, roundTripMs, leaders, batchBytes).Run(producerShare: 0.25);

        Assert.InRange(p99Ms, quietMs, 2 * quietMs);
        Assert.InRange(moveShare, 0.6, 0.76);
    }

    [Fact]
    public void Without_pacing_the_same_moves_delay_a_producer_by_more_than_a_second() =>
        Assert.InRange(new LinkModel(20, 0.4, leaders: 3, 256_000) { IsPaced = false }.Run(producerShare: 0.25).P99Ms, 1000, 3000);

    [Theory]
    [InlineData(20, 0.4, 0.9)]
    [InlineData(1000, 0.4, 0.9)]
    [InlineData(10_000, 0.4, 0.9)]
    [InlineData(1000, 40, 0.7)]
    public void A_move_fills_a_free_link(int megabits, double roundTripMs, double leastShare)
    {
        var link = new LinkModel(megabits, roundTripMs, leaders: 1, 256_000);
        link.Run(producerShare: 0);

        Assert.InRange(link.Run(producerShare: 0).MoveShare, leastShare, 1.01);
    }

    [Fact]
    public void The_window_shrinks_when_producers_come_and_grows_when_they_go()
    {
        var link = new LinkModel(200, 1, leaders: 1, 16_000);
        link.Run(producerShare: 0);
        int free = link.WindowBytes;

        link.Run(producerShare: 0.9);
        Assert.InRange(link.WindowBytes, 1, free / 3);

        Assert.InRange(link.Run(producerShare: 0).MoveShare, 0.9, 1.01);
    }

    [Theory]
    [InlineData(-1, 1)]
    [InlineData(0, 8)]
    [InlineData(1, 8)]
    public void A_move_that_gains_nothing_gives_way_less_and_less_until_it_has_ended(int lagPerSecond, int factor)
    {
        var pacer = new MovePacer();
        int smallest = pacer.WindowBytes;
        while (pacer.NeedsRoundTrip) pacer.OnRoundTrip(default, default(Instant).PlusMs(1));

        for (int second = 0; second < 39; second++)
        {
            Instant sentAt = default(Instant).PlusMs(second * 1000);
            pacer.OnFetched(10_000, sentAt, sentAt.PlusMs(1000));
            pacer.OnLag(1000 + (second * lagPerSecond), sentAt.PlusMs(1000));
        }

        Assert.Equal(factor * smallest, pacer.WindowBytes);
        pacer.OnIdle();
        Assert.Equal(smallest, pacer.WindowBytes);
    }
}
