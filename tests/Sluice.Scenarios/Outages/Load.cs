using Sluice.TestKit.Histories;

namespace Sluice.Scenarios.Outages;

/// <summary>All clients of one round. Each producer sends four records a second to each partition.</summary>
internal sealed class Load : IAsyncDisposable
{
    /// <summary>A client that has waited for less than this counts as going on.</summary>
    public static readonly TimeSpan Fluent = TimeSpan.FromSeconds(1.5);

    private readonly Workload _workload;
    private readonly LibrdkafkaLoad _librdkafka;
    private readonly LibraryLoad[] _libraries;
    private readonly Task _sending;
    private volatile bool _isEnding;
    private bool _isClosed;

    public Load(Workload workload, JavaClients? java)
    {
        (_workload, _librdkafka) = (workload, new LibrdkafkaLoad(1, workload));
        var sluice = new SluiceLoad(3, workload);
        _libraries = java is null ? [sluice, _librdkafka] : [sluice, _librdkafka, new JavaLoad(4, workload, java)];
        Columns =
        [
            .. _libraries.Select(static library => (library.Name, library.Waits)),
            ("Assigned consumer", [_librdkafka.Assigned.Waits]), ("acks=1", [_librdkafka.LeaderOnly.Waits]),
        ];
        _sending = SendAsync();
    }

    /// <summary>The clients, as the table groups them.</summary>
    public IReadOnlyList<(string Title, Waits[] Clients)> Columns { get; }

    public IEnumerable<Waits> Clients => Columns.SelectMany(static column => column.Clients);

    /// <summary>Waits until all clients go on, except those that have given up.</summary>
    public async Task WaitUntilFluentAsync()
    {
        try
        {
            await _workload.Cluster.WaitUntilAsync("all clients go on", () => Task.FromResult(Clients.All(GoesOnOrHasGivenUp)));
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
        _isEnding = true;
        await _sending;
        WriterBook leaderOnly = _librdkafka.LeaderOnly;
        WriterBook[] writers = [leaderOnly, .. _libraries.Select(static library => library.Producer)];
        await Until.TrueAsync(() => writers.All(static writer => writer.Waits.Current == TimeSpan.Zero), "all records have an outcome");
        await DisposeAsync();
        List<HistoryEntry> records = await ReadAsync(_workload.Topic), transactions = await ReadAsync(_workload.TransactionTopic);
        List<string> problems = [];
        foreach (LibraryLoad library in _libraries)
        {
            HistoryEntry[] history = [.. library.Producer.History.Read(), .. records.Where(entry => library.Producer.Owns(entry.Record))];
            problems.AddRange(HistoryChecker.Check(history, Tolerance.Failure).Select(problem => $"{library.Name}: {problem}"));
            problems.AddRange(library.Transactions.Compare(transactions, _workload.Partitions));
        }

        // What a replaced leader acknowledges is lost, so the lost records tell for how long it has done that.
        long[] lost =
        [
            .. leaderOnly.History.Read().Where(static entry => entry.Kind == EntryKind.Acknowledged).Select(static entry => entry.Record)
                .Except(records.Select(static entry => entry.Record)),
        ];
        int late = lost.Count(record => leaderOnly.PartitionOf(record) == 0 && leaderOnly.SentAt(record) > replacedAt);
        return (problems, lost.Length, late);
    }

    public async ValueTask DisposeAsync()
    {
        if (_isClosed) return;
        (_isClosed, _isEnding) = (true, true);
        await _sending;
        await Task.WhenAll(_libraries.Select(static library => library.DisposeAsync().AsTask()));
    }

    private static bool GoesOnOrHasGivenUp(Waits client) => (client.HasProgressed && client.Current < Fluent) || client.Failures.Length > 0;

    private async Task SendAsync()
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(Workload.PauseMs));
        while (!_isEnding && await timer.WaitForNextTickAsync())
        {
            foreach (LibraryLoad library in _libraries)
            {
                for (int partition = 0; partition < _workload.Partitions; partition++) await library.SendAsync();
            }
        }
    }

    private async Task<List<HistoryEntry>> ReadAsync(string topic)
    {
        TopicPartition[] partitions = [.. Enumerable.Range(0, _workload.Partitions).Select(number => new TopicPartition(topic, number))];
        await using KafkaClient kafka = _workload.Cluster.ConnectAs("last-reader");
        var ends = await kafka.Admin.ListOffsetsAsync(partitions, OffsetSpec.Latest);
        await using IConsumer<Null, string> consumer =
            kafka.CreateConsumer<Null, string>(new ConsumerConfig { IsolationLevel = IsolationLevel.ReadCommitted });
        consumer.Assign([.. partitions.Select(static name => new TopicPartitionOffset(name.Topic, name.Partition, Offset.Beginning))]);
        List<HistoryEntry> stored = [];
        await _workload.Cluster.WaitUntilAsync($"{topic} is read to its end", async () =>
        {
            while (await consumer.ConsumeOneAsync(TimeSpan.FromMilliseconds(100)) is { } read)
                stored.Add(new HistoryEntry(EntryKind.Stored, "", read.Partition, read.Offset, long.Parse(read.Value!, provider: null)));
            return ends.All(end => consumer.GetPosition(end.Item).Value >= end.EnsureSuccess().Offset.Value);
        });
        return stored;
    }
}
