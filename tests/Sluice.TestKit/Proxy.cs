using System.Net;
using System.Net.Sockets;

namespace Sluice.TestKit;

/// <summary>What gets lost between clients and a node.</summary>
public enum Loss
{
    Nothing,

    /// <summary>The node does what it is asked, but nobody hears of it.</summary>
    Responses,
    Everything,
}

/// <summary>Stands between clients and one node, and can cut connections, slow them down, and lose what is sent.</summary>
public sealed class Proxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private CancellationTokenSource _connections = new(); // is replaced when they are cut
    private volatile int _delayMs;
    private volatile Loss _loss;
    private long _requestBytes;
    private long _responseBytes;

    /// <summary>Begins to listen, on a free port.</summary>
    /// <param name="port">The port of the node.</param>
    public Proxy(int port)
    {
        NodePort = port;
        _listener.Start();
        Address = _listener.LocalEndpoint.ToString()!;
        _ = AcceptAsync();
    }

    public string Address { get; }

    /// <summary>Where new connections lead. It can be set later, for a node that needs <see cref="Address"/> in its settings.</summary>
    public int NodePort { get; set; }

    /// <summary>
    /// How much later requests arrive. Many can be under way, as on a long line, whereas <see cref="DelayMs"/> also limits the throughput.
    /// </summary>
    public int RoundTripMs { get; set; }

    /// <summary>The bytes that clients have sent.</summary>
    public long RequestBytes => Volatile.Read(ref _requestBytes);

    /// <summary>The bytes that the node has sent.</summary>
    public long ResponseBytes => Volatile.Read(ref _responseBytes);

    /// <summary>How long everything takes longer, in each direction.</summary>
    public int DelayMs { get => _delayMs; set => _delayMs = value; }

    /// <summary>What gets lost. A connection that has lost something is cut when the next bytes would get through.</summary>
    public Loss Loss { get => _loss; set => _loss = value; }

    /// <summary>Sees what clients send, early enough to have it lost.</summary>
    public Action<ReadOnlySpan<byte>>? BeforeRequest { get; set; }

    /// <summary>Cuts all connections. Clients can connect again at once.</summary>
    public void Cut() => Interlocked.Exchange(ref _connections, new CancellationTokenSource()).Cancel();

    public void Heal() => (DelayMs, Loss) = (0, Loss.Nothing);

    public void Dispose()
    {
        _listener.Dispose();
        _connections.Cancel();
        _connections.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true) _ = ConnectAsync(await _listener.AcceptTcpClientAsync());
        }
        catch (Exception closed) when (closed is SocketException or InvalidOperationException)
        {
            // The proxy was disposed.
        }
    }

    private async Task ConnectAsync(TcpClient client)
    {
        using TcpClient owned = client;
        using var node = new TcpClient();
        try
        {
            CancellationToken cut = _connections.Token;
            (client.NoDelay, node.NoDelay) = (true, true);
            await node.ConnectAsync(IPAddress.Loopback, NodePort, cut);
            Task requests = ForwardAsync(client.GetStream(), node.GetStream(), isResponse: false, cut);
            Task responses = ForwardAsync(node.GetStream(), client.GetStream(), isResponse: true, cut);
            await Task.WhenAny(requests, responses);
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException or InvalidOperationException)
        {
            // The node is not running, or the connection was cut.
        }
    }

    /// <summary>Forwards until one side closes the connection, or until it is cut.</summary>
    private async Task ForwardAsync(NetworkStream source, NetworkStream target, bool isResponse, CancellationToken cut)
    {
        byte[] buffer = new byte[65_536];
        bool hasLost = false;
        DelayedWriter? delayed = null;
        try
        {
            while (await source.ReadAsync(buffer, cut) is > 0 and int length)
            {
                Interlocked.Add(ref isResponse ? ref _responseBytes : ref _requestBytes, length);
                if (!isResponse && RoundTripMs > 0) delayed ??= new DelayedWriter(target, cut);
                if (!isResponse) BeforeRequest?.Invoke(buffer.AsSpan(0, length));
                if (_delayMs > 0) await Task.Delay(_delayMs, cut);
                if (_loss == Loss.Everything || (_loss == Loss.Responses && isResponse)) hasLost = true;
                else if (hasLost) return;
                else if (delayed is not null) await delayed.WriteAsync(buffer.AsSpan(0, length), RoundTripMs);
                else await target.WriteAsync(buffer.AsMemory(0, length), cut);
            }
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // The other direction ends too.
        }
        finally
        {
            if (delayed is not null) await delayed.CompleteAsync();
        }
    }
}
