using System.Globalization;
using Sluice.Base;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Quorums;

/// <summary>
/// One run of several controllers: they elect leaders and replicate changes while machines, processes, links and disks fail, and files are
/// damaged. At the end all faults are over, and the quorum must work again.
/// </summary>
internal sealed class QuorumSimulation : IDisposable
{
    private const long HealingLimitMs = 60_000; // of simulated time
    private const int LongestTurnMs = 300;
    private const int ShortTurnMs = 30; // between two votes

    private readonly SteppedCluster _quorum;
    private readonly ClusterFaults _faults;
    private readonly MetadataFaults _damage;
    private readonly int _damageOneIn; // turns, or 0 in a run without damage
    private readonly QuorumChecker _checker;
    private readonly QuorumWriter[] _writers;
    private readonly VoterChanger? _changer; // null if the settings name the voters
    private readonly bool _comeBack;
    private readonly int _turnMs;
    private readonly Prng _random;
    private readonly ClusterWorld _world;

    private QuorumSimulation(ulong seed, bool isTraced, bool isWindows, bool hidesDamage)
    {
        _random = new Prng(seed, "turns");
        _comeBack = _random.NextInt(4) == 0;
        _turnMs = _random.NextInt(3) == 0 ? ShortTurnMs : LongestTurnMs;
        _quorum = new SteppedCluster(
            _random.NextInt(5) == 0 ? 5 : 3, seed, isDynamic: _random.NextInt(3) > 0,
            [.. DrawSettings(_random), ("controller.quorum.auto.join.enable", _comeBack ? "true" : "false")],
            new ClusterOptions { InterleaveOneIn = _random.NextInt(3) == 0 ? 20 : 0, HasWindowsRules = isWindows });
        _world = new ClusterWorld(_quorum, _random, new Trace(isTraced), new Tally { Phase = LifePhase.Running });
        _checker = new QuorumChecker(_quorum, _world.Tally);
        _faults = new ClusterFaults(_world, new Prng(seed, "faults"), LossRule.Unflushed, hasWildClocks: true);
        _damage = new MetadataFaults(_world, new Prng(seed, "damage")) { HidesDamage = hidesDamage };
        _damageOneIn = _random.NextInt(3) == 0 ? 0 : 5 + _random.NextInt(40);
        if (_quorum.IsDynamic) _changer = new VoterChanger(_world, new Prng(seed, "voters"), turns: 8);
        _writers = [.. Enumerable.Range(0, 2).Select(i => new QuorumWriter(_quorum, _checker, $"user-{i}", _random, _world.Trace))];
    }

    /// <summary>Runs a seed. Never throws: whatever goes wrong is part of the result.</summary>
    public static SimulationResult Run(ulong seed, bool isTraced, bool isWindows, bool hidesDamage)
    {
        using var simulation = new QuorumSimulation(seed, isTraced, isWindows, hidesDamage);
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

    private static List<(string, string)> DrawSettings(Prng random)
    {
        List<(string, string)> settings = [("metadata.max.idle.interval.ms", Text(random.NextInt(3) == 0 ? 0 : 100 + random.NextInt(900)))];
        if (random.NextInt(2) == 0)
        {
            // Small snapshots and logs, so that controllers that were away need a snapshot.
            settings.Add(("metadata.log.max.record.bytes.between.snapshots", Text(500 + random.NextInt(5000))));
            settings.Add(("metadata.max.retention.bytes", Text(1000 + random.NextInt(5000))));
            settings.Add(("internal.metadata.log.segment.bytes", Text(1000 + random.NextInt(5000))));
        }
        return settings;

        static string Text(int value) => value.ToString(CultureInfo.InvariantCulture);
    }

    private void Play()
    {
        _faults.StartAll();
        int turns = 200 + _random.NextInt(600);
        for (int turn = 0; turn < turns; turn++)
        {
            Step(1 + _random.NextInt(_turnMs));
            _faults.Turn();
            _damage.Observe();
            _changer?.Turn(mayBegin: _damage.AreAllSound);
            if (_damageOneIn > 0 && _random.NextInt(_damageOneIn) == 0 && _changer?.IsChanging != true)
                _damage.Damage(_quorum.Members[_random.NextInt(_quorum.Size)], mayLoseDisk: true);
        }
        _faults.Heal(StepUntil);
        foreach (QuorumWriter writer in _writers) writer.BeginLast();
        StepUntil(() => RestartFailed() && _writers.All(static writer => writer.IsDone) && AreEqual());
        _checker.CheckAll();
        if (_damageOneIn == 0 && _quorum.Log.Errors.FirstOrDefault(IsAboutDamage) is { } line)
            throw new ViolationException("needless-repair", line);

        static bool IsAboutDamage(string line) => line.Contains("is damaged", StringComparison.Ordinal);
    }

    /// <summary>A controller may give up when it meets damage. Returns true if none has.</summary>
    private bool RestartFailed()
    {
        if (_quorum.Members.All(static one => one.Failure is null)) return true;
        _faults.Heal(static _ => { });
        return false;
    }

    private void StepUntil(Func<bool> isDone)
    {
        long end = _quorum.NowMs + HealingLimitMs;
        while (!isDone())
        {
            if (_quorum.NowMs > end) throw new ViolationException("stuck", Describe());
            Step(50);
        }
    }

    private void Step(int milliseconds)
    {
        _quorum.Scheduler.RunFor(milliseconds, int.MaxValue);
        _world.CheckNodes();
        _checker.Check();
        _damage.Observe();
        foreach (QuorumWriter writer in _writers) writer.Turn();
    }

    /// <summary>True if all controllers have replicated the same.</summary>
    private bool AreEqual() => _quorum.Members.All(one => !one.Metadata!.Node.Recovery.IsUnderWay
        && _writers.All(writer => QuotaChange.Read(one.Metadata!.Image, writer.User) >= writer.Last))
        && _changer?.AreEqual(_comeBack) != false;

    private string Describe() => "the quorum does not work again: " + string.Join(", ", _quorum.Members.Select(static one =>
        $"{one.Id} is {one.Metadata?.Node.Role} in epoch {one.Metadata?.Node.Epoch}, leader {one.Metadata?.Node.LeaderId}, "
        + $"voters {string.Join('+', (one.Metadata?.Node.Membership.Voters.All.ToArray() ?? []).Select(static voter => voter.Key.Id))}, "
        + $"log end {one.Metadata?.Node.Log.End}, high watermark {one.Metadata?.Node.HighWatermark}, "
        + $"{one.Metadata?.Node.Recovery.Promises}"));
}
