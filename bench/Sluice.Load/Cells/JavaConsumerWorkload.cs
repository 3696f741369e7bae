using System.Diagnostics;
using System.Globalization;
using Sluice.Load.Loops;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;

namespace Sluice.Load.Cells;

/// <summary>Runs a <see cref="JavaConsumerCell"/>. Each run reads the same topic with new consumers, which connect before it.</summary>
internal sealed class JavaConsumerWorkload(JavaConsumerCell cell, Server server, RunPlace place) : IWorkload
{
    private const int Partitions = 8;
    private const int BatchBytes = 64 << 10;
    private const int BatchesPerPartition = 512;
    private const long BytesPerSecond = 100_000_000;

    /// <summary>The first record of each partition is the one with which the topic was tried.</summary>
    private static readonly long RecordsPerPartition = 1 + (BatchesPerPartition * (long)Requests.RecordCount(BatchBytes));

    private readonly JavaProgram _java = place.Consumers;
    private readonly Topic _topic = new(server, place, Partitions);

    private string SettingsFile => Path.Combine(place.Directory, $"{_topic.Name}.properties");

    public void Warm(double seconds)
    {
        byte[] batch = Requests.Batch(BatchBytes, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        for (int i = 0; i < Partitions; i++) _topic.Fill(i, batch, BatchesPerPartition);
        Endpoint endpoint = cell.HasTls ? server.Node.SecureEndpoint : server.Endpoint;
        string[] security = cell.HasTls ? SecureListener.JavaClientSettings(hasLogins: false) : [];
        File.WriteAllLines(SettingsFile, [$"bootstrap.servers={endpoint.Host}:{endpoint.Port}", .. security]);
        // Otherwise the system would write Kafka's records to the disk during a run.
        LogCache.Drop(server, _topic.Name);
        Prepare();
        long start = Stopwatch.GetTimestamp();
        do Read(bytesPerSecond: long.MaxValue);
        while (Stopwatch.GetElapsedTime(start).TotalSeconds < seconds);
        JavaCompilers.RepeatUntilWarm(server, seconds, () => Read(BytesPerSecond));
        Clean();
    }

    public void Prepare()
    {
        _java.Ask($"open\t{SettingsFile}\t{_topic.Name}\t{Partitions}\t{cell.Consumers}");
        if (!cell.IsCold) return;
        LogCache.Drop(server, _topic.Name);
        MemoryBacking.Back(place.Directory, (long)Partitions * BatchesPerPartition * BatchBytes);
    }

    public Sample Run()
    {
        double before = _java.CpuSeconds;
        long start = Stopwatch.GetTimestamp();
        long bytes = Read(BytesPerSecond);
        return new Sample
        {
            Seconds = Stopwatch.GetElapsedTime(start).TotalSeconds,
            Count = Partitions * RecordsPerPartition,
            Bytes = bytes,
            LoadSeconds = _java.CpuSeconds - before,
        };
    }

    public void Clean() => _java.Ask("close");

    public void Dispose() => _topic.Dispose();

    private long Read(long bytesPerSecond) =>
        long.Parse(_java.Ask($"read\t{RecordsPerPartition}\t{bytesPerSecond}"), CultureInfo.InvariantCulture);
}
