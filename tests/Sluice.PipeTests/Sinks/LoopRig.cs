using Sluice.Operations.Records;
using Sluice.Pipes;
using Sluice.Pipes.Sinks;
using Sluice.Testing;

namespace Sluice.PipeTests.Sinks;

/// <summary>The pipe "p" from the topic "in" to a sink in memory. Its time stands still, and its loop goes turn by turn.</summary>
internal sealed class LoopRig : IAsyncDisposable
{
    public const string Group = "sluice-pipe.p";

    private readonly HeldReads _reads;
    private readonly List<KafkaClient> _clients = [];

    private LoopRig(TestCluster cluster)
    {
        (Cluster, _reads) = (cluster, new HeldReads(cluster.Time));
        Pipe = new PipeContext("p", new PipeReport(Heard), Clock, Stop.Token) { IsDryRun = false, EndsWhenCaughtUp = false };
        Client = CreateClient(cluster.Time);
    }

    public TestCluster Cluster { get; }

    public KafkaClient Client { get; }

    public PipeContext Pipe { get; }

    public StillClock Clock { get; } = new();

    public HeardReporter Heard { get; } = new();

    public MemorySink Sink { get; } = new();

    public CancellationTokenSource Stop { get; } = new();

    public SinkTopic Topic { get; private set; } = null!;

    public Task Running { get; private set; } = Task.CompletedTask;

    public PipeReport Report => Pipe.Report;

    public long? Lag => Report.Topics.SingleOrDefault()?.Lag;

    public SinkOptions Options => new("to-memory", "in", FieldFormat.Stored, FieldFormat.Stored, static () => null!)
    {
        HasDeadLetters = false, OpenSinkAsync = _ => Task.FromResult<ISink>(Sink), DescribeOutage = static _ => null,
    };

    /// <summary>The sink has the position 0 for each partition.</summary>
    public static async Task<LoopRig> CreateAsync(int partitions = 1)
    {
        var rig = new LoopRig(await TestCluster.StartAsync(
            options => options.Topic("in", partitions).BrokerConfig["auto.create.topics.enable"] = "false"));
        rig.Topic = new SinkTopic(rig.Client.Admin, await rig.Client.Admin.DescribeTopicAsync("in"));
        for (int partition = 0; partition < partitions; partition++) rig.Store(partition, offset: 0);
        return rig;
    }

    /// <summary>Sets a position, as another process would.</summary>
    public void Store(int partition, long offset) => Sink.Positions[partition] = new(offset, Topic.Id, LeaderEpoch: -1);

    /// <param name="values">The values, with spaces between them.</param>
    /// <param name="partition">Their partition.</param>
    public async Task SendAsync(string values, int partition = 0)
    {
        await using var producer = Client.CreateProducer<string?, string>();
        await producer.ProduceAllAsync(
            values.Split(' ').Select(value => new ProducerRecord<string?, string>("in", null, value) { Partition = partition }));
    }

    /// <summary>Sends a record, and returns how many milliseconds the loop waits after it has put the record into its batch.</summary>
    public async Task<double?> AddAsync(string value, int partition = 0)
    {
        int before = Sink.Batch.Count;
        await SendAsync(value, partition);
        return await UntilAsync(() => Sink.Batch.Count > before);
    }

    public void Start(long[]? ends = null, SinkIdentity? identity = null, string clientId = "p")
    {
        KafkaClient client = CreateClient(_reads, clientId);
        Running = Task.Run(async () =>
        {
            await using var loop = new SinkLoop(Pipe, client, Options with { Identity = identity }, Topic, Sink, new(Topic), null);
            await loop.RunAsync(ends);
        });
    }

    /// <summary>The loop copies its positions to the group as soon as it has its partitions.</summary>
    public Task JoinedAsync() => Until.TrueAsync(async () => Running.IsCompleted || await ReadCopyAsync() != "");

    /// <summary>Lets time pass, and ends the read that waits. Returns how many milliseconds the next one waits at most.</summary>
    public async Task<double?> TurnAsync(long ms)
    {
        await UntilAsync(static () => true);
        Clock.Advance(ms);
        _reads.Waiting?.End();
        return await UntilAsync(static () => true);
    }

    /// <summary>Waits for a condition, and then for the loop's next read. Returns its limit, or null if the loop has ended.</summary>
    public async Task<double?> UntilAsync(Func<bool> condition)
    {
        await Until.TrueAsync(() => Task.FromResult(Running.IsCompleted || (condition() && _reads.Waiting is not null)), pauseMs: 1);
        if (Running.IsCompleted) await Running;
        return _reads.Waiting?.LimitMs;
    }

    /// <summary>Returns the group's offsets in the order of the partitions. That of a blocked partition ends with "!".</summary>
    public async Task<string> ReadCopyAsync() => string.Join(' ',
        from copy in await Cluster.Group(Group).GetCommittedAsync()
        orderby copy.Partition
        select $"{copy.Offset.Value}{(GroupCopy.Read(copy.Metadata).IsBlocked ? "!" : "")}");

    /// <summary>Presses Ctrl-C, and waits until the loop has ended.</summary>
    public async Task StopAsync()
    {
        await Stop.CancelAsync();
        while (!Running.IsCompleted) await TurnAsync(0);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (KafkaClient client in _clients) await client.DisposeAsync();
        await Cluster.DisposeAsync();
        await Sink.DisposeAsync();
        Stop.Dispose();
    }

    private KafkaClient CreateClient(TimeProvider time, string clientId = "test")
    {
        (ClientConfig config, KafkaClientOptions options) = (Cluster.CreateClientConfig(), Cluster.CreateClientOptions());
        (config.ClientId, config.RetryBackoffMs, options.TimeProvider) = (clientId, 5, time);
        config.Set("group.protocol", "classic");
        config.Set("session.timeout.ms", "600000");
        config.Set("heartbeat.interval.ms", "50");
        config.Set("fetch.max.wait.ms", "50");
        _clients.Add(new KafkaClient(config, options));
        return _clients[^1];
    }
}
