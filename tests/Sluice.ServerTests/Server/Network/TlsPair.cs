using Sluice.Base.Buffers;
using Sluice.Base.Transports;
using Sluice.Base.Transports.Memory;
using Sluice.Base.Transports.Tls;
using Sluice.Security.Tls;
using Xunit;

namespace Sluice.Tests.Server.Network;

/// <summary>Both ends of a TLS connection in memory. The test decides how many bytes the server's socket takes.</summary>
internal sealed class TlsPair : IDisposable
{
    private static readonly TlsServerSettings Settings = TlsServerSettings.Load(SteppedTls.ConfigOf(SteppedTls.OfNodes));

    private readonly byte[] _buffer = new byte[50_000];

    public TlsPair()
    {
        var network = new MemoryNetwork(new MemoryNetworkSettings(PipeBytes: 4 << 20));
        using IListener listener = network.Host(SteppedNode.HostName).Listen("", 1, 1);
        Client = SteppedTls.Encrypt(network.Host("client").Connect(SteppedNode.HostName, 1));
        Socket = new NarrowSocket(listener.Accept(out _)!);
        Server = TlsConnection.ForServer(Socket, Pool, Settings.CreateOptions);
    }

    public BufferPool Pool { get; } = new();

    public NarrowSocket Socket { get; }

    public TlsConnection Server { get; }

    public TlsConnection Client { get; }

    /// <summary>Returns a pair whose handshake is done.</summary>
    public static TlsPair Connect()
    {
        var pair = new TlsPair();
        for (int turn = 0; turn < 6; turn++) (turn % 2 == 0 ? pair.Client : pair.Server).Advance();
        Assert.True(pair.Client.IsEstablished && pair.Server.IsEstablished);
        pair.Socket.Sends.Clear();
        return pair;
    }

    /// <summary>Returns what the client can decrypt now.</summary>
    public byte[] ReceiveAll()
    {
        using var received = new MemoryStream();
        while (Client.Receive(_buffer) is { Status: IoStatus.Done } result) received.Write(_buffer, 0, result.Bytes);
        Assert.Null(Client.Failure);
        return received.ToArray();
    }

    public void Dispose()
    {
        Client.Dispose();
        Server.Dispose();
        Socket.Dispose();
        Pool.Dispose();
    }
}
