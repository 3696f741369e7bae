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

    private sealed class Waiter(Lane lane, Action<Lane> onRun) : PartitionWaiter(lane)
    {
        public override void Run(Lane lane) => onRun(lane);
    }
}
