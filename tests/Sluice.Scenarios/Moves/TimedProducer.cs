using System.Diagnostics;

namespace Sluice.Scenarios.Moves;

/// <summary>Writes records of 1 kB to all partitions in turn, with <c>acks=all</c>. A write that fails ends the campaign.</summary>
internal sealed class TimedProducer(KafkaClient kafka) : IAsyncDisposable
{
    public const string Topic = "orders";
    public const int Partitions = 12;

    private readonly byte[] _value = new byte[1000];
    private readonly IProducer<long, byte[]> _producer =
        kafka.CreateProducer<long, byte[]>(new ProducerConfig { Acks = Acks.All, CompressionType = CompressionType.None });

    private long _count;

    /// <summary>Writes as fast as it can, which makes large batches.</summary>
    public async Task FillAsync(int megabytes) =>
        await Task.WhenAll(Enumerable.Range(0, megabytes * 1000).Select(_ => WriteAsync(Stopwatch.GetTimestamp())));

    /// <summary>Writes on a schedule that slow responses don't hold up. Returns the latencies in milliseconds.</summary>
    public async Task<double[]> WriteDuringAsync(Task phase, int recordsPerSecond, int burstsPerSecond)
    {
        List<Task<double>> writes = [];
        long start = Stopwatch.GetTimestamp();
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / burstsPerSecond));
        while (await timer.WaitForNextTickAsync() && !phase.IsCompleted)
        {
            long now = Stopwatch.GetTimestamp();
            while (writes.Count < Stopwatch.GetElapsedTime(start, now).TotalSeconds * recordsPerSecond) writes.Add(WriteAsync(now));
        }
        await phase;
        return await Task.WhenAll(writes);
    }

    public ValueTask DisposeAsync() => _producer.DisposeAsync();

    private async Task<double> WriteAsync(long start)
    {
        long number = _count++;
        await _producer.ProduceAsync(new ProducerRecord<long, byte[]>(Topic, number, _value) { Partition = (int)(number % Partitions) });
        return Stopwatch.GetElapsedTime(start).TotalMilliseconds;
    }
}
