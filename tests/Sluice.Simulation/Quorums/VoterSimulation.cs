using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Quorums;

/// <summary>
/// One run of a cluster whose controller chooses the voters. Nodes stay away for long enough to be replaced, while the faults of
/// <see cref="QuorumSimulation"/> hit the others. Afterwards the voters must be sound, stay so during a short outage, and replace one that
/// dies for good.
/// <para>Sound voters are three or five, spread over the racks.</para>
/// </summary>
internal sealed class VoterSimulation : IDisposable
{
    private const long HealingLimitMs = 90_000; // of simulated time
    private const int StepMs = 100;

    /// <summary>A node that finds its metadata corrupt at its start stays silent for one more fetch timeout.</summary>
    private const int RepairMs = 2_000;

    private readonly RackedCluster _cluster;
    private readonly ClusterWorld _world;
    private readonly ClusterFaults _faults;
    private readonly MetadataFaults _damage;
    private readonly QuorumChecker _quorumChecker;
    private readonly ManagedVoterChecker _voterChecker;
    private readonly QuorumWriter _writer;
    private readonly Prng _random;
    private readonly int _deadMs;

    private VoterSimulation(ulong seed, bool isTraced, bool isWindows)
    {
        _random = new Prng(seed, "turns");
        _deadMs = 3000 + _random.NextInt(3000);
        int rackCount = 1 + _random.NextInt(4);
        string racks = string.Concat(Enumerable.Range(0, 4 + _random.NextInt(4)).Select(_ => (char)('a' + _random.NextInt(rackCount))));
        var options = new ClusterOptions { InterleaveOneIn = _random.NextInt(3) == 0 ? 20 : 0, HasWindowsRules = isWindows };
        _cluster = new RackedCluster(racks, voters: _random.NextInt(3) == 0 ? 1 : 3, _deadMs, seed, options);

        // The faults can leave the quorum without a leader for longer than a starting broker waits by default.
        foreach (SteppedMember one in Nodes.Members) _cluster.Configure(one.Id, ("initial.broker.registration.timeout.ms", "3600000"));
        _world = new ClusterWorld(Nodes, _random, new Trace(isTraced), new Tally { Phase = LifePhase.Running });
        _world.Trace.Add($"the racks are {racks}, and a voter is dead after {_deadMs} ms");
        _faults = new ClusterFaults(_world, new Prng(seed, "faults"), LossRule.Unflushed, hasWildClocks: true);
        _damage = new MetadataFaults(_world, new Prng(seed, "damage"));
        _quorumChecker = new QuorumChecker(Nodes, _world.Tally);
        _voterChecker = new ManagedVoterChecker(_cluster, _world);
        _writer = new QuorumWriter(Nodes, _quorumChecker, "user", _random, _world.Trace);
    }

    private SteppedCluster Nodes => _cluster.Nodes;

    private bool AreVotersSound => _voterChecker.AreSound(
        [.. from one in Nodes.Members where one.Process is not null && one.Id != _voterChecker.Drained select one.Id]);

    /// <summary>Runs a seed. Never throws: whatever goes wrong is part of the result.</summary>
    public static SimulationResult Run(ulong seed, bool isTraced, bool isWindows)
    {
        using var simulation = new VoterSimulation(seed, isTraced, isWindows);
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
        return simulation._world.Finish(failure);
    }

    public void Dispose() => _world.Dispose();

    private void Play()
    {
        _faults.StartAll();
        for (int rounds = 2 + _random.NextInt(3); rounds > 0; rounds--) PlayFaults();
        _writer.BeginLast();
        StepUntil(() => RestartFailed() && _writer.IsDone && _world.AreServing && AreVotersSound && Nodes.Members.All(HasLastChange));
        _quorumChecker.CheckAll();
        WaitForCalm();
        InterruptRack();
        LoseVoter();

        bool HasLastChange(SteppedMember one) => QuotaChange.Read(one.Metadata!.Image, _writer.User) >= _writer.Last;
    }

    /// <summary>Takes a node away, which is mostly a voter. Other faults come most densely while the voters change.</summary>
    private void PlayFaults()
    {
        int[] voters = _cluster.Voters;
        SteppedMember victim = _cluster[voters.Length > 1 ? voters[_random.NextInt(voters.Length)] : 1 + _random.NextInt(Nodes.Size)];
        if (_random.NextInt(3) == 0 && AreVotersSound && _damage.AreAllSound)
        {
            // The empty disk of a cluster's only first voter would be formatted to found it again.
            _damage.Damage(victim, mayLoseDisk: Nodes.VoterIds.Count > 1 || victim.Id > 1);
            _faults.RestartEnded();
        }
        else
        {
            _faults.TakeAway(victim);
        }

        for (long end = Nodes.NowMs + (2 * _deadMs) + _random.NextInt(_deadMs); Nodes.NowMs < end;)
        {
            int changes = _voterChecker.Changes;
            Step(1 + _random.NextInt(StepMs), stopsAtChange: true);
            bool isChanging = changes != _voterChecker.Changes || IsChangeUnderWay();
            for (int faults = isChanging ? _random.NextInt(3) : _random.NextInt(40) / 39; faults > 0; faults--) _faults.Turn();
        }
        _faults.Heal(StepUntil);
        Step(_random.NextInt(_deadMs));
    }

    /// <summary>A rack, or one voter if the quorum needs that rack, is away for less time than makes it dead.</summary>
    private void InterruptRack()
    {
        int[] voters = _cluster.Voters;
        int first = voters[_random.NextInt(voters.Length)], changes = _voterChecker.Changes;
        SteppedMember[] away = [.. Nodes.Members.Where(one => _cluster.RackOf(one.Id) == _cluster.RackOf(first))];
        if (2 * away.Count(one => voters.Contains(one.Id)) > voters.Length) away = [_cluster[first]];
        _world.Trace.Add($"{string.Join('+', away.Select(static one => one.Id))} are away for a moment");
        int returnMs = _damage.AreAllSound ? 0 : RepairMs;
        foreach (SteppedMember one in away) one.Kill();
        Step(_deadMs - returnMs);
        _faults.StartAll();
        StepUntil(() => _world.AreServing);
        Step(_deadMs);
        if (changes != _voterChecker.Changes) throw new ViolationException("flapping-voters", Describe());
    }

    /// <summary>A voter dies for good, while a node that could replace it is drained if there are enough others.</summary>
    private void LoseVoter()
    {
        StepUntil(() => Nodes.Leader is not null); // A demoted controller may be resigning just now.
        int[] voters = _cluster.Voters;
        if (Nodes.Size > 4 && Nodes.Members.FirstOrDefault(one => !voters.Contains(one.Id)) is { } spare)
        {
            ErrorCode error = Nodes.Leader!.Connect().AlterBrokers((DemotedBrokers.DrainedSetting, $"{spare.Id}"));
            if (error == ErrorCode.None) _voterChecker.Drained = spare.Id;
        }
        SteppedMember dead = _cluster[voters[_random.NextInt(voters.Length)]];
        _world.Trace.Add($"{dead.Id} dies for good");
        dead.Kill();
        StepUntil(() => AreVotersSound);
        WaitForCalm();
    }

    /// <summary>Waits until the voters have been sound and the same for longer than a controller needs to act.</summary>
    private void WaitForCalm()
    {
        (int changes, long since) = (_voterChecker.Changes, Nodes.NowMs);
        StepUntil(() =>
        {
            if (changes != _voterChecker.Changes || !AreVotersSound) (changes, since) = (_voterChecker.Changes, Nodes.NowMs);
            return Nodes.NowMs - since > _deadMs;
        });
    }

    private bool IsChangeUnderWay() => Nodes.Leader?.Metadata!.Node is { } node && node.Membership != node.CommittedMembership;

    /// <summary>A controller may give up when it meets damage. Returns true if none has.</summary>
    private bool RestartFailed()
    {
        if (Nodes.Members.All(static one => one.Failure is null)) return true;
        _faults.RestartEnded();
        return false;
    }

    /// <summary>A demoted broker gets no vote, so the time counts from the end of the demotion.</summary>
    private void StepUntil(Func<bool> isDone)
    {
        long end = Nodes.NowMs + HealingLimitMs;
        long latestEnd = end + ClusterWorld.LongestDemotionMs;
        while (!isDone())
        {
            if (_world.IsAnyHeldDown) end = Math.Min(Nodes.NowMs + HealingLimitMs, latestEnd);
            if (Nodes.NowMs > end) throw new ViolationException("stuck", Describe());
            Step(StepMs);
        }
    }

    private void Step(int milliseconds, bool stopsAtChange = false)
    {
        // A change is committed within milliseconds, so only a step that ends at one lets a fault hit it.
        if (stopsAtChange && !IsChangeUnderWay()) Nodes.RunUntil(IsChangeUnderWay, milliseconds);
        else Nodes.Scheduler.RunFor(milliseconds, int.MaxValue);
        _world.CheckNodes();
        _world.TraceLog();
        _quorumChecker.Check();
        _voterChecker.Check();
        _damage.Observe();
        _writer.Turn();
    }

    private string Describe() => $"the voters are {string.Join('+', _cluster.Voters)}: " + string.Join(", ", Nodes.Members.Select(one =>
        $"{one.Id} in {_cluster.RackOf(one.Id)} is {one.Metadata?.Node.Role} in epoch {one.Metadata?.Node.Epoch}, "
        + $"serving {one.IsServing}, {one.Metadata?.Node.Recovery.Memory}"));
}
