using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Server.Replicas.Partitions;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Faults;
using Sluice.Simulation.Workloads;
using Sluice.Stepped;

namespace Sluice.Simulation.Runs;

/// <summary>
/// One run: start the node, let clients and faults go on for a while, end all faults, and read everything. One thread steps the node, its
/// disk, its network, the clients and the faults; all of them are drawn from one seed.
/// </summary>
internal sealed class Simulation : IDisposable
{
    private const int MostHealingTurns = 200_000;
    private const int LargestValueInChunks = 256;
    private const long HealingLimitMs = 120_000; // of simulated time

    private readonly StepBudget _budget = new();
    private readonly World _world;
    private readonly Machine _machine;
    private readonly FaultInjector _faults;
    private readonly LogComparison _comparison;
    private readonly Prng _random;

    private Simulation(ulong seed, HardFaults hardFaults, bool isTraced, bool isWindows)
    {
        var tally = new Tally();
        SimulationOptions options = SimulationOptions.Draw(new Prng(seed, "options"), hardFaults);
        var plan = new DiskFaultPlan(new Prng(seed, "disk"), tally, hardFaults.HasFlag(HardFaults.NoDiskUnderLocks))
        {
            EvictsOneIn = options.EvictsOneIn,
        };
        var node = new SteppedNode(seed, new SteppedOptions
        {
            Properties = options.Properties,
            Loops = options.Loops,
            LogFiles = options.LogFiles,
            MemoryBytes = options.MemoryBytes,
            CutsStreams = options.CutsStreams,
            MaxChunkBytes = Math.Max(options.MaxChunkBytes, options.LargestValueBytes / LargestValueInChunks),
            Faults = plan,
            Budget = _budget,
            HasWindowsRules = isWindows,
            InterleaveOneIn = options.InterleaveOneIn,
            ForbidsDiskUnderLocks = false, // the plan checks it, because the node may catch the exception of a failed assertion
        });
        if (seed % 2 == 0) node.Disk.MinFoldersToFlushAll = 1; // as if the node had thousands of logs
        node.Disk.ResumeIntervalBytes = SimulationOptions.ResumeIntervalOf(seed);
        _world = new World(seed, options, node, new Trace(isTraced), tally);
        _comparison = new LogComparison(_world);
        var disturbances = new Disturbances(_world, plan);
        _machine = new Machine(_world, plan, disturbances, _comparison);
        _faults = new FaultInjector(_world, _machine, disturbances);
        _random = _world.Stream("turns");
    }

    /// <summary>Runs a seed. Never throws: whatever goes wrong is part of the result.</summary>
    public static SimulationResult Run(ulong seed, HardFaults hardFaults, bool isTraced, bool isWindows)
    {
        using var simulation = new Simulation(seed, hardFaults, isTraced, isWindows);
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
            foreach (string line in simulation._world.Node.Log.Lines) simulation._world.Trace.Add($"logged: {line}");
            simulation.TracePartitions();
        }
        if (simulation._budget.Violation is { } step) failure ??= new ViolationException("long-step", step);
        World world = simulation._world;
        world.Tally.Count(Counter.TimedSteps, simulation._budget.TimedSteps);
        simulation._machine.CountSteps();
        world.Tally.Count(Counter.SimulatedMs, world.Node.Time.Now.Nanoseconds / 1_000_000);
        world.Tally.Count(Counter.DiskUsesUnderLocks, world.Node.DiskOperationsUnderLocks);
        return new SimulationResult(world.Node.TraceHash, world.Tally, failure, world.Trace.Lines);
    }

    public void Dispose() => _world.Dispose();

    private static string Ids(IEnumerable<int>? brokers) => $"[{string.Join(',', brokers ?? [])}]";

    /// <summary>Adds what the node and its metadata say about each partition.</summary>
    private void TracePartitions()
    {
        if (_world.Node.Node?.View is not { } view) return;
        foreach (HostedTopic topic in view.Topics.Topics)
        {
            for (int i = 0; i < topic.PartitionCount; i++)
            {
                PartitionImage? state = view.Image.Topics.Find(topic.Id)?.Partition(i);
                _world.Trace.Add($"{topic.Name}-{i}: {topic[i]?.Role} in {topic[i]?.Directory?.Path}, by the metadata in "
                    + $"{state?.DirectoryOf(1)}, leader {state?.Leader}, epoch {state?.LeaderEpoch}, ISR {Ids(state?.Isr)}, "
                    + $"eligible {Ids(state?.EligibleLeaderReplicas)}, last leader {Ids(state?.LastKnownElr)}");
            }
        }
    }

    private void Play()
    {
        _world.Trace.Add($"seed {_world.Seed}: {_world.Options}");
        foreach ((string name, string value) in _world.Options.Properties) _world.Trace.Add($"  {name}={value}");
        foreach (TopicPlan topic in _world.Options.Topics)
        {
            _world.Trace.Add($"  {topic}: {string.Join(", ", topic.Configs)}");
        }
        Bootstrap();
        _world.IsOpen = true;
        for (int turn = 0; turn < _world.Options.Turns; turn++)
        {
            Turn();
            _faults.Turn();
        }
        Heal();
        var reader = new FinalReader(_world);
        reader.ReadAll();
        Quiescence.Check(_world);
        if (_random.NextInt(2) == 0) _machine.Stop();
        else _machine.Kill();
        _machine.StartUndisturbed();
        _world.Node.RunUntilIdle();
        reader.ReadAll();
    }

    private void Bootstrap()
    {
        _machine.StartUndisturbed();
        SteppedClient client = _world.Node.Connect("bootstrap");
        foreach (TopicModel topic in _world.Topics)
        {
            topic.Created(client.CreateTopic(topic.Name, topic.Plan.Partitions, [.. topic.Plan.Configs]), topic.Plan.Partitions);
        }
        client.Close();
        SimulationOptions options = _world.Options;
        for (int i = 0; i < options.IdempotentProducers; i++) _world.Clients.Add(new IdempotentProducer(_world, $"idempotent-{i}"));
        for (int i = 0; i < options.PlainProducers; i++) _world.Clients.Add(new PlainProducer(_world, $"plain-{i}"));
        for (int i = 0; i < options.Consumers; i++) _world.Clients.Add(new Consumer(_world, $"consumer-{i}"));
        if (options.HasTopicAdmin) _world.Clients.Add(new TopicAdmin(_world, "topic-admin"));
        if (options.HasConfigAdmin) _world.Clients.Add(new ConfigAdmin(_world, "config-admin"));
        if (options.HasRecordsDeleter) _world.Clients.Add(new RecordsDeleter(_world, "records-deleter"));
        if (options.HasOffsetsReader) _world.Clients.Add(new OffsetsReader(_world, "offsets-reader"));
        for (int i = 0; i < options.OffsetCommitters; i++) _world.Clients.Add(new OffsetCommitter(_world, $"committer-{i}"));
        var generations = new GenerationModel(_world);
        for (int i = 0; i < options.GroupMembers; i++) _world.Clients.Add(new GroupMember(_world, $"member-{i}", generations));
        if (options.HasDirectoryAdmin) _world.Clients.Add(new DirectoryAdmin(_world, "directory-admin"));
        if (options.HasMetadataReader) _world.Clients.Add(new MetadataReader(_world, "metadata-reader"));
    }

    private void Turn()
    {
        bool moved = false;
        for (int left = 1 + _random.NextInt(6); left > 0; left--) moved |= _machine.Step();
        for (int left = 1 + _random.NextInt(3); left > 0; left--)
        {
            moved |= _world.Clients[_random.NextInt(_world.Clients.Count)].Step();
        }
        if (!moved) _machine.Advance();
        if (_random.NextInt(8) == 0) _comparison.NoteFlushed();
    }

    /// <summary>All faults end, what is broken is repaired, and everything that was begun must end.</summary>
    private void Heal()
    {
        _world.Trace.Add($"--- heals");
        bool wasWhole = _machine.IsWhole;
        _world.IsOpen = false;
        _machine.StopFailing();
        if (!wasWhole)
        {
            _machine.Kill();
            _machine.StartUndisturbed();
        }
        Instant begun = _world.Node.Time.Now;
        for (int turn = 0; !_world.Clients.TrueForAll(static c => c.IsIdle); turn++)
        {
            if (turn > MostHealingTurns || _world.Node.Time.Now.MsSince(begun) > HealingLimitMs)
            {
                string busy = string.Join(", ", _world.Clients.Where(static c => !c.IsIdle).Select(static c => c.Name));
                throw new ViolationException("stuck",
                    $"{busy} without an answer {_world.Node.Time.Now.MsSince(begun)} ms after all was healed");
            }
            bool moved = _machine.Step();
            foreach (ClientProcess client in _world.Clients) moved |= client.Step();
            if (!moved) _machine.Advance();
        }
        _world.Node.RunUntilIdle();
        _comparison.Settle();
    }
}
