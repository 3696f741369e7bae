using System.Buffers.Binary;
using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;

namespace Sluice.Cli.Balancing;

/// <summary>A connection to one broker, for one request at a time. Whatever fails is an <see cref="IOException"/> for the user.</summary>
internal sealed class AdminConnection : IDisposable
{
    private const int MaxResponseBytes = 512 * 1024 * 1024;

    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RequestLimit = TimeSpan.FromSeconds(20);

    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly WireWriter _writer = new();
    private readonly string _address;
    private int _correlationId;

    public AdminConnection(string host, int port)
    {
        _address = string.Create(CultureInfo.InvariantCulture, $"{host}:{port}");
        try
        {
            using var limit = new CancellationTokenSource(ConnectLimit);
            _socket.ConnectAsync(host, port, limit.Token).AsTask().GetAwaiter().GetResult();
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            _socket.Dispose();
            string reason = e is SocketException ? e.Message : "connecting took too long";
            throw new IOException($"Cannot connect to a broker at {_address}: {reason}.", e);
        }
    }

    /// <summary>Sends a request and waits for its response.</summary>
    public TResponse Send<TResponse>(ApiKey key, short version, IMessage request)
        where TResponse : class, IMessage, new()
    {
        try
        {
            WriteRequest(key, version, request);
            byte[] frame = ReceiveFrame();
            var reader = new WireReader(frame, int.MaxValue);
            new ResponseHeader().Read(ref reader, HeaderVersions.Response(key, version));
            var response = new TResponse();
            response.Read(ref reader, version);
            return response;
        }
        catch (SocketException e)
        {
            throw new IOException($"The broker at {_address} did not respond to {key}: {e.Message}.", e);
        }
        catch (WireFormatException e)
        {
            throw new IOException($"The broker at {_address} sent an invalid response to {key}: {e.Message}", e);
        }
    }

    public void Dispose() => _socket.Dispose();

    private void WriteRequest(ApiKey key, short version, IMessage request)
    {
        _writer.Reset();
        _writer.ReserveInt32();
        new RequestHeader
        {
            RequestApiKey = (short)key, RequestApiVersion = version, CorrelationId = ++_correlationId, ClientId = "sluice",
        }.Write(_writer, HeaderVersions.Request(key, version));
        request.Write(_writer, version);
        _writer.PatchInt32(0, _writer.Length - sizeof(int));
        _socket.SendTimeout = (int)RequestLimit.TotalMilliseconds;
        _socket.Send(_writer.Written);
    }

    private byte[] ReceiveFrame()
    {
        long started = Stopwatch.GetTimestamp();
        byte[] prefix = new byte[sizeof(int)];
        Receive(prefix, started);
        int length = BinaryPrimitives.ReadInt32BigEndian(prefix);
        if (length is < 0 or > MaxResponseBytes) throw new WireFormatException($"A response can't have {length} bytes.");
        byte[] frame = new byte[length];
        Receive(frame, started);
        return frame;
    }

    private void Receive(Span<byte> into, long started)
    {
        while (!into.IsEmpty)
        {
            double leftMs = (RequestLimit - Stopwatch.GetElapsedTime(started)).TotalMilliseconds;
            _socket.ReceiveTimeout = Math.Max(1, (int)leftMs);
            int count = _socket.Receive(into);
            if (count == 0) throw new IOException($"The broker at {_address} closed the connection.");
            into = into[count..];
        }
    }
}
