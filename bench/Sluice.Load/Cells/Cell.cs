using Sluice.Load.Measuring;
using Sluice.Load.Servers;

namespace Sluice.Load.Cells;

/// <summary>One kind of work for a server, and how its cost is measured.</summary>
/// <param name="Name">The name on the command line.</param>
internal abstract record Cell(string Name)
{
    private const double CountPerUnit = 100_000;

    /// <summary>What the summary and the chart call the work. The cells that have a title are those of <c>headline</c>.</summary>
    public string? Title { get; init; }

    /// <summary>What the server has besides, which the work does not touch.</summary>
    public IdleSize Beside { get; init; }

    /// <summary>The name of a cell with the same work, but a tenth of the size or no TLS. The summary divides by its cost.</summary>
    public string? ComparedWith { get; init; }

    /// <summary>How many times longer than usual the warm-up is.</summary>
    public double WarmTimes { get; init; } = 1;

    /// <summary>True if the kernel's own threads write much to the disk. Their time can't be told from that of other programs.</summary>
    public bool KeepsDiskBusy { get; init; }

    /// <summary>True if a run consists of <see cref="PacedSlices"/>.</summary>
    public virtual bool IsPaced => false;

    /// <summary>What is counted, such as requests or connections.</summary>
    public string Counted { get; init; } = "req";

    /// <summary>The unit of the cost.</summary>
    public virtual string Unit => $"CPU-s/100k {Counted}";

    /// <summary>The name and the unit of an additional result, or empty.</summary>
    public string AlsoUnit { get; init; } = "";

    /// <summary>True if this kind of server can do the work. The floor can do only a few kinds.</summary>
    public virtual bool Includes(ServerKind kind) => kind != ServerKind.Floor;

    /// <summary>True if the work is to produce to the shared servers, so that it is also measured while Kafka flushes.</summary>
    public virtual bool IncludesFlushingKafka => false;

    /// <summary>True if the servers have <see cref="SlowFlushes"/>. The cell then needs a <see cref="Mode"/> of its own.</summary>
    public bool HasSlowFlushes { get; init; }

    /// <summary>The highest number of runs, for work that takes long and varies little.</summary>
    public int MostPairs { get; init; } = int.MaxValue;

    /// <summary>The number of nodes of each server. Their CPU times are added.</summary>
    public int Nodes { get; init; } = 1;

    /// <summary>The settings of the servers. They must be the same for all cells of a <see cref="Mode"/>.</summary>
    public virtual string[] Settings(ServerKind kind) => Nodes > 1 ? [$"offsets.topic.replication.factor={Nodes}"] : [];

    /// <summary>Cells with the same mode share servers.</summary>
    public virtual string Mode => Nodes > 1 ? "cluster" : "";

    public abstract IWorkload Open(Server server, RunPlace place);

    public virtual double Cost(double serverSeconds, Sample sample) => serverSeconds / (sample.Count / CountPerUnit);
}
