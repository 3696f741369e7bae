using System.Diagnostics;
using System.Net;
using System.Net.Security;
using Sluice.Base.Buffers;
using Sluice.Base.Transports;
using Sluice.Load.Servers;

namespace Sluice.Load.Loops;

/// <summary>A connection to the <see cref="SecureListener"/>. Registering it waits for the handshake and the login.</summary>
internal sealed class TlsConnection : IConnection
{
    private const int MostSendBytes = 256 << 10;
    private const int StallSeconds = 60;

    private readonly IConnection _inner;
    private readonly byte[][]? _login;
    private readonly PolledStream _stream;
    private readonly SslStream _tls;
    private readonly byte[] _plain = new byte[16 << 10];
    private Task<int>? _read;
    private int _encryptedBytes;

    public TlsConnection(IConnection inner, byte[][]? login)
    {
        (_inner, _login, _stream) = (inner, login, new PolledStream(inner));
        _tls = new SslStream(_stream);
    }

    public EndPoint Remote => _inner.Remote;

    public EndPoint Local => _inner.Local;

    public bool IsRefused => _inner.IsRefused;

    public bool CanSendFile => false;

    public void Register(IPoller poller, object token)
    {
        _inner.Register(poller, token);
        long start = Stopwatch.GetTimestamp();
        Task opening = OpenAsync();
        while (!_stream.TrySend() || !opening.IsCompleted)
        {
            if (Stopwatch.GetElapsedTime(start).TotalSeconds > StallSeconds) throw new TimeoutException("no handshake for a minute");
            if (!_stream.TryReceive()) poller.Poll(new ReadyEvent[16], 1_000_000_000);
        }
        opening.GetAwaiter().GetResult();
    }

    public int Peek(Span<byte> into) => throw new NotSupportedException();

    /// <summary>The buffer must have room for a record of 16 KiB.</summary>
    public IoResult Receive(Span<byte> into)
    {
        _read ??= _tls.ReadAsync(_plain).AsTask();
        while (!_read.IsCompleted)
        {
            if (!_stream.TryReceive()) return IoResult.WouldBlock;
        }
        int bytes = _read.GetAwaiter().GetResult();
        _read = null;
        _plain.AsSpan(0, bytes).CopyTo(into);
        return bytes == 0 ? IoResult.Closed : IoResult.Moved(bytes);
    }

    public IoResult Send(ReadOnlySpan<byte> bytes, bool more)
    {
        if (_encryptedBytes == 0) _tls.Write(bytes[..(_encryptedBytes = Math.Min(bytes.Length, MostSendBytes))]);
        if (!_stream.TrySend()) return IoResult.WouldBlock;
        (int sent, _encryptedBytes) = (_encryptedBytes, 0);
        return IoResult.Moved(sent);
    }

    public bool TryUnregister() => false;

    public IoResult SendFile(IFileSource file, long position, int length) => throw new NotSupportedException();

    public void ShutdownSend() => _inner.ShutdownSend();

    public void Dispose()
    {
        _tls.Dispose();
        _inner.Dispose();
    }

    private async Task OpenAsync()
    {
        await _tls.AuthenticateAsClientAsync(SecureListener.CreateClientOptions());
        if (_login is not null && !await SecureListener.LogInAsync(_tls, _login)) throw new IOException("the login was refused");
    }
}
