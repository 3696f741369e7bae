using Sluice.Load.Loops;
using Sluice.Load.Measuring;
using Sluice.Load.Reports;
using Sluice.Load.Servers;
using Sluice.Load.Wire;

namespace Sluice.Load.Cells;

/// <summary>
/// Runs a <see cref="ClosedLoopCell"/>. Produce uses a new topic for every run. Fetch reads the same topic again and again.
/// </summary>
internal sealed class ClosedLoopWorkload : IWorkload
{
    private const long RingBytes = 64 << 20;
    private const long WarmTopicBytes = 512 << 20;
    private const double WarmTopicSeconds = 2;
    private const double MostExtraWarmTimes = 2.5;
    private const int MostFetchFrames = 32;
    private const int FloorMisalignment = 1024;

    private readonly ClosedLoopCell _cell;
    private readonly Server _server;
    private readonly RunPlace _place;
    private readonly LoadLoop _loop;
    private readonly byte[] _batch;
    private readonly int _fetchFrames;
    private Topic? _topic;
    private double _diskFigure = double.NaN;

    public ClosedLoopWorkload(ClosedLoopCell cell, Server server, RunPlace place)
    {
        _cell = cell;
        _server = server;
        _place = place;
        long nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        _batch = cell.RecordBytes is { } recordBytes
            ? Requests.BatchOfRecords(cell.Bytes / recordBytes, recordBytes, nowMs, cell.HasSchema ? DemandedSchema.Id : [])
            : Requests.Batch(cell.IsFetch ? StoredBatchBytes : cell.Bytes, nowMs);
        _fetchFrames = cell.IsCold ? cell.Requests / cell.Connections : (int)Math.Clamp(RingBytes / cell.Bytes, 1, MostFetchFrames);
        // Kafka opens its listeners one after the other. When it has created a topic, all are open.
        if (cell.HasTls) _topic = new Topic(server, place, 1);
        byte[][]? login = cell.TokenGroups is { } groups ? TokenLogins.Prepare(server, groups) : null;
        _loop = new LoadLoop(
            number => cell.HasTls ? server.Node.SecureEndpoint with { Login = login } : server.LeaderOf(number % cell.Partitions),
            cell.Connections, cell.Depth);
        if (cell.IsFetch) RenewTopic();
    }

    private int StoredBatchBytes => Math.Min(_cell.Bytes, 16 << 10);

    public void Warm(double seconds)
    {
        // Reads everything once, because the floor creates its records when they are requested for the first time.
        if (_cell.IsFetch) _loop.RunEvenly(_fetchFrames * _cell.Connections);
        for (double done = 0; done < seconds;)
        {
            if (!_cell.IsFetch) RenewTopic();
            done += WarmTopic(Math.Min(seconds - done, WarmTopicSeconds));
            Clean();
        }
        if (_cell.IsPaced) WarmPaced(seconds * MostExtraWarmTimes);
    }

    public void Prepare()
    {
        if (_cell.IsCold) LogCache.Drop(_server, _topic!.Name);
        if (_cell.IsFetch) return;
        RenewTopic();
        if (_server.Source.Kind == ServerKind.Sluice) ProbeDisk();
        MemoryBacking.Back(_place.Directory, (long)_cell.Requests * _cell.Bytes * _cell.Nodes);
    }

    public Sample Run()
    {
        if (_cell.IsPaced) return PacedSlices.Run(_cell, _server, _loop, _place.Directory);
        long flushes = CountFlushes();
        double seconds = _cell.IsCold ? _loop.RunEvenly(_cell.Requests) : _loop.Run(_cell.Requests, _cell.MostSeconds);
        flushes = CountFlushes() - flushes;
        return new Sample
        {
            Seconds = seconds,
            Count = _loop.Answered,
            Bytes = _cell.IsFetch ? _loop.ResponseBytes : (double)_loop.Answered * _batch.Length,
            Latencies = _loop.Latencies,
            Also = _cell.DiskFigure == DiskFigure.RequestsPerFlush ? (double)_loop.Answered / flushes : _diskFigure,
        };
    }

    public void Clean()
    {
        if (_cell.IsFetch) return;
        _topic?.Dispose();
        _topic = null;
    }

    public void Dispose()
    {
        _loop.Dispose();
        _topic?.Dispose();
    }

    private long CountFlushes() => _server.Nodes.Sum(node => node.SlowFlushes?.Count ?? 0);

    private void ProbeDisk()
    {
        if (_cell.DiskFigure == DiskFigure.WriteRate) _diskFigure = DiskProbe.MeasureMiBPerSecond(_place.Directory);
        // The probe's own flushes are never slowed down.
        if (_cell.DiskFigure == DiskFigure.FlushTime && _server.Nodes[0].SlowFlushes is null)
            _diskFigure = DiskProbe.MeasureFlushMs(_place.Directory);
    }

    // The fixed rate takes other paths than full load does, and leaves more of the cores to Java's compilers.
    private void WarmPaced(double mostSeconds)
    {
        JavaCompilers.RepeatUntilWarm(_server, mostSeconds, () =>
        {
            Prepare();
            _loop.RunPaced(_cell.Requests, _cell.Rate);
        });
        Prepare();
        double most = _cell.Requests / _loop.Run(_cell.Requests);
        Progress.Say($"{_cell.Name}: {_server.Name} takes {Figures.Short(most)} requests a second without pacing");
        _loop.RunPaced(_cell.Rate, _cell.Rate);
        Clean();
    }

    // Deleting a topic takes about a second, so each gets several parts, but not so many that the system writes them to the disk.
    private double WarmTopic(double seconds)
    {
        int part = _cell.WarmRequests;
        long count = 0;
        double done = 0;
        do
        {
            done += _cell.IsCold ? _loop.RunEvenly(part) : _loop.Run(part);
            count += part;
        }
        while (done < seconds && count * _cell.Bytes * _cell.Nodes < WarmTopicBytes);
        return done;
    }

    private void RenewTopic()
    {
        _topic?.Dispose();
        _topic = new Topic(_server, _place, _cell.Partitions);
        if (_cell.HasSchema)
        {
            using var admin = new AdminConnection(_server.Endpoint);
            admin.DemandSchema(_topic.Name, _batch);
        }
        int used = Math.Min(_cell.Partitions, _cell.Connections);
        // The topic begins with a small batch, so that the others don't begin at the beginning of a memory page.
        for (int i = 0; i < used && _cell.IsFetch; i++) _topic.Fill(i, _batch, (_fetchFrames + 1) * (_cell.Bytes / StoredBatchBytes));
        FrameRing[] rings = [.. Enumerable.Range(0, used).Select(i => _cell.IsFetch ? FetchRing(i) : ProduceRing(i))];
        _loop.Use(connection => rings[connection % used]);
    }

    private FrameRing ProduceRing(int partition)
    {
        ResponseCheck check = _server.Endpoint.IsFloor ? ResponseCheck.None : ResponseCheck.ForProduce(_topic!.Name);
        return FrameRing.Repeat(Requests.Produce(_topic!.Name, partition, _batch, Requests.AllAcks), _cell.Depth, check);
    }

    // Each fetch begins where the previous one ended.
    private FrameRing FetchRing(int partition)
    {
        int[] steps = [.. Enumerable.Range(0, _fetchFrames)];
        if (_server.Endpoint.IsFloor)
        {
            byte[][] floorFrames =
                [.. steps.Select(i => FloorRequests.Fetch(FloorMisalignment + ((long)i * _cell.Bytes), _cell.Bytes))];
            return FrameRing.Of(floorFrames, new ResponseCheck(-1, _cell.Bytes));
        }
        long records = _cell.Bytes / StoredBatchBytes * (long)Requests.RecordCount(StoredBatchBytes);
        byte[][] frames = [.. steps.Select(i => Requests.Fetch(_topic!.Name, partition, 1 + (i * records), _cell.Bytes))];
        return FrameRing.Of(frames, ResponseCheck.ForFetch(_topic!.Name, _cell.Bytes / 2));
    }
}
