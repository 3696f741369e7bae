using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Base.Transports;
using Sluice.Base.Transports.Memory;
using Sluice.Base.Transports.Tls;
using Sluice.Fuzz.Engine;
using Sluice.Security;
using Sluice.Security.Tls;

namespace Sluice.Fuzz.Network;

/// <summary>
/// The server's side of TLS. It gets the input in pieces in place of a handshake or, if the first byte is 0, behind a real one. It must
/// neither finish a handshake nor return data that the client has not encrypted, and must give back its memory.
/// </summary>
internal sealed class TlsTarget : FuzzTarget
{
    /// <summary>The curves X25519 and P-256, signatures by ECDSA and RSA, the versions 1.3 and 1.2, and the head of a key share.</summary>
    private static readonly byte[] Extensions = Convert.FromHexString(
        "000A00060004001D0017" + "000D0006000404030804" + "002B00050403040303" + "003300260024001D0020");

    private readonly BufferPool _pool = new();
    private readonly TlsServerSettings _server;
    private readonly TlsClientSettings _client;

    public TlsTarget(string name) : base(name)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        var authority = new DevelopmentCertificates(now);
        var config = new SecurityConfig(authority.ToSettings(authority.IssueNode("CN=node", "node")).GetValueOrDefault,
            static _ => throw new IOException(), now.ToUnixTimeMilliseconds, new Prng(1, name));
        (_server, _client) = (TlsServerSettings.Load(config), TlsClientSettings.Load(config));
    }

    public override int PrefixBytes => 1;

    public override long AllowedBytes(int inputBytes) => (512 * 1024) + (64L * inputBytes);

    public override TimeSpan AllowedTime(int inputBytes) => TimeSpan.FromMicroseconds(50_000 + inputBytes);

    public override void Generate(FuzzRandom random, CaseBytes into)
    {
        into.Byte((byte)random.Below(16));
        if (random.OneIn(2)) WriteHello(random, into);
        while (!random.OneIn(3))
        {
            into.Raw([(byte)(20 + random.Below(4)), 3, 3]);
            int size = random.Size(19_000);
            into.MarkedInt16((short)size);
            random.Fill(into.Take(size));
        }
    }

    public override void Run(ReadOnlySpan<byte> input, CaseMeter meter)
    {
        if (input.IsEmpty) return;
        var network = new MemoryNetwork(new MemoryNetworkSettings(Chunks: new Prng(input[0], Name), MaxChunkBytes: 300));
        using IListener listener = network.Host("node").Listen("", 1, 1);
        IConnection socket = network.Host("client").Connect("node", 1);
        using (TlsConnection client = TlsConnection.ForClient(socket, _pool, onRefused => _client.CreateOptions("node", onRefused)))
        using (TlsConnection server = TlsConnection.ForServer(listener.Accept(out _)!, _pool, _server.CreateOptions))
        {
            bool isBehindHandshake = input[0] == 0;
            for (int i = 0; isBehindHandshake && i < 5; i++) Advance(i % 2 == 0 ? client : server);
            for (input = input[1..]; !input.IsEmpty;) input = input[socket.Send(input, more: false).Bytes..];
            meter.Begin();
            HandshakeStatus status = Advance(server);
            IoResult received = server.Receive(new byte[16]);
            meter.End();
            if (isBehindHandshake != (status == HandshakeStatus.Done)) throw new FuzzFinding($"the handshake is {status}");
            if (received.Status == IoStatus.Done) throw new FuzzFinding("forged data was accepted");
            meter.Note((int)status);
            meter.NoteText(server.Failure ?? "");
            if (server.Failure is null) meter.Accept();
        }
        if (_pool.RentedBytes != 0) throw new FuzzFinding("memory was not given back");
    }

    private static void WriteHello(FuzzRandom random, CaseBytes into)
    {
        const int randomBytes = 32;
        ReadOnlySpan<byte> choices = [0, 0, 6, 0x13, 1, 0xC0, 0x2B, 0xC0, 0x2F, 1, 0]; // No session, three ciphers, no compression.
        int bodyBytes = 2 + randomBytes + choices.Length + 2 + Extensions.Length + randomBytes;
        into.Raw([22, 3, 1]);
        into.MarkedInt16((short)(4 + bodyBytes));
        into.Raw([1, 0]);
        into.MarkedInt16((short)bodyBytes);
        into.Raw([3, 3]);
        random.Fill(into.Take(randomBytes));
        into.Raw(choices);
        into.MarkedInt16((short)(Extensions.Length + randomBytes));
        into.Raw(Extensions);
        random.Fill(into.Take(randomBytes));
    }

    private static HandshakeStatus Advance(TlsConnection tls)
    {
        HandshakeStatus status;
        while ((status = tls.ContinueHandshake()) == HandshakeStatus.MustCompute) tls.ComputeHandshake();
        return status;
    }
}
