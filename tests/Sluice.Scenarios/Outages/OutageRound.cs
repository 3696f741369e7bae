using System.Diagnostics;
using static Sluice.Scenarios.Outages.OutageResult;

namespace Sluice.Scenarios.Outages;

/// <summary>Plays one fault with fresh topics and clients, heals the cluster, and judges what the clients have seen.</summary>
internal sealed class OutageRound(Cast cast, OutageFault fault, string topic)
{
    /// <summary>The longest time that a sick node may cost a client.</summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(8);

    private static readonly TimeSpan LongestAnswer = TimeSpan.FromSeconds(10);

    /// <summary>No fault ends sooner, so that a wait which begins with it can exceed <see cref="LongestWait"/>.</summary>
    private static readonly TimeSpan ShortestFault = TimeSpan.FromSeconds(10);

    private readonly OutageCluster _cluster = cast.Cluster;
    private readonly HealthWatch _health = new(cast.Cluster);
    private readonly List<string> _problems = [];

    /// <summary>The clients that stood still when the fault ended, with their longest wait until then.</summary>
    private readonly Dictionary<Waits, TimeSpan> _stuck = [];

    private long _beganAt;
    private long? _replacedAt;

    private TimeSpan? ReplacedAfter => _replacedAt is { } time ? Stopwatch.GetElapsedTime(_beganAt, time) : null;

    public async Task<OutageResult> PlayAsync(IReadOnlyList<ClientLibrary> libraries)
    {
        IReadOnlyList<int>[] replicas = cast.PlaceReplicas();
        using var load = new Load(_cluster, libraries, topic, fault.RecordBytes);
        await load.StartAsync(replicas);
        await _cluster.MoveCoordinatorsAsync(replicas[0]);
        await Task.Delay(Load.Fluent);
        await load.WaitUntilFluentAsync();
        foreach (Waits client in load.Clients) client.ForgetEnded();

        Console.WriteLine($"{DateTime.UtcNow:HH:mm:ss.fff} {fault.Name}: S is node {cast.Sick.Id}, and its peer is node {cast.Peer.Id}");
        await SufferAsync(load, replicas[0][0]);
        Console.WriteLine($"{DateTime.UtcNow:HH:mm:ss.fff} {fault.Name} ends");
        _problems.AddRange(_cluster.All.Where(static node => node.HasFailed).Select(static node => $"{node.Name} has ended by itself"));
        await _cluster.RestoreAsync();
        await load.WaitUntilFluentAsync();

        List<(string, string)> cells = Measure(load);
        Judge(load);
        (List<string> problems, int lost, int lostLate) = await load.VerifyAsync(_replacedAt);
        if (lostLate > 0) _problems.Add($"the replaced leader acknowledged {lostLate} records with acks=1");
        cells.Add(("Lost with acks=1", $"{lost}"));
        cells.Add(("With acks=all", problems.Count == 0 ? "intact" : "HARMED"));
        await _cluster.Admin.DeleteTopicsAsync([topic, load.TransactionTopic]);
        return new OutageResult(cells, [.. _problems, .. problems]);
    }

    private async Task SufferAsync(Load load, int firstLeader)
    {
        await using KafkaClient witness = _cluster.ConnectWith("client.id=witness");
        await OutageCluster.AskForLeaderAsync(witness, cast.Witness, topic);
        using var end = new CancellationTokenSource();
        Task<string?> playing = fault.PlayAsync(cast, end.Token);
        _beganAt = Stopwatch.GetTimestamp();
        Task watching = _health.WatchAsync(problems => fault.IsNamedIn(cast, problems), end.Token);
        while (Stopwatch.GetElapsedTime(_beganAt) < _cluster.Options.FaultLength && !MayEndEarly(load))
        {
            if (_replacedAt is null && await OutageCluster.AskForLeaderAsync(witness, cast.Witness, topic) is { } leader
                && leader != firstLeader) _replacedAt = Stopwatch.GetTimestamp();
            await Task.Delay(100);
        }
        foreach (Waits client in load.Clients.Where(static client => client.Current > LongestWait)) _stuck[client] = client.Longest;
        await end.CancelAsync();
        await watching;
        if (await playing is { } problem) _problems.Add(problem);
    }

    private bool IsExcepted(Waits client) => client.IsForeign && fault.DropsClients && cast.Sick.IsBroker;

    private bool MayEndEarly(Load load) =>
        _cluster.Options.MayEndEarly && !fault.LastsWhole && Stopwatch.GetElapsedTime(_beganAt) > ShortestFault
        && _health.NamedAfter is not null && load.Clients.All(client => IsExcepted(client) || client.Current < Load.Fluent);

    private List<(string, string)> Measure(Load load) =>
    [
        ("Fault", fault.Description), ("New leader", Seconds(ReplacedAfter)), ("Named", Seconds(_health.NamedAfter)),
        ("Slowest answer", Seconds(_health.SlowestAnswer)),
        .. load.Columns.Select(column => (column.Title, string.Join(" / ", column.Clients.Select(Describe)))),
    ];

    private string Describe(Waits client) => _stuck.TryGetValue(client, out TimeSpan wait) ? $">{Seconds(wait)}" : Seconds(client.Longest);

    private void Judge(Load load)
    {
        foreach (Waits client in load.Clients.Where(client => !IsExcepted(client)))
        {
            if (client.Longest > LongestWait) _problems.Add($"{client.Client} waited {Describe(client)} s");
            if (client.Failures is [var first, ..] all) _problems.Add($"{client.Client} failed {all.Length} times: {first}");
        }
        if (fault.DropsClients && cast.Sick.IsBroker && !(ReplacedAfter <= LongestWait))
            _problems.Add($"the partition of S had no new leader after {Seconds(LongestWait)} s");
        if (_health.NamedAfter is null) _problems.Add("cluster health did not name the culprit");
        if (_health.SlowestAnswer > LongestAnswer) _problems.Add($"cluster health took {Seconds(_health.SlowestAnswer)} s");
        Console.WriteLine($"    cluster health: {_health.LastAnswer.ReplaceLineEndings("\n        ")}");
    }
}
