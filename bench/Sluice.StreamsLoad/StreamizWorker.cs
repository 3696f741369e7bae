using Microsoft.Extensions.Logging;
using Streamiz.Kafka.Net;
using Streamiz.Kafka.Net.SerDes;
using Streamiz.Kafka.Net.State;
using Streamiz.Kafka.Net.State.Supplier;
using Streamiz.Kafka.Net.Stream;
using Streamiz.Kafka.Net.Table;
using WindowStore = Streamiz.Kafka.Net.State.IWindowStore<Streamiz.Kafka.Net.Crosscutting.Bytes, byte[]>;

namespace StreamsLoad;

/// <summary>The workloads with Streamiz.</summary>
internal static class StreamizWorker
{
    public static async Task RunAsync(Job job)
    {
        using ILoggerFactory logs = LoggerFactory.Create(logging => logging.AddSimpleConsole().SetMinimumLevel(LogLevel.Error));
        var config = new StreamConfig<StringSerDes, StringSerDes>
        {
            ApplicationId = job.Application,
            BootstrapServers = job.Bootstrap,
            StateDir = job.StateDirectory,
            Guarantee = ProcessingGuarantee.EXACTLY_ONCE,
            CommitIntervalMs = Job.CommitMs,
            AutoOffsetReset = Confluent.Kafka.AutoOffsetReset.Earliest,
            Partitioner = Confluent.Kafka.Partitioner.Murmur2Random,
            ReplicationFactor = 1,
            Logger = logs,
        };
        var builder = new StreamBuilder();
        if (job.Workload == "count") Count(builder, job);
        else Join(builder, job);

        using var streams = new KafkaStream(builder.Build(), config);
        await streams.StartAsync();
        await Job.WaitForEndAsync();
    }

    private static void Count(StreamBuilder builder, Job job)
    {
        var store = Materialized<string, long, WindowStore>.Create(CreateStore(job, "counts", Job.WindowMs))
            .With(new StringSerDes(), new Int64SerDes());
        builder.Stream<string, string>("events").GroupByKey().WindowedBy(TumblingWindowOptions.Of(Job.WindowMs, Job.GraceMs))
            .Count(job.IsCached ? store.WithCachingEnabled() : store.WithCachingDisabled())
            .ToStream().To(job.Output, new TimeWindowedSerDes<string>(new StringSerDes(), Job.WindowMs), new Int64SerDes());
    }

    private static void Join(StreamBuilder builder, Job job) => builder.Stream<string, string>("left")
        .Join(
            builder.Stream<string, string>("right"),
            (left, right) => left + right,
            JoinWindowOptions.Of(Job.JoinMs, Job.GraceMs),
            StreamJoinProps.With<string, string, string>(CreateStore(job, "l", 2 * Job.JoinMs), CreateStore(job, "r", 2 * Job.JoinMs)))
        .To(job.Output);

    private static IWindowBytesStoreSupplier CreateStore(Job job, string name, int sizeMs)
    {
        (TimeSpan retention, TimeSpan size) = (TimeSpan.FromMilliseconds(sizeMs + Job.GraceMs), TimeSpan.FromMilliseconds(sizeMs));
        bool keepsDuplicates = job.Workload == "join";
        return job.IsOnDisk
            ? Stores.PersistentWindowStore(name, retention, size, 60_000, keepsDuplicates)
            : Stores.InMemoryWindowStore(name, retention, size, keepsDuplicates);
    }
}
