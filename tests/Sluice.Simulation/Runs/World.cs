using Sluice.Base;
using Sluice.Protocol.Records;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Workloads;
using Sluice.Stepped;

namespace Sluice.Simulation.Runs;

/// <summary>What the parts of a run share: the node, what clients know of its contents, and a record of what happened.</summary>
internal sealed class World(ulong seed, SimulationOptions options, SteppedNode node, Trace trace, Tally tally) : IDisposable
{
    private int _writers;

    public ulong Seed { get; } = seed;

    public SimulationOptions Options { get; } = options;

    public SteppedNode Node { get; } = node;

    public Trace Trace { get; } = trace;

    public Tally Tally { get; } = tally;

    public IReadOnlyList<TopicModel> Topics { get; } = [.. options.Topics.Select(plan => new TopicModel(plan, tally))];

    /// <summary>All partitions of all topics.</summary>
    public IEnumerable<PartitionModel> Partitions => Topics.SelectMany(static topic => topic.Partitions);

    /// <summary>The simulated clients.</summary>
    public List<ClientProcess> Clients { get; } = [];

    public RecordWalk Records { get; } = new();

    public RecordBatchBuilder Builder { get; } = new(new RecordBatchSettings());

    /// <summary>Clients may begin something new, and faults may happen.</summary>
    public bool IsOpen { get; set; }

    /// <summary>Something was broken in this life of the node, so clients may get errors.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>The controller may have fenced the broker, because it paused for too long or is stopping.</summary>
    public bool MayLackLeader { get; set; }

    /// <summary>The wall clock was set so far ahead that the node may have forgotten its producers.</summary>
    public bool ProducersMayExpire { get; set; }

    /// <summary>Power cuts so far that may have lost records.</summary>
    public int Losses { get; set; }

    /// <summary>A writer has made the value of <see cref="SimulationOptions.LargeFill"/>.</summary>
    public bool HasLargeValue { get; set; }

    /// <summary>The producer ids that the node has given out.</summary>
    public HashSet<long> ProducerIds { get; } = [];

    /// <summary>A random stream of its own for one part of the simulation.</summary>
    public Prng Stream(string name) => new(Seed, name);

    /// <summary>A number that no other writer has, so that no two writers make the same values.</summary>
    public int NewWriter() => ++_writers;

    public void Dispose()
    {
        Records.Dispose();
        Builder.Dispose();
    }
}
