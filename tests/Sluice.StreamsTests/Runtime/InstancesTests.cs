using Sluice.Protocol;
using Sluice.Streams;
using Sluice.Streams.Hosting;
using Xunit;

namespace Sluice.StreamsTests.Runtime;

public sealed class InstancesTests : ShopFixture
{
    [Fact]
    public async Task Instances_share_the_keys_say_who_has_which_and_take_over_from_their_standbys()
    {
        Settings["Kafka:Streams:shop:Standbys"] = "1";
        await SendAsync(A, "x", "x");
        await SendAsync(D, "x", "x");
        Instance one = await StartAsync(Count), two = await StartAsync(Count, "two");
        await SharedAsync(one, two);

        string far = (await one.Counts.LocateAsync(A, Token)).IsLocal ? D : A;
        var elsewhere = await Assert.ThrowsAsync<StateUnavailableException>(() => one.CountAsync(far));
        Assert.Equal(new StateLocation(two.Status.Partitions[0], IsLocal: false, "two"), elsewhere.Location);
        Assert.Equal(2, await two.CountAsync(far));
        await Assert.ThrowsAsync<StateUnavailableException>(() => one.Counts.ScanAsync(null, Token).ToListAsync(Token).AsTask());
        var copy = ((StreamsApplication)one.App).Loop!.Tasks.All.Single(task => !task.IsActive).State.Stores[0];
        await UntilAsync(() => copy.QueryAll().Any(entry => entry.Cell.Value![^1] == 2));
        long restored = copy.RestoredRecords;

        await two.StopAsync();
        await SendAsync(far, "x");
        await one.IdleAsync();
        Assert.Equal([2, 3], await one.Counts.ScanAsync(null, Token).Select(entry => entry.Value).Order().ToListAsync(Token));
        Assert.Equal((restored, 3), (copy.RestoredRecords, copy.QueryAll().Single().Cell.Value![^1]));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task An_instance_that_is_cut_off_from_its_group_stops_answering_when_its_session_ends()
    {
        await SendAsync(A, "x");
        Instance shop = await StartAsync(Count);
        await shop.IdleAsync();

        var heartbeats = Cluster.Faults.On(ApiKey.Heartbeat).Times(int.MaxValue).Hold();
        await heartbeats.Entered;
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(16), Token);
        Assert.Null((await Assert.ThrowsAsync<StateUnavailableException>(() => shop.CountAsync(D))).Location);
        Assert.Matches("lost contact", (await shop.CheckHealthAsync()).Description);

        heartbeats.Release();
        await SendAsync(A, "x");
        await shop.IdleAsync();
        Assert.Equal((2, "1 2"), (await shop.CountAsync(A), await ReadOutputAsync<long>()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Slow")]
    public async Task A_rolling_deployment_that_adds_steps_keeps_the_named_state(bool isStatic)
    {
        await SendAsync(A, "x");
        await SendAsync(D, "x");
        Instance old = await StartAsync(Count, "one", Name);
        await old.IdleAsync();
        Instance two = await StartAsync(Extended, "two", Name);
        await UntilAsync(() => two.Status.Partitions.Count == 1);
        await SendAsync(A, "x");
        await SendAsync(D, "x");
        await old.IdleAsync();

        await old.StopAsync();
        Instance one = await StartAsync(Extended, "one", Name);
        await SendAsync(A, "x");
        await SendAsync(D, "x");
        await SharedAsync(one, two);

        Assert.Equal([1, 1, 2, 2, 3, 3], (await ReadAsync<long>("out")).Select(record => record.Value).Order());

        void Name(StreamsOptions options) => options.Consumer.GroupInstanceId = isStatic ? options.Endpoint : null;

        // The old store even moves to another subtopology.
        static void Extended(StreamsBuilder streams)
        {
            KStream<string, string> input = streams.From<string, string>("in");
            input.GroupBy("by-value", value => value).Count("values");
            input.Repartition("again").GroupByKey().Count("counts").To("out");
        }
    }
}
