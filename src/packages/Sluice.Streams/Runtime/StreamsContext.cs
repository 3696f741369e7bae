using Microsoft.Extensions.Logging;
using Sluice.Hosting;
using Sluice.Producing;
using Sluice.Streams.Assignment;
using Sluice.Streams.Tasks;
using Sluice.Streams.Topologies;

namespace Sluice.Streams.Runtime;

/// <summary>What all parts of an instance share.</summary>
internal sealed record StreamsContext(
    Topology Topology,
    StreamsOptions Options,
    KafkaClient Client,
    ISluiceHost Host,
    IServiceProvider Services,
    TimeProvider Time,
    ILogger Log)
{
    private readonly long _start = Time.GetTimestamp();
    private readonly Partitioner _partitioner = Options.Producer.Partitioner ?? Partitioner.Murmur2Random;

    /// <summary>Uncommitted work of this size is committed early. Fetched records may take as much again.</summary>
    public static long MaxPendingBytes { get; } = Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 32, 1 << 20, 16 << 20);

    /// <summary>The memory for the records that wait for watermarks, in all repartition topics together.</summary>
    public long SortMemoryBytes { get; init; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 6;

    public string Id => Topology.ApplicationId;

    /// <summary>What a test's clock calls this application when it waits for it.</summary>
    public string WorkName => field ??= $"the streams application {Id}";

    public IAdminClient Admin { get => field ?? Client.Admin; init; }

    public TimeSpan Now => Time.GetElapsedTime(_start);

    public StreamsAssignor Assignor { get; } = new(Time);

    public PartitionerCheck Partitioners { get; } = new(Topology, Options);

    public ReadPartitions ReadPartitions { get; } = new(Topology);

    public CallSlots Slots { get; } = new(Options.Concurrency, Time);

    public InstanceTally Tally { get; } = new(Log, Time);

    public WatermarkPolls Watermarks => field ?? Interlocked.CompareExchange(ref field, new(this), null) ?? field;

    /// <summary>The ids of the inputs and the internal topics. It is empty until they are verified, and then never changes.</summary>
    public IReadOnlyDictionary<string, Uuid> TopicIds { get; set; } = new Dictionary<string, Uuid>();

    /// <summary>The counts of the input and repartition topics. It is empty until they are verified, and only ever replaced.</summary>
    public IReadOnlyDictionary<string, int> PartitionCounts { get; set; } = new Dictionary<string, int>();

    /// <summary>Is canceled when the host begins to stop, after which a handler's services may fail.</summary>
    public CancellationToken HostStopping { get; init; }

    /// <summary>Returns how long to wait after so many failures in a row for which no record is to blame.</summary>
    public static TimeSpan Backoff(int failures) => TimeSpan.FromMilliseconds(Math.Min(Math.ScaleB(25, failures), 5000));

    public TopicPartition[] FindInputs(Subtopology part, int partition) =>
        [.. from source in part.Sources where partition < PartitionCounts[source.Name] select new TopicPartition(source.Name, partition)];

    /// <summary>The partitioner of librdkafka gives an empty key no partition, but its state needs one.</summary>
    public int FindPartition(ReadOnlySpan<byte> key, int count) => Math.Max(0, KeyPartition.Find(_partitioner, key, count));

    /// <summary>Says that tasks no longer wait for these partitions.</summary>
    public void OnPaceTimeout(IEnumerable<TopicPartition> partitions)
    {
        string names = string.Join(", ", partitions);
        Tally.OnLateness($"Tasks have stopped waiting for {names}, whose records may become late.");
        Log.PaceHasTimedOut(Id, names, Options.PaceTimeout);
    }

    /// <summary>Logs a failure after which the instance goes on.</summary>
    public void OnTrouble(string action, Exception failure)
    {
        Tally.LastError = failure;
        Log.ActionHasFailed(Id, action, failure.Message);
    }
}
