using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.IO.Pipelines;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Xunit;

namespace Sluice.Tests.Client.Consuming.Groups;

/// <summary>
/// A broker in memory whose responses the test decides. Like a real one, it handles the requests of a connection one after the other. It
/// knows itself as the coordinator of every group.
/// </summary>
internal sealed class FakeBroker
{
    private readonly ConcurrentDictionary<ApiKey, Func<IMessage, IMessage>> _handlers = new();
    private readonly Dictionary<ApiKey, short> _highestVersions = new()
    {
        // The responses of the tests have the names of topics, and later versions only their ids.
        [ApiKey.Fetch] = 12,
        [ApiKey.OffsetCommit] = 9,
    };

    public FakeBroker(params (string Topic, int Partitions)[] topics)
    {
        Topics = topics;
        On<ApiVersionsRequest>(ApiKey.ApiVersions, _ => new ApiVersionsResponse
        {
            FinalizedFeatures = [new() { Name = "transaction.version", MaxVersionLevel = TransactionVersion }],
            ApiKeys =
            [
                .. MessageCatalog.Apis.Where(api => _highestVersions.GetValueOrDefault(api.Key) >= 0)
                    .Select(api => new ApiVersionsResponseApiKey
                    {
                        ApiKey = (short)api.Key,
                        MinVersion = api.LowestVersion,
                        MaxVersion = _highestVersions.GetValueOrDefault(api.Key, api.HighestVersion),
                    }),
            ],
        });
        On<MetadataRequest>(ApiKey.Metadata, Describe);
        On<FindCoordinatorRequest>(ApiKey.FindCoordinator, static request => new FindCoordinatorResponse
        {
            Coordinators = request.CoordinatorKeys.ConvertAll(
                static key => new FindCoordinatorResponseCoordinator { Key = key, Host = "broker", Port = 1 }),
            Host = "broker",
            Port = 1,
        });
    }

    public short TransactionVersion { get; set; }

    /// <summary>The topics and their partitions. The id of a topic is its place here.</summary>
    public IReadOnlyList<(string Topic, int Partitions)> Topics { get; set; }

    /// <summary>All requests that were received.</summary>
    public ConcurrentQueue<IMessage> Requests { get; } = [];

    public static Uuid IdOf(int topic) => new(7, (ulong)topic + 1);

    /// <summary>Limits the versions of an API; −1 removes it.</summary>
    public void Limit(ApiKey key, short highestVersion) => _highestVersions[key] = highestVersion;

    /// <summary>Says how the broker responds to an API. It closes the connection if it gets another request.</summary>
    public void On<TRequest>(ApiKey key, Func<TRequest, IMessage> respond) => _handlers[key] = request => respond((TRequest)request);

    public ValueTask<Stream> DialAsync(string host, int port, CancellationToken cancellationToken)
    {
        var options = new PipeOptions(pauseWriterThreshold: 0); // nobody waits for a reader that has gone
        var toBroker = new Pipe(options);
        var toClient = new Pipe(options);
        _ = ServeAsync(toBroker.Reader.AsStream(), toClient.Writer);
        return new ValueTask<Stream>(new DuplexStream(toClient, toBroker.Writer.AsStream()));
    }

    private async Task ServeAsync(Stream input, PipeWriter output)
    {
        byte[] size = new byte[4];
        try
        {
            while (await input.ReadAtLeastAsync(size, size.Length, throwOnEndOfStream: false) == size.Length)
            {
                byte[] bytes = new byte[BinaryPrimitives.ReadInt32BigEndian(size)];
                await input.ReadExactlyAsync(bytes);
                await output.WriteAsync(Respond(bytes));
            }
        }
        catch (Exception closed) when (closed is IOException or InvalidOperationException)
        {
            // The client or the test has closed the connection.
        }
        await output.CompleteAsync();
    }

    private byte[] Respond(byte[] bytes)
    {
        (ApiKey key, short version, int correlationId, IMessage request) = Read(bytes);
        if (_handlers.TryGetValue(key, out Func<IMessage, IMessage>? handler)) Requests.Enqueue(request);
        else throw new IOException($"The test doesn't expect {key}.");
        IMessage response = handler(request);
        var writer = new WireWriter();
        writer.ReserveInt32();
        writer.WriteInt32(correlationId);
        if (HeaderVersions.Response(key, version) >= 1) writer.WriteUnsignedVarint(0);
        response.Write(writer, version);
        writer.PatchInt32(0, writer.Length - sizeof(int));
        return writer.Written.ToArray();
    }

    private static (ApiKey Key, short Version, int CorrelationId, IMessage Request) Read(byte[] bytes)
    {
        var reader = new WireReader(bytes);
        var key = (ApiKey)reader.ReadInt16();
        short version = reader.ReadInt16();
        int correlationId = reader.ReadInt32();
        reader.ReadString(flexible: false);
        if (HeaderVersions.Request(key, version) >= 2) reader.SkipTags();
        Assert.True(MessageCatalog.TryGet(key, out ApiInfo? api));
        IMessage request = api.Request.Create();
        request.Read(ref reader, version);
        return (key, version, correlationId, request);
    }

    public MetadataResponse Describe(MetadataRequest request) => new()
    {
        Brokers = [new MetadataResponseBroker { NodeId = 1, Host = "broker", Port = 1 }],
        Topics =
        [
            .. Topics.Index().Select(static one => new MetadataResponseTopic
            {
                Name = one.Item.Topic,
                TopicId = IdOf(one.Index),
                IsInternal = one.Item.Topic.StartsWith('_'),
                Partitions =
                [
                    .. Enumerable.Range(0, one.Item.Partitions)
                        .Select(static index => new MetadataResponsePartition { PartitionIndex = index, LeaderId = 1 }),
                ],
            }).Where(one => request.Topics?.Any(wanted => wanted.Name == one.Name || wanted.TopicId == one.TopicId) ?? true),
        ],
    };

    /// <summary>The client's end of two pipes.</summary>
    private sealed class DuplexStream(Pipe toClient, Stream output) : ConnectionStream
    {
        private readonly Stream _input = toClient.Reader.AsStream(leaveOpen: true);

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            _input.ReadAsync(buffer, cancellationToken);

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            output.WriteAsync(buffer, cancellationToken);

        protected override void Dispose(bool disposing)
        {
            if (disposing)
            {
                output.Dispose();
                toClient.Writer.Complete(); // ends the read that is under way
            }
            base.Dispose(disposing);
        }
    }
}
