using System.Diagnostics;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using Sluice;
using Sluice.TestKit;

namespace StreamsLoad;

/// <summary>
/// Fills a table in SQLite with random keys and values of ten times the heap's limit. Then it kills the application twice, the second time
/// with its files. After each start, a stream looks up rows, and the hashes of their values are checked.
/// </summary>
internal sealed class LargeState(NodeProcess node, int heapMiB)
{
    private const int ValueBytes = 1024;
    private const int MaxResidentMiB = 384;

    private readonly int _rows = 10 * heapMiB * ((1 << 20) / ValueBytes);
    private long _lookups;

    /// <summary>Returns whether all results were exact, within the resident memory.</summary>
    public async Task<bool> RunAsync()
    {
        using var state = new TemporaryDirectory();
        var job = new Job(node.Bootstrap, "large", "large", IsOnDisk: true, IsCached: false, state["stores"]);
        await using var client = new KafkaClient(node.Bootstrap);
        foreach (string topic in (string[])["rows", "lookups", job.Output]) await client.Admin.CreateTopicAsync(topic, Input.Partitions);
        await using (var producer = client.CreateProducer<long, byte[]>())
        {
            for (int row = 0; row < _rows; row++) await producer.EnqueueAsync("rows", Mix(row), ValueOf(Mix(row)));
        }

        Console.WriteLine($"{_rows:N0} values of 1 KiB ({10 * heapMiB} MiB), with a heap of at most {heapMiB} MiB\n");
        Console.WriteLine("| Start | Lookups | Seconds | CPU-s | Peak resident MiB | Files MiB |\n|---|--:|--:|--:|--:|--:|");
        bool fits = await RunPhaseAsync(client, job, "first, which loads all rows", lookups: _rows / 100);
        fits &= await RunPhaseAsync(client, job, "after kill -9", lookups: _rows / 100);
        Directory.Delete(job.StateDirectory, recursive: true);
        fits &= await RunPhaseAsync(client, job, "after kill -9, without files", lookups: _rows);

        long wrong = 0;
        long results = await client.ReadAllAsync<long, long>(job.Output, (key, hash) =>
        {
            if (hash != (long)XxHash3.HashToUInt64(ValueOf(key))) wrong++;
        });
        Console.WriteLine($"\n{results:N0} results for {_lookups:N0} lookups, {wrong:N0} of them wrong");
        if (!fits) Console.WriteLine($"The resident memory was above {MaxResidentMiB} MiB.");
        return fits && wrong == 0 && results == _lookups;
    }

    private static long Mix(long number) => (number ^ (number >>> 29)) * 0x2545F4914F6CDD1D;

    private static byte[] ValueOf(long key)
    {
        byte[] value = new byte[ValueBytes];
        foreach (ref long word in MemoryMarshal.Cast<byte, long>(value.AsSpan())) word = key = Mix(key + 1);
        return value;
    }

    private async Task<bool> RunPhaseAsync(KafkaClient client, Job job, string name, int lookups)
    {
        await using (var producer = client.CreateProducer<long, long>())
        {
            for (int i = 0; i < lookups; i++) await producer.EnqueueAsync("lookups", Mix(i * (_rows / lookups)), 0);
        }
        _lookups += lookups;

        using var worker = Worker.OfDotNet(job, "sluice");
        worker.Variables["DOTNET_GCHeapHardLimit"] = $"{(long)heapMiB << 20:X}";
        var time = Stopwatch.StartNew();
        worker.Start();
        double cpu = (await worker.WatchAsync(client, _rows + _lookups, TimeSpan.MaxValue))[^1].CpuSeconds;
        long peakMiB = worker.PeakMiB;
        worker.Kill();

        long bytes = new DirectoryInfo(job.StateDirectory).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length);
        Console.WriteLine($"| {name} | {lookups:N0} | {time.Elapsed.TotalSeconds:F0} | {cpu:F0} | {peakMiB} | {bytes >> 20} |");
        return peakMiB <= MaxResidentMiB;
    }
}
