using Sluice.Base.Transports;
using Sluice.Metadata.Images;
using Sluice.Server.Network;

namespace Sluice.Stepped.Pretended;

/// <summary>
/// The listener of a pretended broker. What <see cref="PretendedAnswers"/> leaves open, such as Metadata, goes on to a real broker. It
/// keeps its port while the broker is stopped, so that no other program gets the probes. Owned by the quick lane.
/// </summary>
internal sealed class PretendedPort(PretendedBrokers fleet, PretendedBroker broker) : ISocketOwner
{
    private readonly IListener _listener = fleet.Setup.Transport.Listen(fleet.Setup.Host, port: 0, backlog: 128);
    private readonly List<Session> _sessions = [];

    public int Number => _listener.Local.Port;

    public void Open() => _listener.Register(fleet.QuickLane.Poller, this);

    public void OnReady(Readiness readiness)
    {
        _sessions.RemoveAll(static session => session.IsClosed);
        AcceptStatus status;
        do
        {
            if (_listener.Accept(out status) is not { } socket) continue;
            if (broker.State == PretendedState.Stopped) socket.Dispose();
            else _sessions.Add(new Session(fleet, broker, socket));
        }
        while (status is AcceptStatus.Accepted or AcceptStatus.Aborted);
    }

    public void DropConnections() => _sessions.ForEach(static session => session.Close());

    public void Close() => _listener.Dispose();

    private sealed class Session
    {
        private readonly PretendedBrokers _fleet;
        private readonly PretendedBroker _broker;
        private readonly FramedSocket _client;
        private readonly Queue<byte[]> _requests = new();
        private FramedSocket? _realBroker;
        private bool _waitsForRealBroker;

        public Session(PretendedBrokers fleet, PretendedBroker broker, IConnection socket)
        {
            (_fleet, _broker) = (fleet, broker);
            _client = new FramedSocket(socket, fleet.QuickLane, OnRequest, Close);
        }

        public bool IsClosed { get; private set; }

        public void Close()
        {
            IsClosed = true;
            _client.Close();
            _realBroker?.Close();
        }

        private void OnRequest(byte[] request)
        {
            if (_broker.IsUp) _requests.Enqueue(request);
            Serve();
        }

        private void Serve()
        {
            while (!IsClosed && !_waitsForRealBroker && _requests.TryDequeue(out byte[]? request))
            {
                if (_fleet.Answers.TryAnswer(_broker, request) is { } response) _client.Send(response);
                else PassOn(request);
            }
        }

        private void PassOn(byte[] request)
        {
            BrokerImage real = _fleet.Image.Cluster.Brokers.Values.First(static one => one.Id < PretendedBrokers.FirstId);
            EndpointImage address = real.Endpoints[0];
            _realBroker ??= new FramedSocket(_fleet.Setup.Transport.Connect(address.Host, address.Port), _fleet.QuickLane, PassBack, Close);
            _waitsForRealBroker = true;
            _realBroker.Send(request);
        }

        private void PassBack(byte[] response)
        {
            _waitsForRealBroker = false;
            _client.Send(response);
            Serve();
        }
    }
}
