using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Sluice.Base.Buffers;
using Sluice.Base.Transports;

namespace Sluice.Floor;

/// <summary>
/// TLS with nothing but an SslStream between the loop and the socket. It doesn't use the node's TLS code, so a comparison shows what that
/// code adds. It has no limits for hostile clients, and computes the handshake on the loop.
/// </summary>
[SuppressMessage("Reliability", "CA2012", Justification = "The result of each ValueTask is taken once, after it has completed.")]
internal sealed class FloorTlsConnection : IConnection
{
    /// <summary>The most that SslStream encrypts for one write to its socket.</summary>
    private const int ChunkBytes = 32 << 10;

    private const int FileReadBytes = 64 << 10;

    private static readonly Lazy<SslStreamCertificateContext> Certificate = new(CreateCertificate);

    [ThreadStatic]
    private static byte[]? _plain;

    private readonly IConnection _socket;
    private readonly FloorTlsStream _stream;
    private readonly SslStream _tls;
    private readonly byte[] _sizeField = new byte[sizeof(int)];
    private Task? _handshake;
    private ValueTask<int>? _probe; // A read of no bytes, which completes when a record is decrypted.
    private int _sizeFieldBytes;
    private int _encryptedFileBytes;

    public FloorTlsConnection(IConnection socket)
    {
        (_socket, _stream) = (socket, new FloorTlsStream(socket));
        _tls = new SslStream(_stream);
    }

    public EndPoint Remote => _socket.Remote;

    public EndPoint Local => _socket.Local;

    public bool IsRefused => false;

    public bool CanSendFile => true;

    public void Register(IPoller poller, object token) => _socket.Register(poller, token);

    public bool TryUnregister() => false;

    public int Peek(Span<byte> into) => 0;

    public IoResult Receive(Span<byte> into)
    {
        _handshake ??= _tls.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificateContext = Certificate.Value });
        int filled = 0;
        while (filled < into.Length)
        {
            if (_handshake.IsCompletedSuccessfully) _probe ??= _tls.ReadAsync(Memory<byte>.Empty);
            if (_probe is not { IsCompleted: true } probe)
            {
                if (_handshake.IsFaulted) return IoResult.Closed;
                if (_stream.TryContinueRead()) continue;
                return filled > 0 ? IoResult.Moved(filled) : IoResult.WouldBlock;
            }

            _probe = null;
            if (!probe.IsCompletedSuccessfully) return IoResult.Closed;
            _ = probe.Result;
            int count = _tls.Read(into[filled..]);
            if (count == 0) return filled > 0 ? IoResult.Moved(filled) : IoResult.Closed;
            filled += count;
        }

        return IoResult.Moved(filled);
    }

    /// <summary>Only the size of a fetch response is sent with <paramref name="more"/>. It shares a record with the file's bytes.</summary>
    public IoResult Send(ReadOnlySpan<byte> bytes, bool more)
    {
        if (more)
        {
            bytes.CopyTo(_sizeField);
            _sizeFieldBytes = bytes.Length;
            return IoResult.Moved(bytes.Length);
        }

        Encrypt(bytes, more: false);
        return Finish(bytes.Length);
    }

    public IoResult SendFile(IFileSource file, long position, int length)
    {
        if (_encryptedFileBytes == 0)
        {
            Span<byte> plain = _plain ??= new byte[FileReadBytes];
            _sizeField.CopyTo(plain);
            _encryptedFileBytes = file.ReadAt(position, plain.Slice(_sizeFieldBytes, Math.Min(length, plain.Length - _sizeFieldBytes)));
            Encrypt(plain[..(_sizeFieldBytes + _encryptedFileBytes)], more: _encryptedFileBytes < length);
            _sizeFieldBytes = 0;
        }

        IoResult sent = Finish(_encryptedFileBytes);
        _encryptedFileBytes -= sent.Bytes;
        return sent;
    }

    public void ShutdownSend() => _socket.ShutdownSend();

    public void Dispose()
    {
        _tls.Dispose();
        _stream.Dispose();
        _socket.Dispose();
    }

    /// <summary>The load tool accepts any certificate with this subject. The key is of the same kind as that of the brokers.</summary>
    private static SslStreamCertificateContext CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=node", key, HashAlgorithmName.SHA256);
        DateTimeOffset now = DateTimeOffset.UtcNow;
        return SslStreamCertificateContext.Create(request.CreateSelfSigned(now.AddDays(-1), now.AddDays(7)), null, offline: true);
    }

    private void Encrypt(ReadOnlySpan<byte> bytes, bool more)
    {
        while (!bytes.IsEmpty)
        {
            int count = Math.Min(bytes.Length, ChunkBytes);
            _stream.HasMore = more || count < bytes.Length;
            _tls.Write(bytes[..count]);
            bytes = bytes[count..];
        }
    }

    private IoResult Finish(int bytes)
    {
        IoStatus status = _stream.SendUnsent();
        return status == IoStatus.Done ? IoResult.Moved(bytes) : new IoResult(status, 0);
    }
}
