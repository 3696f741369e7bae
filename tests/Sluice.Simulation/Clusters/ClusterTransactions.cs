using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Simulation.Checkers;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Producers that write in transactions, and what must hold for them. Each transaction reads the offset of a group, writes it to all
/// partitions of a topic, and commits the next offset. So each partition must have each offset once, from the same attempt. One
/// transactional id has two producers, which fence each other.
/// </summary>
internal sealed class ClusterTransactions
{
    public const string Topic = "ledger";
    public const int Partitions = 2;

    private readonly ClusterWorld _world;
    private readonly TransactionalCopier[] _copiers;
    private readonly TransactionalCopier _rival;
    private readonly CommittedReader[] _readers;
    private bool _isEnding;

    public ClusterTransactions(ClusterWorld world)
    {
        _world = world;
        _copiers = [.. "abcde".Select(id => new TransactionalCopier(world, $"copier-{id}", $"{id}", this))];
        _rival = new(world, "rival-b", "b", this);
        _readers = [.. Enumerable.Range(0, Partitions).Select(i => new CommittedReader(world, i, this))];
    }

    /// <summary>The values of the transactions whose producers have asked for a commit.</summary>
    public HashSet<string> MayBeCommitted { get; } = [];

    /// <summary>The values of the transactions whose commit was acknowledged.</summary>
    public HashSet<string> Committed { get; } = [];

    /// <summary>The newest metadata that any node has ever had.</summary>
    public MetadataImage Image { get; private set; } = MetadataImage.Empty;

    public bool AreWritten => _copiers.All(static one => one.LastOffset is not null);

    /// <summary>True if all is read, which it can't be while a transaction hangs.</summary>
    public bool AreDone => _readers.All(static one => one.HasReadAll);

    public static (string, string)[] DrawSettings(Prng random, int minInSync) =>
    [
        ("transaction.state.log.num.partitions", "2"),
        ("transaction.state.log.min.isr", $"{minInSync}"),
        ("transaction.abort.timed.out.transaction.cleanup.interval.ms", $"{1 + random.NextInt(1000)}"),
        ("request.timeout.ms", $"{2000 + random.NextInt(10_000)}"),
    ];

    public void Turn()
    {
        if (_world.NewestImage is { } image && image.Provenance.Offset > Image.Provenance.Offset) Image = image;
        foreach (TransactionalCopier copier in _copiers) copier.Turn();
        foreach (CommittedReader reader in _readers) reader.Turn();
        if (!_isEnding && _world.Cluster.NowMs / 2000 % 3 == 0) _rival.Turn();
    }

    public void BeginLast()
    {
        _isEnding = true;
        foreach (TransactionalCopier copier in _copiers) copier.BeginLast();
    }

    public void Check()
    {
        List<string> values = _readers[0].Values;
        if (_readers.Any(reader => !reader.Values.Order().SequenceEqual(values.Order())))
            throw new ViolationException("torn-transaction", Describe());
        if (Committed.Except(values).FirstOrDefault() is { } lost) throw new ViolationException("lost-transaction", lost);
        foreach (TransactionalCopier copier in _copiers)
        {
            IEnumerable<string> offsets = values.Select(static value => value.Split('/')).Where(parts => parts[0] == copier.Id)
                .Select(static parts => parts[1]);
            if (!offsets.SequenceEqual(Enumerable.Range(0, (int)copier.LastOffset!).Select(static offset => $"{offset}")))
                throw new ViolationException("not-exactly-once", $"{copier.Id} is at {copier.LastOffset}: {Describe()}");
        }
    }

    private string Describe() => string.Join("\n", _readers.Select(static one => string.Join(' ', one.Values)));
}
