using Sluice.Base;
using Sluice.Simulation.Faults;
using Sluice.Simulation.Workloads;
using Sluice.Stepped;

namespace Sluice.Simulation.Runs;

/// <summary>
/// What a run is like, drawn from its seed. Each run has a random subset of clients, settings and faults at random rates, because some
/// defects show only while something else is missing ("swarm testing").
/// </summary>
internal sealed record SimulationOptions
{
    public required bool FlushBeforeAck { get; init; }

    public required IReadOnlyList<(string Name, string Value)> Properties { get; init; }

    public required int Loops { get; init; }

    public required bool CutsStreams { get; init; }

    public required int MaxChunkBytes { get; init; }

    public required int Turns { get; init; }

    public required IReadOnlyList<TopicPlan> Topics { get; init; }

    public required int IdempotentProducers { get; init; }

    public required int PlainProducers { get; init; }

    public required int Consumers { get; init; }

    public required bool HasTopicAdmin { get; init; }

    public required bool HasConfigAdmin { get; init; }

    public required bool HasRecordsDeleter { get; init; }

    public required bool HasOffsetsReader { get; init; }

    public required bool HasMetadataReader { get; init; }

    public required bool HasDirectoryAdmin { get; init; }

    public required int OffsetCommitters { get; init; }

    public required int GroupMembers { get; init; }

    /// <summary>The most records in one batch.</summary>
    public required int MostRecords { get; init; }

    /// <summary>The most bytes of one value, besides its id.</summary>
    public required int MostFill { get; init; }

    /// <summary>The size of one value that is far larger than the others; 0 if there is none. It is rare, because it takes long.</summary>
    public required int LargeFill { get; init; }

    public int LargestValueBytes => Math.Max(MostFill, LargeFill);

    /// <inheritdoc cref="DiskFaultPlan.EvictsOneIn"/>
    public required int EvictsOneIn { get; init; }

    public required FaultRates Faults { get; init; }

    /// <summary>One in so many starts loses power at some disk operation; 0 none.</summary>
    public required int CutInRecovery { get; init; }

    /// <summary>How often other lanes run in the middle of a step (<see cref="SteppedOptions.InterleaveOneIn"/>).</summary>
    public required int InterleaveOneIn { get; init; }

    /// <summary>The most log files that are open at the same time.</summary>
    public required int LogFiles { get; init; }

    /// <summary>The memory of the machine, of which the node's limits are shares.</summary>
    public required long MemoryBytes { get; init; }

    public required HardFaults HardFaults { get; init; }

    public static SimulationOptions Draw(Prng random, HardFaults hardFaults)
    {
        bool flushBeforeAck = Coin(random, 2);
        int largeFill = Coin(random, 16) ? Sizes.Draw(random, 64 << 10, Coin(random, 8) ? Sizes.MostBytes : 900_000) : 0;
        bool fitsSmallSegments = largeFill <= 900_000;
        return new SimulationOptions
        {
            FlushBeforeAck = flushBeforeAck,
            Properties = [.. DrawProperties(random, flushBeforeAck), ("message.max.bytes", $"{2 * Sizes.MostBytes}")],
            Loops = 1 + random.NextInt(3),
            CutsStreams = Coin(random, 2),
            MaxChunkBytes = 1 << (3 + random.NextInt(12)),
            Turns = 200 + random.NextInt(1000),
            Topics = [.. Enumerable.Range(0, 1 + random.NextInt(3)).Select(i => DrawTopic(random, i, fitsSmallSegments))],
            IdempotentProducers = random.NextInt(3) + 1,
            PlainProducers = random.NextInt(3),
            Consumers = 1 + random.NextInt(3),
            HasTopicAdmin = Coin(random, 2),
            HasConfigAdmin = Coin(random, 3) && fitsSmallSegments,
            HasRecordsDeleter = Coin(random, 3),
            HasOffsetsReader = Coin(random, 2),
            HasMetadataReader = Coin(random, 2),
            MostRecords = 1 + random.NextInt(6),
            MostFill = 1 << random.NextInt(Coin(random, 8) ? 17 : 10),
            LargeFill = largeFill,
            EvictsOneIn = DiskFaultPlan.DrawEviction(random),
            Faults = DrawFaults(random, hardFaults),
            CutInRecovery = Coin(random, 2) ? 1 + random.NextInt(4) : 0,
            InterleaveOneIn = Coin(random, 2) && hardFaults.HasFlag(HardFaults.Interleaving) ? 1 << random.NextInt(9) : 0,
            HardFaults = hardFaults,
            OffsetCommitters = random.NextInt(3),
            GroupMembers = Coin(random, 2) ? 1 + random.NextInt(4) : 0,
            HasDirectoryAdmin = Coin(random, 2),
            // A real node has at least 16. With one, a read that needs two segments could never end.
            LogFiles = Coin(random, 2) ? 2 + random.NextInt(8) : 512,
            MemoryBytes = Coin(random, 3) && fitsSmallSegments ? 64L << 20 : 16L << 30,
        };
    }

    private static bool Coin(Prng random, int sides) => random.NextInt(sides) == 0;

    private static FaultRates DrawFaults(Prng random, HardFaults hardFaults) => new()
    {
        Kill = Rate(random, 300),
        PowerCut = Rate(random, 300),
        Stop = Rate(random, 500),
        DiskError = Coin(random, 3) ? Rate(random, 400) : 0,
        FullDisk = Coin(random, 4) ? Rate(random, 600) : 0,
        Stall = Rate(random, 100),
        Drop = Rate(random, 60),
        ClockJump = Rate(random, 300),
        Pause = Rate(random, 300),
        SlowThreads = Rate(random, 150),
        InTransition = Coin(random, 2) ? 0 : 4 + random.NextInt(40),
        Directory = Coin(random, 2) && hardFaults.HasFlag(HardFaults.Directories) ? 1 + random.NextInt(4) : 0,
    };

    private static int Rate(Prng random, int usual) => Coin(random, 2) ? 0 : (usual / 4) + random.NextInt(usual * 2);

    private static IReadOnlyList<(string Name, string Value)> DrawProperties(Prng random, bool flushBeforeAck)
    {
        string[] directories = [.. Enumerable.Range(0, 1 + random.NextInt(3)).Select(i => $"/data/{(char)('a' + i)}")];
        List<(string, string)> properties =
        [
            .. NoFlushing.Unless(flushBeforeAck),
            ("log.dirs", string.Join(',', directories)),
            ("auto.create.topics.enable", "false"),
            ("offsets.topic.num.partitions", "2"),
            ("offsets.topic.replication.factor", "1"),
            ("offsets.retention.check.interval.ms", $"{long.MaxValue}"), // a forgotten group begins again with generation 1
            ("group.initial.rebalance.delay.ms", $"{random.NextInt(500)}"),
            ("initial.broker.registration.timeout.ms", "2000000000"), // pauses may add up to more than the minute that is usual
            ("num.io.threads", $"{1 + random.NextInt(3)}"),
            ("num.recovery.threads.per.data.dir", $"{1 + random.NextInt(2)}"),
            ("log.initial.task.delay.ms", $"{1 + random.NextInt(500)}"),
            ("log.retention.check.interval.ms", $"{20 + random.NextInt(2000)}"),
            ("log.flush.offset.checkpoint.interval.ms", $"{20 + random.NextInt(2000)}"),
            ("log.flush.start.offset.checkpoint.interval.ms", $"{20 + random.NextInt(2000)}"),
            ("replica.high.watermark.checkpoint.interval.ms", $"{20 + random.NextInt(2000)}"),
        ];
        properties.Add(("log.cleaner.backoff.ms", $"{20 + random.NextInt(1000)}"));
        properties.Add(("log.cleaner.threads", $"{1 + random.NextInt(2)}"));
        if (Coin(random, 2)) properties.Add(("metadata.log.dir", "/meta"));
        if (Coin(random, 3)) properties.Add(("replica.alter.log.dirs.io.max.bytes.per.second", $"{100 + random.NextInt(10_000)}"));
        if (Coin(random, 3)) properties.Add(("log.flush.scheduler.interval.ms", $"{10 + random.NextInt(500)}"));
        if (Coin(random, 3)) properties.Add(("max.incremental.fetch.session.cache.slots", $"{random.NextInt(4)}"));
        if (Coin(random, 4)) properties.Add(("sluice.log.index.cache.bytes", "1048576"));
        return properties;
    }

    /// <summary>In every other life, the controller needs several turns for a few partitions, as it does for a large cluster.</summary>
    public static int? PartitionsPerTurnOf(ulong seed) => seed % 2 == 0 ? null : 1 + (int)(seed / 2 % 3);

    /// <summary>In two lives of three, logs get resume points as if their records were many times larger.</summary>
    public static int? ResumeIntervalOf(ulong seed) => (seed % 3) switch
    {
        0 => 100,
        1 => null,
        _ => 2_000,
    };

    private static TopicPlan DrawTopic(Prng random, int number, bool fitsSmallSegments)
    {
        bool hasRetention = Coin(random, 4);
        bool appendTime = Coin(random, 4);
        List<(string, string)> configs =
        [
            ("retention.ms", hasRetention && Coin(random, 2) ? $"{100 + random.NextInt(20_000)}" : "-1"),
            ("retention.bytes", hasRetention ? $"{1000 + random.NextInt(50_000)}" : "-1"),
            ("index.interval.bytes", $"{1 + random.NextInt(Coin(random, 2) ? 64 : 4096)}"),
            ("message.timestamp.after.max.ms", $"{long.MaxValue}"),
            ("message.timestamp.type", appendTime ? "LogAppendTime" : "CreateTime"),
            ("file.delete.delay.ms", $"{random.NextInt(5000)}"),
        ];
        bool isCompact = Coin(random, 4);
        if (isCompact)
        {
            configs.Add(("cleanup.policy", "compact,delete"));
            configs.Add(("min.cleanable.dirty.ratio", "0.01"));
            configs.Add(("delete.retention.ms", $"{random.NextInt(2000)}"));
        }
        if (Coin(random, 2)) configs.Add(("segment.index.bytes", $"{12 * (2 + random.NextInt(10))}"));
        if (Coin(random, 3)) configs.Add(("segment.ms", $"{20 + random.NextInt(5000)}"));
        if (Coin(random, 3) && fitsSmallSegments) configs.Add(("segment.bytes", "1048576"));
        if (Coin(random, 4)) configs.Add(("flush.messages", $"{1 + random.NextInt(20)}"));
        if (Coin(random, 4)) configs.Add(("flush.ms", $"{1 + random.NextInt(2000)}"));
        if (Coin(random, 4)) configs.Add(("compression.type", Pick(random, "uncompressed", "gzip", "snappy", "lz4", "zstd")));
        return new TopicPlan($"t{number}", 1 + random.NextInt(3), configs)
        {
            IsVolatile = number > 0 && Coin(random, 2),
            HasRetention = hasRetention,
            IsCompact = isCompact,
            KeepsTimestamps = !appendTime,
        };
    }

    private static string Pick(Prng random, params ReadOnlySpan<string> from) => from[random.NextInt(from.Length)];
}
