using Sluice.Base.Transports;

namespace Sluice.Floor;

/// <summary>Accepts connections on the main thread and distributes them over the loops.</summary>
internal sealed class FloorAcceptor(ITransport transport, IListener listener, IListener? tlsListener, FloorLoop[] loops)
{
    public void Run()
    {
        using IPoller poller = transport.CreatePoller();
        listener.Register(poller, listener);
        tlsListener?.Register(poller, tlsListener);
        var ready = new ReadyEvent[4];
        int next = 0;
        while (true)
        {
            poller.Poll(ready, -1);
            while (Accept() is { } connection)
            {
                loops[next % loops.Length].Adopt(connection, next);
                next++;
            }
        }
    }

    private IConnection? Accept() =>
        listener.Accept(out _) ?? (tlsListener?.Accept(out _) is { } socket ? new FloorTlsConnection(socket) : null);
}
