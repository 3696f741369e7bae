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

    private readonly byte[] _received = new byte[64 * 1024];
    private IConnection? _connection;
    private int _filled;

    /// <summary>Takes the next request if it has arrived.</summary>
    public (short Version, int CorrelationId)? TakeRequest()
    {
        if (listener.Accept(out _) is { } accepted) (_connection, _filled) = (accepted, 0);
        if (_connection is null) return null;
        IoResult result = _connection.Receive(_received.AsSpan(_filled));
        if (result.Status == IoStatus.Done) _filled += result.Bytes;
        while (_filled >= HeaderLength)
        {
            int length = sizeof(int) + BinaryPrimitives.ReadInt32BigEndian(_received);
            if (_filled < length) return null;
            var requested = (ApiKey)BinaryPrimitives.ReadInt16BigEndian(_received.AsSpan(4));
            short version = BinaryPrimitives.ReadInt16BigEndian(_received.AsSpan(6));
            int correlationId = BinaryPrimitives.ReadInt32BigEndian(_received.AsSpan(8));
            _received.AsSpan(length, _filled - length).CopyTo(_received);
            _filled -= length;
            if (requested == key || others.Contains(requested)) return (version, correlationId);
            TellVersions(correlationId);
        }
        return null;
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

    private void TellVersions(int correlationId)
    {
        var writer = new WireWriter();
        var response = new ApiVersionsResponse();
        foreach (ApiKey one in others.Prepend(key)) response.ApiKeys.Add(new() { ApiKey = (short)one, MaxVersion = highestVersion });
        response.Write(writer, 0);
        Respond(correlationId, writer.Written);
    }
}
