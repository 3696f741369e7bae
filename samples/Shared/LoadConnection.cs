using System.Buffers.Text;
using System.Net.Sockets;
using System.Text;
using System.Text.Unicode;

namespace Samples;

/// <summary>
/// Just enough HTTP/1.1 for small requests to Kestrel. The load shares its cores with the application, so it must cost as little as it can.
/// </summary>
internal sealed class LoadConnection(Uri server) : IDisposable
{
    private const int Unavailable = 503;

    private readonly byte[] _buffer = new byte[8192];
    private readonly string _host = server.Authority;
    private Socket? _socket;

    /// <summary>Returns the status of the response, or 503 if none came.</summary>
    public async ValueTask<int> SendAsync(LoadRequest request, CancellationToken token)
    {
        try
        {
            if (_socket is null)
            {
                _socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
                await _socket.ConnectAsync(server.IdnHost, server.Port, token);
            }
            await _socket.SendAsync(_buffer.AsMemory(0, Write(request)), token);
            int length = 0;
            while (length < _buffer.Length && await _socket.ReceiveAsync(_buffer.AsMemory(length), token) is > 0 and int received)
            {
                length += received;
                if (IsComplete(_buffer.AsSpan(0, length))) return FindNumber(_buffer, "HTTP/1.1 "u8) ?? Unavailable;
            }
        }
        catch (SocketException)
        {
            // The next request connects again.
        }
        Dispose();
        return Unavailable;
    }

    public void Dispose()
    {
        _socket?.Dispose();
        _socket = null;
    }

    private int Write(LoadRequest request)
    {
        bool fits = Utf8.TryWrite(
            _buffer,
            $"{request.Method} {request.Path} HTTP/1.1\r\nHost: {_host}\r\nContent-Type: application/json\r\n"
                + $"Content-Length: {Encoding.UTF8.GetByteCount(request.Json)}\r\n\r\n{request.Json}",
            out int length);
        return fits ? length : throw new ArgumentException($"The request has more than {_buffer.Length} bytes.", nameof(request));
    }

    private static bool IsComplete(ReadOnlySpan<byte> response)
    {
        int end = response.IndexOf("\r\n\r\n"u8);
        if (end < 0) return false;
        if (FindNumber(response[..end], "Content-Length: "u8) is { } length) return response.Length >= end + 4 + length;
        return response[..end].IndexOf("chunked"u8) < 0 || response.EndsWith("\r\n0\r\n\r\n"u8);
    }

    private static int? FindNumber(ReadOnlySpan<byte> text, ReadOnlySpan<byte> after) =>
        text.IndexOf(after) is >= 0 and int at && Utf8Parser.TryParse(text[(at + after.Length)..], out int number, out _) ? number : null;
}
