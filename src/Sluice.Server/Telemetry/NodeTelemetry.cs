using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Server.Background;
using Sluice.Server.Hosting;
using Sluice.Server.Network;
using Sluice.Server.Partitions;
using Sluice.Server.Requests;
using Sluice.Storage.Logs;

namespace Sluice.Server.Telemetry;

/// <summary>
/// Reports the state of a node. Any thread can call its methods, and they never wait for a lane. A lane adds its part of the result
/// later. Nothing is collected while nobody asks.
/// </summary>
public sealed class NodeTelemetry
{
    private const int BusyAndElapsed = 2;

    private readonly NodeParts _parts;
    private readonly IReadOnlyList<LogDirectory> _directories;
    private readonly TimeProvider _time;
    private readonly Func<NodeState> _state;
    private readonly Instant _started;
    private readonly Lock _gate = new();
    private readonly RequestHistory[] _requests = [.. Enum.GetValues<ApiKey>().Select(static api => new RequestHistory(api))];
    private readonly RecentCounts[] _loops;
    private readonly RecentCounts _flushes = new(Histogram.BucketCount);
    private readonly PartitionTraffic _highest = new();

    internal NodeTelemetry(NodeParts parts, IReadOnlyList<LogDirectory> directories, TimeProvider time, Func<NodeState> state)
    {
        _parts = parts;
        _directories = directories;
        _time = time;
        _state = state;
        _started = Clock.Now(time);
        _loops = [.. parts.Network.Loops.Select(static _ => new RecentCounts(BusyAndElapsed))];
    }

    /// <summary>Why the node cannot serve clients now, or null if it does.</summary>
    public string? NotReadyReason => _state() switch
    {
        NodeState.Starting => "The node is starting: it replays the metadata and registers the broker.",
        NodeState.Recovery => "The node is starting: it opens its logs, and recovers them if necessary.",
        NodeState.Running => _parts.View.Current.Image.Cluster.IsAlive(_parts.View.Current.NodeId) ? null
            : "The controller has fenced the broker, because it got no heartbeats from it.",
        NodeState.PendingControlledShutdown or NodeState.ShuttingDown => "The node is stopping.",
        _ => "The node is not running.",
    };

    /// <summary>The wall-clock time in milliseconds since 1970.</summary>
    internal long NowMs => Clock.NowMs(_time);

    /// <summary>
    /// Asks the processor loops whether they work. They never wait for a disk. Other lanes may do that, and a restart would not help then.
    /// </summary>
    /// <param name="onAnswered">Called on a lane when all loops have answered.</param>
    public LaneProbe Probe(Action onAnswered)
    {
        bool areStopping = _state() is NodeState.ShuttingDown or NodeState.NotRunning;
        Lane[] lanes = areStopping ? [] : [.. _parts.Network.Loops.Select(static loop => loop.Lane)];
        var probe = new LaneProbe(lanes, onAnswered);
        probe.Start();
        return probe;
    }

    /// <summary>
    /// Reads the state of the node. <paramref name="onComplete"/> is called on a lane when all lanes have answered. A lane that waits for a
    /// disk may take long, so use the reading as it is after some time.
    /// </summary>
    public MetricsReading Read(Action onComplete)
    {
        BrokerView view = _parts.View.Current;
        NodeReading node;
        lock (_gate) node = ReadNow(view);
        var reading = new MetricsReading(node, _parts.Groups.LoopCount, onComplete);
        _parts.Metadata.Lane.Post(lane => reading.OnRead(MetadataReading.Of(_parts.Metadata, lane)));
        _parts.Groups.Read(reading.OnRead);
        return reading;
    }

    private NodeReading ReadNow(BrokerView view)
    {
        Instant now = Clock.Now(_time);
        LoopCounters[] loops = [.. _parts.Network.Loops.Select(static loop => loop.Counters)];
        SortedDictionary<string, TopicReading> topics = ReadTopics(view);
        var traffic = new PartitionTraffic();
        traffic.Add(_parts.Partitions.Deleted);
        foreach (TopicReading topic in topics.Values) traffic.Add(topic.Traffic);
        _highest.RaiseTo(traffic);
        traffic.RaiseTo(_highest);
        return new NodeReading
        {
            NowMs = NowMs,
            State = _state(),
            View = view,
            Topics = topics,
            Traffic = traffic,
            ThrottledBytesPerSecond = _parts.Partitions.ThrottledBytesPerSecond,
            Requests = [.. _requests.Select(api => api.Read(loops, now)).OfType<RequestReading>()],
            Loops = [.. loops.Select((counters, i) => new LoopReading($"{i}", IdleRatio(i, counters, now), counters))],
            Disk = ReadDisk(now),
            Cleaner = _parts.Cleaner.Read(now),
            FetchSessions = _parts.Network.FetchSessions.Count(),
            Clients = _parts.Network.ClientTelemetry?.Read() ?? [],
        };
    }

    private static SortedDictionary<string, TopicReading> ReadTopics(BrokerView view)
    {
        var topics = new SortedDictionary<string, TopicReading>(StringComparer.Ordinal);
        foreach (TopicImage topic in view.Image.Topics.ByName.Values)
            topics.Add(topic.Name, TopicReading.Of(topic, view.Topics.Find(topic.Id)));
        return topics;
    }

    private DiskReading ReadDisk(Instant now)
    {
        long[] flushes = new long[Histogram.BucketCount];
        foreach (Histogram times in _parts.LogFlushers.SelectMany(static flusher => flusher.Times)) times.AddTo(flushes);
        return new DiskReading(_directories, flushes.Sum(), _flushes.Increase(flushes, now));
    }

    private double IdleRatio(int loop, LoopCounters counters, Instant now)
    {
        long elapsedNs = now.Nanoseconds - _started.Nanoseconds;
        long[] recent = _loops[loop].Increase([counters.BusyNs, elapsedNs], now);
        return recent[1] <= 0 ? 1 : Math.Clamp(1 - ((double)recent[0] / recent[1]), 0, 1);
    }
}
