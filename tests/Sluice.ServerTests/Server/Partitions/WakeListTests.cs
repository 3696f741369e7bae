using Sluice.Base.Lanes;
using Sluice.Server.Replicas.Partitions;
using Xunit;

namespace Sluice.Tests.Server.Partitions;

public sealed class WakeListTests
{
    [Fact]
    public void Waiters_that_are_posted_together_run_once_in_order_and_on_their_own_lanes()
    {
        using var fixture = new PartitionFixture();
        var wake = new WakeList();
        Dictionary<Lane, string> runs = new() { [fixture.Loop] = "", [fixture.OtherLoop] = "" };
        void Post(string names)
        {
            foreach (char name in names)
                wake.Add(new Waiter(char.IsLower(name) ? fixture.Loop : fixture.OtherLoop, on => runs[on] += name));
            wake.PostTogether();
        }

        Post("aAbBC");
        Post("DcE");
        fixture.Pass(0);
        Post("de");
        Post("F");
        fixture.Pass(0);

        Assert.Equal(("abcde", "ABCDEF"), (runs[fixture.Loop], runs[fixture.OtherLoop]));
    }

    [Fact]
    public void Posting_together_allocates_nothing_once_the_earlier_waiters_have_run()
    {
        using var fixture = new PartitionFixture();
        var wake = new WakeList();
        var waiter = new Waiter(fixture.Loop, static _ => { });
        long allocatedBytes = 0;

        for (int round = 0; round < 3; round++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            wake.Add(waiter);
            wake.Add(waiter);
            wake.PostTogether();
            allocatedBytes = GC.GetAllocatedBytesForCurrentThread() - before;
            fixture.Pass(0);
        }

        Assert.Equal(0, allocatedBytes);
    }

    private sealed class Waiter(Lane lane, Action<Lane> onRun) : PartitionWaiter(lane)
    {
        public override void Run(Lane lane) => onRun(lane);
    }
}
