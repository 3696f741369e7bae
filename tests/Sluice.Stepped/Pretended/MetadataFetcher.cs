using Sluice.Base.Lanes;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Protocol.Wire;
using Sluice.Server.Network;

namespace Sluice.Stepped.Pretended;

/// <summary>
/// Fetches the metadata log as an observer. It reads only the headers of the batches, where they have arrived. Owned by the log lane.
/// </summary>
internal class MetadataFetcher(PretendedBrokers fleet, int replicaId, Func<bool> isWanted) : LaneTimer
{
    private const int MaxBytes = 1 << 20;
    private const int MaxWaitMs = 500;
    private const int PauseMs = 100;
    private const short FirstVersionWithReplicaState = 15;

    private readonly ControllerLine _line = new(fleet, fleet.LogLane);
    private long _endOffset;
    private int _lastEpoch;
    private bool _hasPosition;

    /// <summary>Any thread may read it.</summary>
    public long EndOffset => Volatile.Read(ref _endOffset);

    protected long HighWatermark { get; private set; } = -1;

    protected PretendedBrokers Fleet => fleet;

    public override void Fire(Lane lane)
    {
        if (!isWanted())
        {
            _hasPosition = false;
            Pause();
            return;
        }

        if (!_hasPosition) (_endOffset, _lastEpoch) = fleet.Metadata.Committed;
        _hasPosition = true;
        _line.Send(new Fetch(this) { LowestVersion = FirstVersionWithReplicaState });
    }

    /// <summary>Gets the new batches, if any, of each response without an error.</summary>
    protected virtual void OnFetched(ReadOnlySpan<byte> batches)
    {
    }

    /// <summary>Gets each other response, or null for none. The next fetch begins at the end of what is committed.</summary>
    protected virtual void OnRefused(FetchResponsePartition? response)
    {
    }

    private void Pause() => fleet.LogLane.Arm(this, fleet.LogLane.Now.PlusMs(PauseMs));

    private FetchRequest CreateRequest()
    {
        var partition = new FetchRequestPartition
        {
            CurrentLeaderEpoch = fleet.Metadata.Epoch,
            FetchOffset = _endOffset,
            LastFetchedEpoch = _lastEpoch,
            PartitionMaxBytes = MaxBytes,
            ReplicaDirectoryId = PretendedBroker.DirectoryOf(replicaId),
            HighWatermark = HighWatermark,
        };
        return new FetchRequest
        {
            ClusterId = fleet.Setup.ClusterId,
            ReplicaState = new() { ReplicaId = replicaId },
            MaxWaitMs = MaxWaitMs,
            MaxBytes = MaxBytes,
            Topics = [new() { TopicId = Uuid.MetadataTopic, Partitions = [partition] }],
        };
    }

    private void Take(ReadOnlySpan<byte> body, short version)
    {
        ReadOnlySpan<byte> records = FindRecords(body, out long highWatermark);
        if (records.IsEmpty)
        {
            var reader = new WireReader(body);
            var response = new FetchResponse();
            response.Read(ref reader, version);
            FetchResponsePartition? partition = response.Responses is [{ Partitions: [var only] }] ? only : null;
            if (partition is not { ErrorCode: 0, DivergingEpoch.Epoch: < 0, SnapshotId.Epoch: < 0 })
            {
                StartAgain(partition);
                return;
            }
        }

        for (int at = 0; RecordBatchView.TryRead(records[at..], out RecordBatchView batch); at += batch.Header.TotalSize)
            (_endOffset, _lastEpoch) = (batch.Header.NextOffset, batch.Header.PartitionLeaderEpoch);
        HighWatermark = highWatermark;
        OnFetched(records);
        fleet.LogLane.Arm(this, default);
    }

    private void StartAgain(FetchResponsePartition? response)
    {
        _hasPosition = false;
        OnRefused(response);
        Pause();
    }

    /// <summary><see cref="FetchResponse"/> would copy the records, for each of hundreds of brokers.</summary>
    private static ReadOnlySpan<byte> FindRecords(ReadOnlySpan<byte> body, out long highWatermark)
    {
        const int ThrottleErrorAndSession = 10, IndexAndError = 6, StableAndStartOffset = 16, OneElement = 2;
        highWatermark = -1;
        var reader = new WireReader(body[ThrottleErrorAndSession..]);
        if (reader.ReadUnsignedVarint() != OneElement || reader.ReadUuid() != Uuid.MetadataTopic) return [];
        if (reader.ReadUnsignedVarint() != OneElement) return [];
        reader.ReadSpan(IndexAndError);
        highWatermark = reader.ReadInt64();
        reader.ReadSpan(StableAndStartOffset);
        reader.ReadUnsignedVarint(); // The metadata log has no aborted transactions,
        reader.ReadInt32(); // and no preferred read replica.
        return reader.TryReadBytes(flexible: true, out ReadOnlySpan<byte> records) ? records : [];
    }

    private sealed class Fetch(MetadataFetcher owner) : PeerRequest(ApiKey.Fetch)
    {
        internal override void Write(WireWriter writer, short version) => owner.CreateRequest().Write(writer, version);

        internal override void OnResponse(in PeerResponse response) =>
            owner.Take(response.Frame.Span[response.BodyStart..], response.Version);

        internal override void OnFailed() => owner.StartAgain(response: null);
    }
}
