using Sluice.Base;
using Sluice.Protocol;
using Sluice.Server.Lifecycle;
using Sluice.Server.Network;
using Sluice.Tests.Server.Network;
using Xunit;

namespace Sluice.Tests.Server.Lifecycle;

/// <summary>A stop holds the Produce requests of a loop, and waits for at most a second. The node only supplies the metadata.</summary>
public sealed class ForwardingDrainTests
{
    private readonly SteppedNode _node = SteppedNode.Running();
    private readonly ScriptedConnection _client = new() { Handler = static context => context.CompleteWithoutResponse() };
    private long? _tookMs;

    private ProcessorLoop Loop => _client.Connection.Loop;

    [Theory]
    [InlineData("", 250, 1, 1)]
    [InlineData("wants acks", 0, 0, 0)]
    [InlineData("nobody has taken over", 0, 0, 0)]
    [InlineData("still leads", 1_000, 0, 0)]
    [InlineData("half a request", 250, 1, 0)]
    [InlineData("sends again", 350, 2, 1)]
    [InlineData("has an idle forwarder", 250, 1, 0)]
    [InlineData("has a busy forwarder", 1_000, 1, 0)]
    public void Held_records_go_on_once_the_broker_leads_nothing_and_the_stop_waits_until_their_sender_is_silent(
        string state, long tookMs, int started, int shutdowns)
    {
        _client.Connection.SendsWithoutAcks = state != "wants acks";
        Loop.HoldsProduces = true;
        _client.Send(ApiKey.Produce);
        if (state == "half a request") _client.SendRaw(0, 0);
        if (state == "still leads") _node.Connect().CreateTopic("t");
        if (state.EndsWith("forwarder", StringComparison.Ordinal))
            Loop.Forwarders.Add(_client.Connection.Forwarder = new Forwarder(IsBusy: state == "has a busy forwarder"));
        _client.Pass(10);

        _client.OnLoop(() => Begin(haveOthersTakenOver: state != "nobody has taken over"));
        _client.Pass(100);
        if (state == "sends again") _client.Send(ApiKey.Produce);
        _client.Pass(1_000);

        Assert.Equal((tookMs, started, shutdowns), (_tookMs, _client.Started.Count, _client.Socket.Shutdowns));
    }

    private void Begin(bool haveOthersTakenOver)
    {
        Instant start = Loop.Lane.Now;
        new ForwardingDrain(Loop, _node.Node!.Parts.View, haveOthersTakenOver, start.PlusMs(1_000), OnDone).Fire(Loop.Lane);

        void OnDone() => _tookMs = Loop.Lane.Now.MsSince(start);
    }

    private sealed record Forwarder(bool IsBusy) : IWriteForwarder
    {
        public void OnClosed(IEnumerable<RequestContext> inProgress) => throw new NotSupportedException();

        public void Stop() => throw new NotSupportedException();
    }
}
