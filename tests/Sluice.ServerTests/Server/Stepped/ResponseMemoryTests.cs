using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>Each connection may hold a little beyond the node's budget, but many together must not fill the memory.</summary>
public sealed class ResponseMemoryTests
{
    private const int BudgetBytes = 2 << 20;
    private const int OverdraftBytes = 8 << 20;
    private const int OffsetBytes = 4_000;

    private readonly SteppedNode _node = SteppedNode.Running(1, new SteppedOptions
    {
        MemoryBytes = 8 * OverdraftBytes,
        Properties =
        [
            ("offsets.topic.replication.factor", "1"), ("offsets.topic.num.partitions", "1"),
            ("queued.max.request.bytes", $"{BudgetBytes}"), ("socket.request.max.bytes", "1048576"),
        ],
    });

    private readonly OffsetFetchRequest _request = new() { Groups = [new() { GroupId = "group", Topics = null }] };

    private long RentedBytes => _node.Node!.Network.Loops.Sum(static loop => loop.Buffers.RentedBytes);

    [Theory]
    [InlineData(15)]
    [InlineData(250)]
    [Trait("Category", "Slow")]
    public void Many_clients_that_receive_nothing_hold_little_more_than_the_overdraft(int offsets)
    {
        Commit(offsets);

        for (int i = 0; i < 300; i++)
        {
            SteppedClient silent = _node.Connect($"client-{i}");
            silent.IsReading = false;
            for (int sent = 0; sent < 20; sent++) silent.Send(ApiKey.OffsetFetch, 8, _request);
            silent.Settle();
            _node.RunFor(20);
            Assert.InRange(RentedBytes, 0, (2 * BudgetBytes) + OverdraftBytes);
        }

        _node.AssertAlive();
    }

    [Fact]
    public void Many_small_requests_that_are_never_finished_hold_little_more_than_the_overdraft()
    {
        for (int i = 0; i < 300; i++)
        {
            SteppedClient slow = _node.Connect($"client-{i}");
            slow.SendRaw(slow.Frame(ApiKey.OffsetFetch, 8, _request).AsSpan(..^1));
            _node.RunFor(20);
            Assert.InRange(RentedBytes, 0, (2 * BudgetBytes) + OverdraftBytes);
        }

        Assert.Contains(_node.Log.Lines, static line => line.Contains("don't finish their requests", StringComparison.Ordinal));
        _node.AssertAlive();
    }

    [Fact]
    public void A_small_budget_alone_closes_no_connection()
    {
        List<SteppedClient> clients = [];
        for (int i = 0; i < 100; i++)
        {
            clients.Add(_node.Connect($"client-{i}"));
            clients[i].SendRaw(clients[i].Frame(ApiKey.OffsetFetch, 8, _request).AsSpan(..^1));
            _node.RunFor(20);
        }

        foreach (SteppedClient slow in clients) slow.Pump();
        Assert.DoesNotContain(clients, static slow => slow.IsClosed);
        Assert.InRange(RentedBytes, 3 * BudgetBytes, long.MaxValue);
    }

    [Fact]
    public void Responses_that_wait_for_a_busy_loop_count_against_the_budget()
    {
        Commit(offsets: 300);
        SteppedClient[] all = [.. Enumerable.Range(0, 20).Select(i => _node.Connect($"client-{i}"))];
        SteppedClient[] clients = [.. all.Where(static (_, i) => i % 2 == 0)]; // those of the second loop
        _node.RunFor(20);
        _node.Scheduler.Held = static lane => lane == "processor-0"; // the loop of the group
        foreach (SteppedClient client in clients) client.Send(ApiKey.OffsetFetch, 8, _request);
        _node.RunFor(20);

        _node.Scheduler.Held = static lane => lane == "processor-1";
        _node.RunFor(20);

        Assert.True(_node.Node!.Network.Loops[1].Buffers.IsBudgetExhausted);
        Assert.Equal(0, RentedBytes);
        _node.Scheduler.Held = null;
        Assert.NotEmpty(clients[0].Receive<OffsetFetchResponse>(ApiKey.OffsetFetch, 8).Groups);
        foreach (SteppedClient client in clients) client.Reset();
        _node.RunFor(100);
        Assert.True(_node.Node.Network.Loops[1].Memory.IsHalfFree);
    }

    private void Commit(int offsets)
    {
        SteppedClient client = _node.Connect();
        client.CreateTopic("topic", offsets);
        client.FindCoordinator("group");
        foreach (int[] some in Enumerable.Range(0, offsets).Chunk(100))
        {
            var topic = new OffsetCommitRequestTopic { Name = "topic" };
            foreach (int i in some) topic.Partitions.Add(new() { PartitionIndex = i, CommittedMetadata = new string('x', OffsetBytes) });
            client.Call<OffsetCommitResponse>(ApiKey.OffsetCommit, 8, new OffsetCommitRequest { GroupId = "group", Topics = [topic] });
        }
    }
}
