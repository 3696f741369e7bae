using Sluice.Coordination.Shards;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Checkers;
using Sluice.Stepped;

namespace Sluice.Simulation.Transactions;

/// <summary>What transactional producers were told, and what consumers with <c>read_committed</c> have seen.</summary>
internal sealed class TransactionModel(TransactionPlan plan)
{
    private readonly Dictionary<string, Attempt> _writers = [];
    private readonly Dictionary<ProducerIdentity, string> _owners = [];

    public TransactionPlan Plan => plan;

    /// <summary>The newest metadata that any node has ever had.</summary>
    public MetadataImage Image { get; set; } = MetadataImage.Empty;

    /// <summary>The values that were read from each partition of the ledger.</summary>
    public List<string>[] Ledger { get; } = [.. Enumerable.Range(0, TransactionPlan.LedgerPartitions).Select(_ => new List<string>())];

    /// <summary>When the last successful InitProducerId of each id was sent. It has fenced all who got their epoch earlier.</summary>
    public Dictionary<string, long> FencedAtMs { get; } = [];

    /// <summary>Returns the texts of the values that producers with this transactional id have written.</summary>
    public static IEnumerable<string> TextsOf(string id, IEnumerable<string> values) =>
        values.Select(static value => value.Split('/')).Where(parts => parts[0] == id).Select(static parts => parts[2]);

    /// <summary>Returns the value of a new record.</summary>
    public string AddWrite(string id, Attempt attempt, TopicPartition partition, string text)
    {
        string value = $"{id}/{attempt.Name}.{attempt.Writes.Count}/{text}";
        attempt.Writes.Add((partition, value));
        _writers.Add(value, attempt);
        return value;
    }

    /// <summary>No two producers get the same epoch, and none gets the one that is needed to fence it.</summary>
    public void OnGranted(ProducerIdentity producer, string owner)
    {
        if (producer.Epoch is < 0 or short.MaxValue) throw new ViolationException("reserved-epoch", $"{owner} gets {producer}");
        if (!_owners.TryAdd(producer, owner) && _owners[producer] != owner)
            throw new ViolationException("shared-epoch", $"{owner} gets {producer} of {_owners[producer]}");
    }

    /// <summary>Returns the committed values. None may be visible before its producer has asked for the commit.</summary>
    public List<string> Read(FetchResponsePartition fetched, ref long position)
    {
        List<string> values = CommittedReads.Read(fetched, ref position);
        foreach (string value in values)
        {
            Attempt writer = _writers[value];
            if (writer.IsCommitted == false) throw new ViolationException("aborted-read", value);
            if (writer.Committer is null) throw new ViolationException("precommitted-read", value);
        }
        return values;
    }

    /// <summary>When all is read, each transaction is there once and in order, or not at all.</summary>
    public void Check()
    {
        ILookup<Attempt, string> read = Ledger.SelectMany(static values => values).ToLookup(value => _writers[value]);
        foreach (Attempt attempt in _writers.Values.Distinct().Where(one => one.IsCommitted == true || read.Contains(one)))
        {
            if (attempt.IsCommitted == false) throw new ViolationException("aborted-read", attempt.Name);
            if (attempt.HasLostOffset) throw new ViolationException("pending-offset-is-stable", attempt.Name);
            IEnumerable<string> written = attempt.Writes.Where(static one => one.Partition != TransactionPlan.Trail)
                .OrderBy(static one => one.Partition).Select(static one => one.Value);
            if (written.SequenceEqual(read[attempt])) continue;
            throw new ViolationException(
                read.Contains(attempt) ? "torn-transaction" : "lost-transaction",
                $"{attempt.Committer} wrote {string.Join(' ', written)}, but there is {string.Join(' ', read[attempt])}");
        }
    }
}
