namespace Sluice.Scenarios.Chaos;

/// <summary>Three idempotent producers that never give up, and a consumer of all partitions.</summary>
internal sealed class ChaosLoad(NamespaceCluster cluster, ClientLibrary library) : IDisposable
{
    public const string Topic = "records";
    public const int Partitions = 4;

    private const int Writers = 3;
    private const int MostPending = 60_000;

    /// <summary>With the long times of librdkafka's defaults, the results would say little about the cluster.</summary>
    private static readonly string[] Settings =
    [
        "enable.idempotence=true", "delivery.timeout.ms=0", "request.timeout.ms=2000", "socket.timeout.ms=3000",
        "reconnect.backoff.max.ms=200",
    ];

    private readonly RecordJudge _judge = new();
    private readonly int[] _lastAcknowledged = new int[Partitions];
    private readonly CancellationTokenSource _stop = new();
    private Task _reading = Task.CompletedTask;

    /// <summary>For each partition, the time between two acknowledgements.</summary>
    public Waits[] Gaps { get; } = [.. Enumerable.Range(0, Partitions).Select(static id => new Waits($"partition {id}", isForeign: true))];

    /// <summary>Writes and reads while the steps run, and then judges the records.</summary>
    public async Task RunDuringAsync(Func<Task> steps)
    {
        TopicPartition[] all = [.. Enumerable.Range(0, Partitions).Select(static id => new TopicPartition(Topic, id))];
        var reader = new JudgedReading("reader", _judge);
        _reading = library.ReadAsync(
            new(reader.Name, reader.Note, reader.Fail) { Partitions = all, Settings = ["enable.auto.commit=false"] }, _stop.Token);
        Task running = Task.Run(steps);
        for (int turn = 0; !running.IsCompleted; turn++)
        {
            for (int writer = 0; writer < Writers && _judge.Pending < MostPending; writer++)
                await library.SendAsync(_judge.Plan($"writer-{writer}", all[turn % Partitions], bytes: turn % 500), Settings, OnOutcome);
            await Task.Delay(10);
        }
        await running;
        await WaitUntilAsync("all records are acknowledged", () => _judge.Pending == 0);
        await cluster.WaitUntilInSyncAsync();
        await using KafkaClient kafka = cluster.ConnectWith();
        _judge.CheckWhole(await ReadRecord.ReadTopicAsync(kafka, Topic));
        await WaitUntilAsync("the consumer has read everything", () => reader.CountMissing(_judge.ReadEnds()) == 0);
        _judge.ThrowIfFailed();
        Console.WriteLine($"{_judge.Acknowledged} records were written, and read twice");
    }

    public Task WaitUntilWritableAsync()
    {
        int planned = _judge.Planned;
        return WaitUntilAsync("all partitions accept new records", () => _lastAcknowledged.Min() > planned);
    }

    public void Dispose()
    {
        _stop.Cancel();
        Task.WaitAny(_reading);
        _stop.Dispose();
    }

    private Task WaitUntilAsync(string what, Func<bool> condition) => cluster.WaitUntilAsync(what, async () =>
    {
        _judge.ThrowIfFailed();
        if (_reading.IsCompleted) await _reading;
        return condition();
    });

    private void OnOutcome(PlannedRecord record, long offset, string? error)
    {
        _judge.NoteOutcome(record, offset, error);
        Gaps[record.Partition.Partition].Progress(0);
        _lastAcknowledged[record.Partition.Partition] = record.Id;
    }
}
