using System.Diagnostics;
using Sluice.Load.Loops;
using Sluice.Load.Measuring;
using Sluice.Load.Reports;
using Sluice.Load.Servers;

namespace Sluice.Load.Cells;

/// <summary>Runs a <see cref="TransactionCell"/>, with a new topic for every run and a thread for each producer.</summary>
internal sealed class TransactionWorkload(TransactionCell cell, Server server, RunPlace place) : IWorkload
{
    /// <summary>A few producers would need minutes to make Kafka compile its code, because they mostly wait.</summary>
    private const int WarmProducers = 24;
    private const int WarmTransactions = 60_000;
    private const int RunTransactions = 10_000;
    private const double RunSeconds = 4;

    private readonly List<TransactionProducer> _producers = [];
    private Topic? _topic;

    public void Warm(double seconds)
    {
        Connect(WarmProducers);
        Sample warm = Commit(WarmTransactions, seconds * cell.WarmFactor);
        Progress.Say($"{cell.Name}: {server.Name} has committed {warm.Count} transactions");
        Connect(cell.Producers);
        Commit(RunTransactions, seconds);
        Clean();
    }

    public void Prepare()
    {
        Connect(cell.Producers);
        MemoryBacking.Back(place.Directory, (long)RunTransactions * TransactionProducer.Bytes * cell.Nodes);
    }

    public Sample Run() => Commit(RunTransactions, RunSeconds);

    public void Clean()
    {
        foreach (TransactionProducer producer in _producers) producer.Dispose();
        _producers.Clear();
        _topic?.Dispose();
        _topic = null;
    }

    public void Dispose() => Clean();

    // The ids are the same for all servers, and so are their partitions of __transaction_state.
    private void Connect(int producers)
    {
        Clean();
        _topic = new Topic(server, place, cell.Producers);
        for (int i = 0; i < producers; i++)
            _producers.Add(new TransactionProducer(server, $"load-{i * i * i:d6}", _topic.Name, i % cell.Producers));
    }

    /// <summary>Ends at the first of two limits, because the servers differ too much in speed for the same number.</summary>
    private Sample Commit(int mostTransactions, double mostSeconds)
    {
        var latencies = new LatencyHistogram();
        int transactions = 0;
        long start = Stopwatch.GetTimestamp();
        Task.WaitAll(_producers.ConvertAll(producer =>
            Task.Factory.StartNew(() => Work(producer), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
        return new Sample
        {
            Seconds = Stopwatch.GetElapsedTime(start).TotalSeconds,
            Count = transactions,
            Bytes = (double)transactions * TransactionProducer.Bytes,
            Latencies = latencies,
        };

        void Work(TransactionProducer producer)
        {
            while (Volatile.Read(ref transactions) < mostTransactions && Stopwatch.GetElapsedTime(start).TotalSeconds < mostSeconds)
            {
                long begun = Stopwatch.GetTimestamp();
                producer.Commit();
                Interlocked.Increment(ref transactions);
                lock (latencies) latencies.Add((long)Stopwatch.GetElapsedTime(begun).TotalMicroseconds);
            }
        }
    }
}
