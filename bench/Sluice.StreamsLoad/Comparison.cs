using Sluice;
using Sluice.TestKit;

namespace StreamsLoad;

/// <summary>Runs the engines one after another on the same input. The first half of a run's records only warms it up.</summary>
internal sealed class Comparison(NodeProcess node, int records, int seconds)
{
    public bool IsCached { get; init; }

    public string? RocksDbJar { get; init; }

    /// <summary>Returns whether all results of Sluice.Streams and of the loop were exact.</summary>
    public async Task<bool> RunAsync(string[] workloads, string[] stores, string[] engines)
    {
        if (engines.Contains("java") && ApacheKafka.Missing is { } missing)
        {
            await Console.Error.WriteLineAsync($"{missing} Or leave java out of --engines.");
            return false;
        }
        await using var client = new KafkaClient(node.Bootstrap);
        var input = new Input(client);
        await input.ChooseKeysAsync();
        Console.WriteLine("| Workload | Store | Engine | CPU-s per million | Sluice ÷ this | Peak MiB | Records | Results | Wrong |");
        Console.WriteLine("|---|---|---|--:|--:|--:|--:|--:|--:|");
        bool isExact = true;
        foreach (string workload in workloads)
        {
            long written = await input.WriteAsync(workload, records);
            foreach (string store in stores)
            {
                double? ours = null;
                foreach (string engine in engines.Where(engine => engine != "loop" || store == "memory"))
                {
                    using var state = new TemporaryDirectory();
                    var job = new Job(node.Bootstrap, $"{engine}-{workload}-{store}", workload, store == "disk", IsCached, state.Path);
                    Result result = await MeasureAsync(client, input, job, engine, written);
                    if (engine == "sluice") ours = result.Cpu;
                    if (engine is "sluice" or "loop") isExact &= result.Wrong == 0;
                    Console.WriteLine($"| {workload} | {store} | {engine} | {result.Cpu:F2} | {ours / result.Cpu:F2} | {result.PeakMiB} "
                        + $"| {result.Records:N0} | {result.Results:N0} | {result.Wrong:N0} |");
                }
            }
        }
        return isExact;
    }

    private async Task<Result> MeasureAsync(KafkaClient client, Input input, Job job, string engine, long written)
    {
        await client.Admin.CreateTopicAsync(job.Output, Input.Partitions);
        using Worker worker = engine == "java" ? CreateJava(job) : Worker.OfDotNet(job, engine);
        worker.Start();
        var samples = await worker.WatchAsync(client, written, TimeSpan.FromSeconds(engine == "java" ? 3 * seconds : seconds));
        long peakMiB = worker.PeakMiB;
        await worker.EndAsync();

        var last = samples[^1];
        var warm = samples.Last(sample => sample.Records <= last.Records / 2);
        double cpu = (last.CpuSeconds - warm.CpuSeconds) * 1e6 / (last.Records - warm.Records);
        Dictionary<TopicPartition, long> committed = await client.ReadOffsetsAsync(job.Application);
        (long results, long wrong) = job.Workload == "count"
            ? await input.CheckCountsAsync(job, committed, isBigEndian: engine != "streamiz")
            : await input.CheckPairsAsync(job, committed);
        return new Result(cpu, peakMiB, committed.Values.Sum(), results, wrong);
    }

    private Worker CreateJava(Job job)
    {
        string jars = Path.Combine(ApacheKafka.Home!, "libs", "*") + (RocksDbJar is null ? "" : $":{RocksDbJar}");
        return new Worker(job, "java", "-cp", jars, Path.Combine(AppContext.BaseDirectory, "JavaWorker.java"));
    }

    private sealed record Result(double Cpu, long PeakMiB, long Records, long Results, long Wrong);
}
