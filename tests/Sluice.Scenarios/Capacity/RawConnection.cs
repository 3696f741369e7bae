using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;

namespace Sluice.Scenarios.Capacity;

/// <summary>Sends requests without waiting for responses. If the node closes the connection, the next request opens another.</summary>
internal sealed class RawConnection(IPEndPoint address) : IDisposable
{
    private readonly WireWriter _writer = new();
    private NetworkStream? _stream;

    public void Send(ApiKey api, short version, IEnumerable<IMessage> requests)
    {
        _writer.Reset();
        foreach (IMessage request in requests)
        {
            int size = _writer.ReserveInt32();
            new RequestHeader { RequestApiKey = (short)api, RequestApiVersion = version, ClientId = "capacity" }
                .Write(_writer, HeaderVersions.Request(api, version));
            request.Write(_writer, version);
            _writer.PatchInt32(size, _writer.Length - size - sizeof(int));
        }
        try
        {
            (_stream ??= Connect()).Write(_writer.Written);
        }
        catch (Exception failure) when (failure is IOException or SocketException)
        {
            Close(api, failure);
        }
    }

    /// <summary>Returns the next response, or null if the connection was closed.</summary>
    public T? Receive<T>(ApiKey api, short version)
        where T : class, IResponse, new()
    {
        if (_stream is null) return null;
        try
        {
            Span<byte> size = stackalloc byte[sizeof(int)];
            _stream.ReadExactly(size);
            byte[] frame = new byte[BinaryPrimitives.ReadInt32BigEndian(size)];
            _stream.ReadExactly(frame);
            var reader = new WireReader(frame);
            new ResponseHeader().Read(ref reader, HeaderVersions.Response(api, version));
            var response = new T();
            response.Read(ref reader, version);
            return response;
        }
        catch (IOException failure)
        {
            Close(api, failure);
            return null;
        }
    }

    public void Dispose()
    {
        _stream?.Dispose();
        _stream = null;
    }

    private NetworkStream Connect()
    {
        int patienceMs = (int)RawClient.Patience.TotalMilliseconds;
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        (socket.ReceiveTimeout, socket.SendTimeout) = (patienceMs, patienceMs);
        try
        {
            socket.Connect(address);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }
    }

    private void Close(ApiKey api, Exception failure)
    {
        Dispose();
        if (failure.InnerException is SocketException { SocketErrorCode: SocketError.TimedOut })
            throw new NodeFullException(Ending.Stalls, $"{api} got no response for {RawClient.Patience.TotalSeconds} s");
    }
}
