using System.Collections.Concurrent;
using Sluice.Metadata.Images;
using Sluice.Protocol.Messages;
using Sluice.Server.Quorum;

namespace Sluice.Stepped.Pretended;

/// <summary>
/// Finds the leader of the quorum and decodes its log, once for all pretended brokers. It reads no snapshots, so it must start with the
/// cluster. Owned by the log lane. Any thread may read its properties, except <see cref="Committed"/>.
/// </summary>
internal sealed class SharedMetadata(PretendedBrokers fleet) : MetadataFetcher(fleet, PretendedBrokers.FirstId - 1, static () => true)
{
    private readonly MetadataLoader _loader = new();
    private readonly List<MetadataBatch> _uncommitted = [];
    private volatile MetadataImage _image = MetadataImage.Empty;
    private volatile int _leaderId = fleet.Setup.Controllers[0].Id;
    private volatile int _epoch;
    private int _guesses;

    public MetadataImage Image => _image;

    /// <summary>The leader, or the controller that is asked for it.</summary>
    public int LeaderId => _leaderId;

    public int Epoch => _epoch;

    public (long EndOffset, int Epoch) Committed { get; private set; }

    /// <summary>Each fencing and demotion of a broker that is real, or pretends to be well.</summary>
    public ConcurrentQueue<string> WrongVerdicts { get; } = new();

    protected override void OnFetched(ReadOnlySpan<byte> batches)
    {
        MetadataBatchReader.ReadAll(batches, _uncommitted);
        foreach (MetadataBatch batch in _uncommitted.TakeWhile(batch => batch.EndOffset <= HighWatermark))
        {
            _loader.Apply(batch.Records, new Provenance(batch.EndOffset - 1, batch.Epoch, batch.TimestampMs));
            Committed = (batch.EndOffset, batch.Epoch);
            NoteWrongVerdicts(_image, _loader.Image);
            _image = _loader.Image;
        }

        _uncommitted.RemoveAll(batch => batch.EndOffset <= HighWatermark);
    }

    protected override void OnRefused(FetchResponsePartition? response)
    {
        if (response is { SnapshotId.Epoch: >= 0 }) AvoidSnapshot(response);
        _uncommitted.Clear();
        bool namesLeader = response is { CurrentLeader.LeaderId: >= 0 } && response.CurrentLeader.LeaderEpoch >= _epoch;
        if (namesLeader) (_leaderId, _epoch) = (response!.CurrentLeader.LeaderId, response.CurrentLeader.LeaderEpoch);
        else _leaderId = Fleet.Setup.Controllers[++_guesses % Fleet.Setup.Controllers.Count].Id;
    }

    /// <summary>
    /// A leader also offers its snapshot if that is from a later epoch than the fetch names, although the log has the records. Committed
    /// records can't diverge, so the next fetch may name that epoch.
    /// </summary>
    private void AvoidSnapshot(FetchResponsePartition response)
    {
        if (Committed.EndOffset <= response.LogStartOffset || Committed.Epoch >= response.SnapshotId.Epoch)
            throw new InvalidOperationException($"The log no longer has offset {EndOffset}.");
        Committed = (Committed.EndOffset, response.SnapshotId.Epoch);
    }

    private void NoteWrongVerdicts(MetadataImage before, MetadataImage after)
    {
        if (ReferenceEquals(before.Cluster, after.Cluster) && ReferenceEquals(before.Configs, after.Configs)) return;
        int[] demoted = [.. DemotedBrokers.Of(after.Configs).Sick.Except(DemotedBrokers.Of(before.Configs).Sick)];
        foreach (BrokerImage broker in before.Cluster.Brokers.Values)
        {
            bool isWell = Fleet.Find(broker.Id) is not { } pretended || pretended.RunsAs(broker.Epoch);
            if (!broker.IsActive || !isWell) continue;
            if (!after.Cluster.IsAlive(broker.Id)) WrongVerdicts.Enqueue($"broker {broker.Id} was fenced");
            if (demoted.Contains(broker.Id)) WrongVerdicts.Enqueue($"broker {broker.Id} was demoted");
        }
    }
}
