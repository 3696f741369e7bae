using Sluice.Base.Transports;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Sluice.Server.Coordinators;
using Sluice.Server.Lifecycle;
using Sluice.Server.Network;
using Sluice.Server.Produce.Forwarding;
using Xunit;

namespace Sluice.Tests.Server.Network;

/// <summary>A node passes a batch of each of two topics on. The test plays their new leader.</summary>
public sealed class ForwardingLinksTests : IDisposable
{
    private const int AllRoom = 2 << 20;

    private readonly SteppedNode _node = SteppedNode.Running(options: new SteppedOptions { Loops = 1 });
    private readonly List<ForwardedBatch> _batches = [];
    private readonly IListener _listener;
    private readonly ForwardingLinks _links;
    private int _responses;

    public ForwardingLinksTests()
    {
        NodeParts parts = _node.Node!.Parts;
        ProcessorLoop loop = parts.Network.Loops[0];
        foreach (string name in (string[])["first", "second"])
        {
            _node.Connect().CreateTopic(name);
            _batches.Add(new ForwardedBatch(parts.View.Current.Topics.Find(name)!, index: 0, start: 0, length: 5, loop.Lane.Now));
        }
        var producer = new ScriptedConnection();
        producer.Send(ApiKey.Produce);
        _listener = _node.Network.Host("leader").Listen("leader", 7, backlog: 1);
        BrokerLinks node = NodeCoordinators.CreateLinks("test", _node.Settings, parts.Seams, parts);
        _links = new ForwardingLinks(node, loop);
        var leader = new PeerConnection(node.Transport, loop.Lane, "leader", 7, node.Peers, loop.Buffers);
        loop.Lane.Post(_ => _links.Send(leader, producer.Started[0], _batches, () => _responses++));
        _node.RunUntilIdle();
    }

    public void Dispose() => _listener.Dispose();

    [Theory]
    [InlineData(12, ErrorCode.NotLeaderOrFollower, -1, null)]
    [InlineData(13, ErrorCode.NotLeaderOrFollower, -1, null)]
    [InlineData(13, ErrorCode.NotLeaderOrFollower, 0, ErrorCode.NotLeaderOrFollower)]
    [InlineData(13, ErrorCode.CorruptMessage, -1, ErrorCode.CorruptMessage)]
    public void Each_batch_gets_its_own_result_and_stays_open_only_if_a_broker_that_does_not_lead_has_not_appended_it(
        short version, ErrorCode error, long logStart, ErrorCode? result)
    {
        var leader = new ScriptedPeer(_listener, ApiKey.Produce, version);
        (short Version, int CorrelationId)? request = null;
        _node.RunUntil(() => (request ??= leader.TakeRequest()) is not null);
        var response = new ProduceResponse();
        foreach (ForwardedBatch batch in _batches)
            response.Responses.Add(new() { Name = batch.Topic.Name, TopicId = batch.Topic.Id, PartitionResponses = [new()] });
        response.Responses[1].PartitionResponses[0] = new() { ErrorCode = (short)error, LogStartOffset = logStart };
        var writer = new WireWriter();
        writer.WriteUnsignedVarint(0); // the header has no tagged fields
        response.Write(writer, version);

        leader.Respond(request!.Value.CorrelationId, writer.Written);
        _node.RunUntilIdle();

        Assert.Equal([ErrorCode.None, result], _batches.Select(static batch => batch.Result));
        Assert.Equal((1, AllRoom), (_responses, _links.RoomBytes));
    }

    [Fact]
    public void Batches_under_way_take_room_until_the_links_are_closed()
    {
        Assert.Equal(AllRoom - 10, _links.RoomBytes);

        _links.Close();

        Assert.Equal(AllRoom, _links.RoomBytes);
    }
}
