using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Coordinators;
using Sluice.Server.Lifecycle;
using Sluice.Server.Network;
using Xunit;

namespace Sluice.Tests.Server.Coordinators;

/// <summary>How items for another broker are put into requests. The node sends empty requests to itself.</summary>
public sealed class BrokerRequestsTests
{
    private readonly SteppedNode _node = SteppedNode.Running(options: new SteppedOptions { Loops = 1 });
    private readonly List<(int Key, ErrorCode Error)> _results = [];
    private readonly Requests _requests;

    public BrokerRequestsTests()
    {
        NodeParts parts = _node.Node!.Parts;
        _requests = new Requests(NodeCoordinators.CreateLinks("test", _node.Settings, parts.Seams, parts), Loop);
    }

    private ProcessorLoop Loop => _node.Node!.Network.Loops[0];

    [Fact]
    public void Items_that_come_meanwhile_share_the_next_request_and_the_connection_unless_they_have_the_same_key()
    {
        OnLoop(() => Send(queue: 0, 1, 2, 3, 2, 4));

        Assert.Equal([[1], [2, 3, 4], [2]], _requests.Sent);
        Assert.Equal(((int[])[1, 2, 3, 4, 2]).Select(static key => (key, ErrorCode.None)), _results);
        Assert.Equal(1, Loop.ConnectionCount);
    }

    [Fact]
    public void A_request_has_at_most_256_items_and_at_most_ten_thousand_wait()
    {
        OnLoop(() => Send(queue: 0, [.. Enumerable.Range(0, 10_002)]));

        Assert.Equal([1, .. Enumerable.Repeat(256, 39), 16], _requests.Sent.Select(static items => items.Count));
        Assert.Equal((10_001, ErrorCode.BrokerNotAvailable), _results[0]);
    }

    [Fact]
    public void Queues_do_not_wait_for_each_other_until_they_use_32_connections()
    {
        int atOnce = 0;

        OnLoop(() =>
        {
            SendToFortyQueues();
            atOnce = _requests.Sent.Count;
            _requests.DropStaleLinks();
        });

        Assert.Equal((32, 32), (atOnce, Loop.ConnectionCount));
        AssertAllEnded(ErrorCode.None);
    }

    [Fact]
    public void The_first_connection_that_becomes_free_takes_a_queue_that_waits()
    {
        List<int> sentAtResponse = [];

        OnLoop(() =>
        {
            for (int i = 0; i < 33; i++) _requests.Send(broker: 1, i, (i, i), _ => sentAtResponse.Add(_requests.Sent.Count));
        });

        Assert.Equal([32, 33], sentAtResponse[..2]);
    }

    [Fact]
    public void A_failed_request_fails_all_items_that_wait_and_later_items_are_sent_again()
    {
        _requests.Fails = true;
        OnLoop(SendToFortyQueues);
        AssertAllEnded(ErrorCode.NetworkException);
        Assert.Equal(32, _requests.Sent.Count);

        _requests.Fails = false;
        _results.Clear();
        OnLoop(SendToFortyQueues);
        AssertAllEnded(ErrorCode.None);
    }

    [Fact]
    public void Closing_fails_the_items_under_way_and_refuses_later_ones()
    {
        OnLoop(() =>
        {
            Send(queue: 0, 1, 2);
            _requests.Close();
            Send(queue: 0, 3);
        });

        Assert.Equal([(1, ErrorCode.NetworkException), (2, ErrorCode.NetworkException), (3, ErrorCode.BrokerNotAvailable)], _results);
    }

    private void SendToFortyQueues()
    {
        for (int queue = 0; queue < 40; queue++) Send(queue, 2 * queue, (2 * queue) + 1);
    }

    private void AssertAllEnded(ErrorCode error) => Assert.Equal(Enumerable.Range(0, 80).Select(key => (key, error)), _results.Order());

    private void Send(int queue, params int[] keys)
    {
        foreach (int key in keys) _requests.Send(broker: 1, key, (queue, key), error => _results.Add((key, error)));
    }

    private void OnLoop(Action action)
    {
        Loop.Lane.Post(_ => action());
        _node.RunFor(10);
    }

    private sealed class Requests(BrokerLinks links, ProcessorLoop loop) : BrokerRequests<int, (int Queue, int Key), ErrorCode>(links, loop)
    {
        /// <summary>The keys of each request.</summary>
        public List<List<int>> Sent { get; } = [];

        /// <summary>True if the responses count as lost.</summary>
        public bool Fails { get; set; }

        protected override PeerRequest Prepare(List<(int Queue, int Key)> items, Action<Func<int, ErrorCode>?> onDone)
        {
            Sent.Add(items.ConvertAll(static item => item.Key));
            return new PeerRequest<MetadataResponse>(
                ApiKey.Metadata, static _ => new MetadataRequest { Topics = [] },
                response => onDone(response is null || Fails ? null : static _ => ErrorCode.None));
        }

        protected override ErrorCode ResultOf(ErrorCode error) => error;

        protected override Uuid QueueOf((int Queue, int Key) item) => new(1, (ulong)item.Queue);
    }
}
