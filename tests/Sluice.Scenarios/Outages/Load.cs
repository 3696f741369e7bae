using System.Collections.Concurrent;
using System.Diagnostics;

namespace Sluice.Scenarios.Outages;

/// <summary>
/// All clients of one round. Each library has an idempotent producer, a consumer in a group, and a transactional producer. librdkafka also
/// has a consumer that is assigned the first partition, and a producer with <c>acks=1</c>. All keep their default timeouts.
/// </summary>
internal sealed class Load(OutageCluster cluster, IReadOnlyList<ClientLibrary> libraries, string topic, int recordBytes) : IDisposable
{
    /// <summary>A client that has waited for less than this counts as going on.</summary>
    public static readonly TimeSpan Fluent = TimeSpan.FromSeconds(1.5);

    /// <summary>The time between two records of a producer for a partition, and between two transactions.</summary>
    private const int PauseMs = 250;

    private const int TransactionsPerLibrary = 100_000_000;
    private const string LeaderOnly = "producer-with-acks-1";

    private readonly RecordJudge _judge = new() { UnsafeProducer = LeaderOnly, MayGiveUp = true };
    private readonly int _partitions = cluster.Brokers.Count;
    private readonly List<(ClientLibrary Library, Waits Waits, string Setting)> _producers = [];
    private readonly List<long> _sentAt = []; // by id
    private readonly ConcurrentQueue<int> _committed = [];
    private readonly List<Task> _running = [];
    private readonly CancellationTokenSource _stop = new();

    /// <summary>Transactions have their own topic, so that an open one doesn't hold up the consumers.</summary>
    public string TransactionTopic => $"{topic}-transactions";

    /// <summary>The clients, as the table groups them.</summary>
    public List<(string Title, Waits[] Clients)> Columns { get; } = [];

    public IEnumerable<Waits> Clients => Columns.SelectMany(static column => column.Clients);

    public async Task StartAsync(IReadOnlyList<int>[] replicas)
    {
        await cluster.CreateTopicsAsync(replicas, topic, TransactionTopic);
        foreach ((int number, ClientLibrary library) in libraries.Index())
        {
            Waits producer = AddProducer(library, $"{library.Name}-producer", "enable.idempotence=true");
            Columns.Add((library.Name, [producer, StartConsumer(library, isAssigned: false), StartTransactions(library, number)]));
        }
        ClientLibrary librdkafka = libraries.OfType<LibrdkafkaLibrary>().Single();
        Columns.Add(("Assigned consumer", [StartConsumer(librdkafka, isAssigned: true)]));
        Columns.Add(("acks=1", [AddProducer(librdkafka, LeaderOnly, "acks=1")]));
        _running.Add(SendAsync());
        await WaitUntilFluentAsync();
    }

    /// <summary>Waits until all clients go on, except those that have given up.</summary>
    public async Task WaitUntilFluentAsync()
    {
        try
        {
            await cluster.WaitUntilAsync("all clients go on", () => Task.FromResult(Clients.All(GoesOnOrHasGivenUp)));
        }
        catch (TimeoutException late)
        {
            IEnumerable<string> stuck = Clients.Where(static client => !GoesOnOrHasGivenUp(client)).Select(static client => client.Client);
            throw new TimeoutException($"These clients don't go on, although no node is sick: {string.Join(", ", stuck)}.", late);
        }
    }

    /// <summary>Ends the load, reads both topics from their beginning, and compares them with what the producers were told.</summary>
    /// <param name="replacedAt">When another leader of the first partition was seen, if that has happened.</param>
    /// <returns>
    /// What is wrong with the records with <c>acks=all</c>; how many acknowledged ones with <c>acks=1</c> are gone; and how many of those
    /// were sent after their leader was replaced.
    /// </returns>
    public async Task<(List<string> Problems, int Lost, int LostLate)> VerifyAsync(long? replacedAt)
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_running).WaitAsync(SluiceProgram.Patience);
        await Until.TrueAsync(() => _judge.Pending == 0, "all records have an outcome");
        foreach (ClientLibrary library in libraries) library.CloseProducers();
        await using KafkaClient kafka = cluster.ConnectWith();
        PlannedRecord[] lost = _judge.CheckWhole(await ReadRecord.ReadTopicAsync(kafka, topic));
        _judge.CheckTransactions(_committed, await ReadRecord.ReadTopicAsync(kafka, TransactionTopic), _partitions);

        // What a replaced leader acknowledges is lost, so the lost records tell for how long it has done that.
        int late = lost.Count(record => record.Partition.Partition == 0 && _sentAt[record.Id] > replacedAt);
        return ([.. _judge.Problems], lost.Length, late);
    }

    public void Dispose() => _stop.Dispose();

    private static bool GoesOnOrHasGivenUp(Waits client) => (client.HasProgressed && client.Current < Fluent) || client.Failures.Length > 0;

    private static async Task WatchAsync(Task client, Waits waits)
    {
        await client.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (client.Exception is { } failure) waits.Fail(failure.Message);
    }

    private Waits AddProducer(ClientLibrary library, string name, string setting)
    {
        _producers.Add((library, new Waits(name, library is not SluiceLibrary), setting));
        return _producers[^1].Waits;
    }

    private Waits StartConsumer(ClientLibrary library, bool isAssigned)
    {
        var waits = new Waits($"{(isAssigned ? "assigned" : library.Name)}-consumer", library is not SluiceLibrary);
        for (int partition = 0; partition < (isAssigned ? 1 : _partitions); partition++) waits.Begin(partition);
        var reading = new JudgedReading(waits.Client, _judge) { MayRepeat = !isAssigned };

        // Only librdkafka hands out errors that it gets over by itself.
        var plan = new ConsumerPlan($"{topic}-{waits.Client}", OnRecord, library is LibrdkafkaLibrary ? Console.WriteLine : waits.Fail)
        {
            Topic = isAssigned ? null : topic,
            Partitions = [new(topic, 0)],
            Settings = isAssigned ? ["enable.auto.commit=false"] : [],
        };
        _running.Add(WatchAsync(library.ReadAsync(plan, _stop.Token), waits));
        return waits;

        void OnRecord(ReadRecord record)
        {
            if (record.Offset >= reading.PositionIn(record.Partition)) waits.Progress(record.Partition.Partition);
            reading.Note(record);
        }
    }

    private Waits StartTransactions(ClientLibrary library, int number)
    {
        var waits = new Waits($"{library.Name}-transactions", library is not SluiceLibrary);
        waits.Begin(0);
        int first = number * TransactionsPerLibrary;
        var plan = new TransactionPlan($"{topic}-{library.Name}", TransactionTopic, _partitions, first, PauseMs, transaction =>
        {
            _committed.Enqueue(transaction);
            waits.Progress(0);
        });
        _running.Add(WatchAsync(library.CommitAsync(plan, _stop.Token), waits));
        return waits;
    }

    private async Task SendAsync()
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(PauseMs));
        while (!_stop.IsCancellationRequested && await timer.WaitForNextTickAsync())
        {
            foreach ((ClientLibrary library, Waits waits, string setting) in _producers)
            {
                for (int partition = 0; partition < _partitions; partition++) await SendAsync(library, waits, setting, partition);
            }
        }
    }

    private ValueTask SendAsync(ClientLibrary library, Waits waits, string setting, int partition)
    {
        PlannedRecord record = _judge.Plan(waits.Client, new(topic, partition), recordBytes);
        _sentAt.Add(Stopwatch.GetTimestamp());
        waits.Begin(record.Id);
        return library.SendAsync(record, [setting], (_, offset, error) =>
        {
            if (error is not null) waits.Fail(error);
            waits.End(record.Id);
            _judge.NoteOutcome(record, offset, error);
        });
    }
}
