using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Text;
using Sluice.Connections;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Sluice.Testing;

namespace Sluice.ApplicationTests.HostedKafka;

/// <summary>
/// Imitates what hosted services put in front of their brokers. It judges each login itself, and then logs in at the cluster as alice, with
/// the right password or a wrong one.
/// </summary>
internal sealed class Gateway(TestCluster cluster) : IAsyncDisposable
{
    private int _open;
    private int _refusedLogins;
    private int _oversizedRequests;

    public TestCluster Cluster => cluster;

    /// <summary>After this time without a request, a connection swallows everything.</summary>
    public TimeSpan ForgetsAfter { get; set; } = TimeSpan.MaxValue;

    public int MaxRequestBytes { get; set; } = int.MaxValue;

    /// <summary>A newer ApiVersions ends the connection without a response.</summary>
    public short NewestApiVersions { get; set; } = short.MaxValue;

    /// <summary>Another host that leads to the broker, or null.</summary>
    public string? Alias { get; set; }

    /// <summary>Gets the first message of a login.</summary>
    public Func<string, bool> Accepts { get; set; } = static _ => true;

    public ConcurrentQueue<int> ProduceBytes { get; } = [];

    public int OpenConnections => Volatile.Read(ref _open);

    public int RefusedLogins => Volatile.Read(ref _refusedLogins);

    public int OversizedRequests => Volatile.Read(ref _oversizedRequests);

    public static async Task<Gateway> StartAsync(int partitions = 1) => new(await TestCluster.StartAsync(options =>
    {
        options.Topic("orders", partitions).User("alice", "secret").SaslMechanisms = [SaslMechanism.Plain];
        options.BrokerConfig["connection.failed.authentication.delay.ms"] = "0";
    }));

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    public void Configure(KafkaClientOptions options)
    {
        KafkaClientOptions direct = cluster.CreateClientOptions();
        options.TimeProvider = direct.TimeProvider;
        options.Dial = async (host, port, token) =>
        {
            if (host == Alias && BrokerAddress.TryParse(cluster.CreateClientConfig("alice").BootstrapServers!, out var broker))
                (host, port) = (broker.Host, broker.Port);
            var connection = new Connection(this, await direct.Dial!(host, port, token));
            Interlocked.Increment(ref _open);
            return connection;
        };
    }

    /// <param name="settings">Lines of a properties file.</param>
    public KafkaClient Connect(string settings = "", KafkaClientOptions? options = null)
    {
        Configure(options ??= new KafkaClientOptions());
        return new(Config.Combine<ClientConfig>(Config.Parse<ClientConfig>(settings), cluster.CreateClientConfig("alice")), options);
    }

    /// <summary>Returns the request for the broker.</summary>
    private byte[] Translate(byte[] request)
    {
        var key = (ApiKey)BinaryPrimitives.ReadInt16BigEndian(request.AsSpan(4));
        if (key == ApiKey.Produce) ProduceBytes.Enqueue(request.Length);
        short version = BinaryPrimitives.ReadInt16BigEndian(request.AsSpan(6));
        if (key == ApiKey.ApiVersions && version > NewestApiVersions) throw new IOException("The gateway has reset the connection.");
        if (key is not (ApiKey.SaslHandshake or ApiKey.SaslAuthenticate)) return request;
        int tags = HeaderVersions.Request(key, version) >= 2 ? 1 : 0;
        int header = 14 + BinaryPrimitives.ReadInt16BigEndian(request.AsSpan(12)) + tags;
        var body = new WireWriter();
        if (key == ApiKey.SaslHandshake)
        {
            new SaslHandshakeRequest { Mechanism = "PLAIN" }.Write(body, version);
        }
        else
        {
            // The message stands between its length and an empty list of tags.
            int start = Array.FindIndex(request, header, static part => part < 0x80) + 1;
            bool isAccepted = Accepts(Encoding.UTF8.GetString(request.AsSpan(start..^1)));
            if (!isAccepted) Interlocked.Increment(ref _refusedLogins);
            byte[] login = Encoding.UTF8.GetBytes($"\0alice\0{(isAccepted ? "secret" : "wrong")}");
            new SaslAuthenticateRequest { AuthBytes = login }.Write(body, version);
        }
        byte[] translated = [.. request.AsSpan(0, header), .. body.Written.ToArray()];
        BinaryPrimitives.WriteInt32BigEndian(translated, translated.Length - sizeof(int));
        return translated;
    }

    private sealed class Connection(Gateway gateway, Stream broker) : ConnectionStream
    {
        private byte[] _request = [];
        private long _lastRequest = gateway.Cluster.Time.GetTimestamp();
        private bool _isClosed;

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            broker.ReadAsync(buffer, cancellationToken);

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (gateway.Cluster.Time.GetElapsedTime(_lastRequest) > gateway.ForgetsAfter) return default;
            _lastRequest = gateway.Cluster.Time.GetTimestamp();
            byte[] request = _request = [.. _request, .. buffer.Span];
            if (request.Length < sizeof(int) + BinaryPrimitives.ReadInt32BigEndian(request)) return default;
            _request = [];
            if (request.Length <= gateway.MaxRequestBytes) return broker.WriteAsync(gateway.Translate(request), cancellationToken);
            Interlocked.Increment(ref gateway._oversizedRequests);
            throw new IOException("The gateway has closed the connection.");
        }

        protected override void Dispose(bool disposing)
        {
            if (!Interlocked.Exchange(ref _isClosed, true)) Interlocked.Decrement(ref gateway._open);
            broker.Dispose();
            base.Dispose(disposing);
        }
    }
}
