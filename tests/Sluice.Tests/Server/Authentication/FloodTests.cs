using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Server.Authentication;

public sealed class FloodTests
{
    private const int Strangers = 500;

    private readonly SteppedNode _node = SteppedNode.Running(options: new SteppedOptions
    {
        Properties = [.. SteppedLogins.Plain("alice"), ("max.connections", "600"), ("max.connections.per.ip", "550")],
    });

    [Fact]
    public void Only_a_part_of_a_flood_is_served_and_all_of_it_is_closed_in_the_end()
    {
        SteppedClient[] flood = Flood(Strangers);

        Assert.InRange(CountServed(flood), 256, 300);
        _node.RunFor(21_000);
        foreach (SteppedClient stranger in flood) stranger.Pump();
        Assert.All(flood, stranger => Assert.True(stranger.IsClosed));
    }

    [Fact]
    public void A_client_with_another_address_does_not_wait_even_if_the_flood_has_taken_all_connections()
    {
        Flood(Strangers);
        Flood(Strangers, "second-crowd");
        long before = _node.NowMs;

        _node.Connect().LogIn("alice");

        Assert.InRange(_node.NowMs - before, 0, 50);
    }

    [Fact]
    public void A_client_with_the_address_of_the_flood_goes_first_and_its_login_ends_the_wait_of_the_others()
    {
        SteppedClient[] flood = Flood(Strangers);
        long before = _node.NowMs;

        _node.Connect(from: "crowd").LogIn("alice");
        _node.RunFor(200);

        Assert.InRange(_node.NowMs - before, 200, 500);
        Assert.Equal(Strangers, CountServed(flood));
        Assert.Equal(10, CountServed(Flood(10)));
    }

    [Fact]
    public void Those_who_wait_do_not_use_up_the_connections_of_their_address()
    {
        Flood(2 * Strangers);

        Assert.False(_node.Connect(from: "crowd").LogIn("alice").IsClosed);
    }

    private static int CountServed(SteppedClient[] flood)
    {
        foreach (SteppedClient stranger in flood) stranger.Pump();
        return flood.Count(stranger => stranger.BytesWaiting > 0);
    }

    private SteppedClient[] Flood(int count, string host = "crowd") => [.. Enumerable.Range(0, count).Select(_ =>
    {
        SteppedClient stranger = _node.Connect(from: host);
        stranger.Send(ApiKey.ApiVersions, 0, new ApiVersionsRequest());
        stranger.Pump();
        _node.RunUntilIdle();
        return stranger;
    })];
}
