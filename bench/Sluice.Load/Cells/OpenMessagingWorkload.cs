using Sluice.Load.Loops;
using Sluice.Load.Measuring;
using Sluice.Load.Reports;
using Sluice.Load.Servers;

namespace Sluice.Load.Cells;

/// <summary>Runs an <see cref="OpenMessagingCell"/>. All runs use the same topic and clients, so no run includes a rebalance.</summary>
internal sealed class OpenMessagingWorkload(OpenMessagingCell cell, Server server, RunPlace place) : IWorkload
{
    private const int RecordBytes = 1024;
    private const int BacklogPartitions = 12;
    private const int WarmDrains = 5;

    /// <summary>Nearly every record is a request of its own at this rate, and three JVMs on two cores still keep up with it.</summary>
    private const int RecordsPerSecond = 400;

    private const double RunSeconds = 5;
    private const double LeadInSeconds = 0.5;
    private const double WarmStepSeconds = 2;
    private const double MostCompilingCores = 0.1;

    /// <summary>With so few records on their way, batches stay small, and the servers get the most requests.</summary>
    private const int SmallWindow = 32;

    /// <summary>Enough records to keep all partitions busy. The limit makes sure that no queue grows during a run.</summary>
    private const int PeakWindow = 10_000;

    private readonly JavaProgram _java = place.OpenMessaging;
    private Topic? _topic;
    private Topic? _backlog;
    private OpenMessagingClients? _clients;
    private OpenMessagingClients? _backlogReader;
    private double _p99WithoutBacklog;

    private OpenMessagingClients Clients => _clients ?? throw new InvalidOperationException("the workload is not warm yet");

    private double ClientCpuSeconds => _java.CpuSeconds + place.BacklogReader.CpuSeconds;

    public void Warm(double seconds)
    {
        string settingsFile = OpenClients();
        int window = cell.FindsPeak ? PeakWindow : SmallWindow;
        Clients.Saturate(window, seconds);
        WarmClients(window, mostSeconds: seconds);
        if (cell.BacklogRecords > 0) OpenBacklog(settingsFile);
        if (!cell.FindsPeak) JavaCompilers.RepeatUntilWarm(server, seconds, () => Clients.Pace(RecordsPerSecond, WarmStepSeconds));
        Clients.Pause();
    }

    public void Prepare()
    {
        if (_backlog is not null) LogCache.Drop(server, _backlog.Name);
        Clients.Resume();
        Clients.Pace(RecordsPerSecond, LeadInSeconds);
        if (_backlog is not null) _p99WithoutBacklog = Clients.Pace(RecordsPerSecond, RunSeconds).Acknowledgements.Percentile(0.99);
    }

    public Sample Run()
    {
        double before = ClientCpuSeconds;
        Traffic traffic = cell.FindsPeak
            ? Clients.Saturate(PeakWindow, RunSeconds)
            : Clients.Pace(RecordsPerSecond, RunSeconds, _backlogReader);
        return new Sample
        {
            Seconds = traffic.Seconds,
            Count = traffic.Records,
            Bytes = (double)traffic.Records * RecordBytes,
            Latencies = traffic.Acknowledgements,
            Cost = cell.FindsPeak ? traffic.Seconds * 1e6 / traffic.Records : null,
            Also = FindAdditionalResult(traffic),
            LoadSeconds = ClientCpuSeconds - before,
        };
    }

    public void Clean() => Clients.Pause();

    public void Dispose()
    {
        _clients?.Dispose();
        _backlogReader?.Dispose();
        _topic?.Dispose();
        _backlog?.Dispose();
    }

    private double FindAdditionalResult(Traffic traffic)
    {
        if (cell.FindsPeak) return traffic.Records / traffic.Seconds;
        if (_backlog is not null) return traffic.Acknowledgements.Percentile(0.99) / _p99WithoutBacklog;
        return traffic.Deliveries.Percentile(0.99) / 1000;
    }

    /// <summary>Returns the file with the settings for connecting.</summary>
    private string OpenClients()
    {
        _topic = new Topic(server, place, OpenMessagingCell.Partitions);
        IEnumerable<Endpoint> nodes = server.Nodes.Select(node => cell.HasTls ? node.SecureEndpoint : node.Endpoint);
        List<string> settings = [$"bootstrap.servers={string.Join(',', nodes.Select(node => $"{node.Host}:{node.Port}"))}"];
        if (cell.HasTls) settings.AddRange(SecureListener.JavaClientSettings(hasLogins: true));
        string file = Path.Combine(place.Directory, $"{_topic.Name}.properties");
        File.WriteAllLines(file, settings);
        _clients = new OpenMessagingClients(_java, _topic.Name);
        _clients.Open(file, OpenMessagingCell.Partitions, cell.Producers, cell.Groups, cell.GroupSize);
        return file;
    }

    private void OpenBacklog(string settingsFile)
    {
        _backlog = new Topic(server, place, BacklogPartitions);
        Clients.FillBacklog(_backlog.Name, cell.BacklogRecords);
        _backlogReader = new OpenMessagingClients(place.BacklogReader, _backlog.Name);
        _backlogReader.OpenBacklog(settingsFile, BacklogPartitions, cell.Producers, cell.BacklogRecords);
        for (int i = 0; i < WarmDrains; i++)
        {
            LogCache.Drop(server, _backlog.Name);
            Clients.Pace(RecordsPerSecond, LeadInSeconds, _backlogReader);
        }
    }

    // While the clients' JVM compiles, it takes a core from the server and lengthens the latencies.
    private void WarmClients(int window, double mostSeconds)
    {
        double cores = double.PositiveInfinity;
        for (double done = 0; done < mostSeconds && cores > MostCompilingCores;)
        {
            double before = _java.CompilingSeconds;
            double seconds = Clients.Saturate(window, Math.Min(WarmStepSeconds, mostSeconds - done)).Seconds;
            cores = (_java.CompilingSeconds - before) / seconds;
            Progress.Say($"the clients warm, compiling on {Figures.Short(cores)} cores");
            done += seconds;
        }
    }
}
