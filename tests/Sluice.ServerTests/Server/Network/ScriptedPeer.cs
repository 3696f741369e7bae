using System.Buffers.Binary;
using Sluice.Base.Transports;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;

namespace Sluice.Tests.Server.Network;

/// <summary>
/// Another node, whose responses the test chooses. Only the question which versions it serves is answered at once: all of
/// <paramref name="key"/> and <paramref name="others"/> up to <paramref name="highestVersion"/>, and no other API.
/// </summary>
internal sealed class ScriptedPeer(IListener listener, ApiKey key, short highestVersion, params ApiKey[] others)
{
    private const int HeaderLength = 12; // the size, the key, the version and the correlation id

    private readonly List<Caller> _callers = [];
    private IConnection? _connection; // of the request that was read last
    private byte[] _taken = [];

    /// <summary>Takes the next request if it has arrived. The probes of other nodes have connections of their own.</summary>
    public (short Version, int CorrelationId)? TakeRequest()
    {
        if (listener.Accept(out _) is { } accepted) _callers.Insert(0, new Caller(accepted));
        return _callers.Select(TakeRequest).FirstOrDefault(request => request is not null);
    }

    /// <summary>Reads the request that was taken last, which must have a flexible version.</summary>
    public TRequest ReadTaken<TRequest>()
        where TRequest : IMessage, new()
    {
        int clientIdLength = BinaryPrimitives.ReadInt16BigEndian(_taken.AsSpan(HeaderLength));
        var reader = new WireReader(_taken.AsSpan(HeaderLength + sizeof(short) + clientIdLength));
        reader.SkipTags();
        var request = new TRequest();
        request.Read(ref reader, BinaryPrimitives.ReadInt16BigEndian(_taken.AsSpan(6)));
        return request;
    }

    /// <summary>Sends a response with any bytes after the correlation id.</summary>
    public void Respond(int correlationId, ReadOnlySpan<byte> rest)
    {
        byte[] frame = new byte[2 * sizeof(int) + rest.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame, sizeof(int) + rest.Length);
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(sizeof(int)), correlationId);
        rest.CopyTo(frame.AsSpan(2 * sizeof(int)));
        _connection!.Send(frame, more: false);
    }

    private (short Version, int CorrelationId)? TakeRequest(Caller caller)
    {
        byte[] received = caller.Received;
        IoResult result = caller.Connection.Receive(received.AsSpan(caller.Filled));
        if (result.Status == IoStatus.Done) caller.Filled += result.Bytes;
        while (caller.Filled >= HeaderLength)
        {
            int length = sizeof(int) + BinaryPrimitives.ReadInt32BigEndian(received);
            if (caller.Filled < length) return null;
            var requested = (ApiKey)BinaryPrimitives.ReadInt16BigEndian(received.AsSpan(4));
            short version = BinaryPrimitives.ReadInt16BigEndian(received.AsSpan(6));
            int correlationId = BinaryPrimitives.ReadInt32BigEndian(received.AsSpan(8));
            _taken = received[..length];
            received.AsSpan(length, caller.Filled - length).CopyTo(received);
            caller.Filled -= length;
            _connection = caller.Connection;
            if (requested == key || others.Contains(requested)) return (version, correlationId);
            TellVersions(correlationId);
        }
        return null;
    }

    private void TellVersions(int correlationId)
    {
        var writer = new WireWriter();
        var response = new ApiVersionsResponse();
        foreach (ApiKey one in others.Prepend(key)) response.ApiKeys.Add(new() { ApiKey = (short)one, MaxVersion = highestVersion });
        response.Write(writer, 0);
        Respond(correlationId, writer.Written);
    }

    private sealed record Caller(IConnection Connection)
    {
        public byte[] Received { get; } = new byte[64 * 1024];

        public int Filled { get; set; }
    }
}
