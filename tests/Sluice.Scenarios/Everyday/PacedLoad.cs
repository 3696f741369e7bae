namespace Sluice.Scenarios.Everyday;

/// <summary>
/// Lets each producer go round the partitions of one topic. All write in the same short burst, so that followers and consumers wake up
/// seldom, and the campaign needs little of the machine.
/// </summary>
internal sealed class PacedLoad(IReadOnlyList<ClientLibrary> libraries, Layout layout, RecordJudge judge, Random random)
{
    public const int Producers = 200;

    private const int PauseMs = 4_000;
    private const int RecordsPerProducer = 5;
    private const int SmallBytes = 100;
    private const int LargeBytes = 990_000;

    /// <summary>Large records go to the first partitions of each topic, so that there are backlogs of them.</summary>
    private const int LargePartitions = 3;

    /// <summary>With more records under way, a burst is left out. So a slow machine gets less load.</summary>
    private const int MostUnacknowledged = 5 * Producers * RecordsPerProducer;

    /// <summary>The campaign finds a stall long before producers give up.</summary>
    private static readonly string[] Settings =
        ["enable.idempotence=true", "compression.type=none", "delivery.timeout.ms=1200000", "max.block.ms=1200000"];

    private readonly int[] _next = [.. Enumerable.Range(0, Producers).Select(_ => random.Next(Layout.PartitionsPerTopic))];
    private volatile TaskCompletionSource _burst = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public int LargeRecords { get; private set; }

    public long Bytes { get; private set; }

    /// <summary>Completes when the producers have got the next burst, so that many requests are under way.</summary>
    public Task NextBurst => _burst.Task;

    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            if (judge.Pending <= MostUnacknowledged) await SendBurstAsync();
            await Task.Delay(PauseMs, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task SendBurstAsync()
    {
        int large = random.Next(Producers);
        for (int producer = 0; producer < Producers; producer++)
        {
            for (int i = 0; i < RecordsPerProducer; i++) await SendAsync(producer, _next[producer]++, SmallBytes);
            if (producer == large) await SendAsync(producer, LargeRecords++ % LargePartitions, LargeBytes);
        }
        TaskCompletionSource done = _burst;
        _burst = new(TaskCreationOptions.RunContinuationsAsynchronously);
        done.SetResult();
    }

    private ValueTask SendAsync(int producer, int turn, int bytes)
    {
        int topic = producer % layout.Topics;
        int partition = (topic * Layout.PartitionsPerTopic) + (turn % layout.SizeOf(topic));
        Bytes += bytes;
        PlannedRecord record = judge.Plan($"producer-{producer}", Layout.Find(partition), bytes);
        return libraries[producer / layout.Topics % libraries.Count].SendAsync(record, Settings, judge.NoteOutcome);
    }
}
