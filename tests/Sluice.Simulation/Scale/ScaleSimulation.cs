using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Settings;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;
using Sluice.Stepped.Pretended;

namespace Sluice.Simulation.Scale;

/// <summary>
/// Three controllers and a broker among many pretended brokers. A zone is lost or stopped and comes back, and the active controller may be
/// killed in the middle of each change. No step may be too long, no healthy broker be fenced or demoted, and no election happen without a
/// kill.
/// <para>One leader balance check must return all leaderships to the preferred leaders.</para>
/// </summary>
internal sealed class ScaleSimulation : IDisposable
{
    private const int Controllers = 3;
    private const int LeaderCheckMs = 10_000;
    private const int PatienceMs = 120_000;
    private const int TurnMs = 200;
    private const string PretendedHost = "pretended";

    private readonly Prng _random;
    private readonly SteppedCluster _cluster;
    private readonly ClusterWorld _world;
    private readonly PretendedBrokers _pretended;
    private readonly bool _isLarge;
    private string _awaited = "";
    private int? _epoch; // null while the quorum may elect

    private ScaleSimulation(ulong seed, bool isTraced)
    {
        _random = new Prng(seed, "scale");
        _isLarge = seed % 20 == 0;
        (string, string)[] settings =
        [
            ("leader.imbalance.check.interval.seconds", $"{LeaderCheckMs / 1000}"),
            ("metadata.log.max.record.bytes.between.snapshots", $"{(_isLarge ? 20 : 2 + _random.NextInt(6)) << 20}"),
            ("sluice.demotion.hold.ms", "1000"),
        ];
        _cluster = new SteppedCluster(
            Controllers + 1, seed, isDynamic: false, settings, new ClusterOptions { MemoryBytesOf = static _ => 16L << 30 },
            static id => id <= Controllers ? ProcessRoles.Controller : ProcessRoles.Broker);
        _world = new ClusterWorld(_cluster, _random, new Trace(isTraced), new Tally { Phase = LifePhase.Running })
        {
            Budget = new StepBudget(shortestTimedMs: 1).Watch(_cluster),
        };
        (int, string, int)[] voters = [.. _cluster.VoterIds.Select(id => (id, SteppedMember.HostOf(id), SteppedMember.ControllerPort))];
        _pretended = new PretendedBrokers(
            _cluster.Scheduler, new PretendedSetup(SteppedNode.ClusterId, voters, _cluster.Network.Host(PretendedHost), PretendedHost));
    }

    /// <summary>Runs a seed. Never throws: whatever goes wrong is part of the result.</summary>
    public static SimulationResult Run(ulong seed, bool isTraced)
    {
        using var simulation = new ScaleSimulation(seed, isTraced);
        Exception? failure = null;
        try
        {
            simulation.Play();
        }
#pragma warning disable CA1031 // Any exception is a finding.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            failure = exception;
        }
        simulation._world.Tally.Count(Counter.IsrChanges, simulation._pretended.IsrRequests.Accepted);
        return simulation._world.Finish(failure);
    }

    public void Dispose()
    {
        _pretended.Dispose();
        _world.Dispose();
    }

    private void Play()
    {
        SetUp();
        int zone = _random.NextInt(PretendedBrokers.Zones);
        List<PretendedBroker> brokers = _pretended.InZone(zone);
        bool isLost = _random.NextInt(4) > 0;
        brokers.ForEach(isLost ? static broker => broker.Silence() : static broker => broker.BeginStop());
        _world.Tally.Count(isLost ? FaultKind.PowerCut : FaultKind.OrderlyStop);
        MayKillController();
        Await($"zone {zone} is {(isLost ? "lost" : "stopped")}", () => !brokers.Exists(one => one.IsUp) && _pretended.IsReplaced(zone));
        int harmed = _pretended.CountPartitions(static one => one.Isr.Length != 2 || !one.Isr.Contains(one.Leader));
        if (harmed > 0) throw new ViolationException("needless-outage", $"{harmed} partitions lack a leader, or a healthy replica");

        brokers.ForEach(static broker => broker.Start());
        MayKillController();
        Await("the zone is in sync", () => _pretended.AreAllActive && _pretended.CountUnderReplicated() == 0);
        Await("nobody is demoted", () => DemotedBrokers.Of(_pretended.Image.Configs).IsEmpty);
        if (_pretended.CountLeadersAway() > 0) MayKillController();
        Await("one check brings all leaders back", () => _pretended.CountLeadersAway() == 0, LeaderCheckMs * 3 / 2);
        CompareImages();
        AskForAllTopics();
    }

    private void SetUp()
    {
        (int brokers, int partitions) = _isLarge ? (200, 200_000) : (12 + _random.NextInt(60), 10_000 + _random.NextInt(30_000));
        int partitionsPerTopic = 8 << _random.NextInt(8);
        foreach (SteppedMember member in _cluster.Members) member.Start();
        _pretended.AreFetching = false;
        _pretended.GrowTo(brokers);
        Await($"{brokers} pretended brokers run", () => _pretended.AreAllActive && _world.AreServing);
        _epoch = _pretended.Metadata.Epoch;
        _pretended.Topics.GrowTo(partitions, partitionsPerTopic);
        Await($"{_pretended.Topics.Count} topics with {partitionsPerTopic} partitions exist", () => _pretended.Topics.AreCreated);
        _pretended.AreFetching = true;
    }

    /// <summary>Kills it soon after it has begun to change partitions, so that its successor finds the work half done.</summary>
    private void MayKillController()
    {
        if (_random.NextInt(3) > 0) return;
        TopicsImage before = _pretended.Image.Topics;
        Await("partitions change", () => !ReferenceEquals(_pretended.Image.Topics, before), turnMs: 5);
        Step(_random.NextInt(60));
        SteppedMember victim = _cluster.Leader ?? throw new ViolationException("needless-election", "no controller is active");
        int epoch = _epoch!.Value;
        _epoch = null;
        victim.Kill();
        _world.Tally.Count(FaultKind.Kill);
        Await($"the killed controller {victim.Id} is replaced", () => _pretended.Image.Provenance.Epoch > epoch);
        Step(_random.NextInt(2_000));
        _epoch = _pretended.Metadata.Epoch;
        _world.Tally.Count(Counter.ControllerChanges);
        victim.Start();
        Await("it has caught up", () => victim.Metadata!.HasCaughtUp);
    }

    private void CompareImages()
    {
        MetadataImage expected = _pretended.Image;
        long offset = expected.Provenance.Offset;
        Await("all have the metadata", () => _cluster.Members.All(one => one.Metadata!.Image.Provenance.Offset >= offset)
            && _pretended.All.All(one => one.FetchedOffset > offset));
        foreach (SteppedMember member in _cluster.Members)
        {
            if (!member.Metadata!.Image.Topics.ByName.Values.SequenceEqual(expected.Topics.ByName.Values))
                throw new ViolationException("metadata-differs", $"node {member.Id} has other partitions than the log");
        }
    }

    /// <summary>Many clients ask at once, as they do when their leaders have changed. Only one reads its response.</summary>
    private void AskForAllTopics()
    {
        SteppedClient[] clients = [.. Enumerable.Range(0, 1 + _random.NextInt(100)).Select(_ => _world.Brokers[0].Connect())];
        _awaited = $"{clients.Length} clients have all topics";
        foreach (SteppedClient client in clients) client.Send(ApiKey.Metadata, 12, new MetadataRequest { Topics = null });
        int partitions = clients[0].Receive<MetadataResponse>(ApiKey.Metadata, 12).Topics.Sum(static topic => topic.Partitions.Count);
        if (partitions != _pretended.Topics.PartitionCount)
            throw new ViolationException("metadata-differs", $"a client got {partitions} of {_pretended.Topics.PartitionCount} partitions");
        foreach (SteppedClient client in clients) client.Close();
        Step(TurnMs);
    }

    private void Await(string what, Func<bool> condition, int limitMs = PatienceMs, int turnMs = TurnMs)
    {
        _awaited = what;
        for (long end = _cluster.NowMs + limitMs; !condition(); Step(turnMs))
        {
            if (_cluster.NowMs > end) throw new ViolationException("stuck", $"after {limitMs} ms, it is not true that {what}");
        }
        _world.Trace.Add($"{_cluster.Time.Now.Milliseconds} ms: {what}; node {_pretended.Metadata.LeaderId} leads the quorum; "
            + $"longest step so far {_world.Budget.LongestMs} ms");
    }

    private void Step(int milliseconds)
    {
        _cluster.Scheduler.RunFor(milliseconds, int.MaxValue);
        _world.TraceLog();
        _world.CheckNodes();
        _pretended.ThrowIfFailed();
        if (_world.Budget.Violation is { } step) throw Violation("long-step", step);
        if (_pretended.Metadata.WrongVerdicts.TryPeek(out string? verdict)) throw Violation("healthy-broker-harmed", verdict);
        if (_pretended.Metadata.Epoch > _epoch) throw Violation("needless-election", $"epoch {_epoch} has ended");
    }

    private ViolationException Violation(string kind, string details) => new(kind, $"{details}, in the wait until {_awaited}");
}
