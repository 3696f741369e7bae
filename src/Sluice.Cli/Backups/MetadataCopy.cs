using Sluice.Cli.Tools.LogFiles;
using Sluice.Metadata.Controller;
using Sluice.Metadata.Images;
using Sluice.Metadata.Records;
using Sluice.Metadata.Snapshots;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Server.Quorum;
using Sluice.Storage.Disks;
using Sluice.Storage.Logs;
using Sluice.Storage.Segments;

namespace Sluice.Cli.Backups;

/// <summary>Follows the metadata log, because nothing else has the keys of users and the next producer id.</summary>
/// <param name="admin">The cluster.</param>
/// <param name="controllers">A client that may log in to the controllers.</param>
/// <param name="clusterId">The id of the cluster.</param>
/// <param name="directory">The metadata directory of a running node, or null to fetch from the active controller.</param>
internal sealed class MetadataCopy(IAdminClient admin, KafkaClient controllers, string clusterId, string? directory)
{
    private const string Advice = "If the controllers need another login, give it with --controller-config. Or run this command on the "
        + "machine of a node, with --metadata-dir.";

    private readonly MetadataLoader _loader = new();
    private long _end;
    private int _epoch;

    /// <summary>Returns an image with all that was committed before this call.</summary>
    public async Task<MetadataImage> ReadAsync()
    {
        MetadataQuorum quorum = await admin.DescribeMetadataQuorumAsync();
        try
        {
            if (directory is null) await FetchAsync(quorum);
            else ReadFiles(directory, quorum.HighWatermark);
        }
        catch (KafkaException e) when (_end == 0)
        {
            throw new CommandFailedException($"Cannot read the metadata from the active controller.\n{e.Error.Reason}\n{Advice}");
        }
        return _end >= quorum.HighWatermark && quorum.HighWatermark > 0
            ? _loader.Image
            : throw new ClusterChangedException($"The metadata in {directory ?? "the controller"} is behind that of the cluster.");
    }

    private async Task FetchAsync(MetadataQuorum quorum)
    {
        if (quorum.Voters.FirstOrDefault(voter => voter.Id == quorum.LeaderId)?.Endpoints is not [{ Port: > 0, Host: not "" } at, ..])
            throw new CommandFailedException("The cluster doesn't say where its active controller is. Use --metadata-dir.");
        var link = new NodeLink(controllers, at.Host, at.Port);
        for (long before = -1; _end < quorum.HighWatermark && _end > before;)
        {
            before = _end;
            var from = new FetchRequestPartition
            {
                CurrentLeaderEpoch = quorum.LeaderEpoch,
                FetchOffset = _end,
                LastFetchedEpoch = _epoch,
                PartitionMaxBytes = NodeLink.FetchBytes,
            };
            FetchResponse response = await link.FetchAsync([new() { TopicId = Uuid.MetadataTopic, Partitions = [from] }], clusterId);
            if (response.Responses is not [{ Partitions: [var log] }]) return;
            NodeLink.ThrowIfFailed(log.ErrorCode, "the metadata");
            if (log.SnapshotId is { EndOffset: > 0 } id) await FetchSnapshotAsync(link, quorum.LeaderEpoch, id.EndOffset, id.Epoch);
            else Apply(log.Records, quorum.HighWatermark);
        }
    }

    private async Task FetchSnapshotAsync(NodeLink link, int leaderEpoch, long end, int epoch)
    {
        using var snapshot = new MemoryStream();
        var request = new FetchSnapshotRequest
        {
            ReplicaId = -1,
            MaxBytes = NodeLink.FetchBytes,
            Topics =
            [
                new()
                {
                    Name = TopicNames.ClusterMetadata,
                    Partitions = [new() { CurrentLeaderEpoch = leaderEpoch, SnapshotId = new() { EndOffset = end, Epoch = epoch } }],
                },
            ],
        };
        for (long size = 1; snapshot.Length < size;)
        {
            request.Topics[0].Partitions[0].Position = snapshot.Length;
            var response = await link.SendAsync<FetchSnapshotResponse>(ApiKey.FetchSnapshot, 0, request);
            if (response.Topics is not [{ Partitions: [{ ErrorCode: 0, UnalignedRecords.Length: > 0 } piece] }]) return;
            await snapshot.WriteAsync(piece.UnalignedRecords);
            size = piece.Size;
        }
        Load(snapshot.ToArray(), end, epoch);
    }

    private void ReadFiles(string root, long committed)
    {
        if (LogDirectoryIdentity.Read(new PortableDisk(), root)?.ClusterId != clusterId)
            throw CommandFailedException.Usage($"{root} is not the metadata directory of a node of the cluster {clusterId}.");
        string[] files = [.. Directory.GetFiles(Path.Combine(root, $"{TopicNames.ClusterMetadata}-0")).Order(StringComparer.Ordinal)];
        foreach (string file in Enumerable.Reverse(files))
        {
            if (SnapshotName.TryParse(Path.GetFileName(file), out var id) && id.Offset > _end)
                Load(File.ReadAllBytes(file), id.Offset, id.Epoch);
        }
        foreach (string file in files.Where(static file => file.EndsWith(SegmentFiles.Log, StringComparison.Ordinal)))
        {
            if (_end >= committed) return;
            using var segment = new SegmentFile(file);
            using var handle = File.OpenHandle(file, share: FileShare.ReadWrite | FileShare.Delete);
            try
            {
                foreach (StoredBatch batch in segment.ReadBatches().Where(batch => batch.Header.BaseOffset == _end))
                {
                    byte[] bytes = new byte[batch.Size];
                    Apply(bytes.AsSpan(0, RandomAccess.Read(handle, bytes, batch.Position)), committed);
                }
            }
            catch (CommandFailedException)
            {
                // The node is writing the end of the file. The caller notices if something committed is missing.
            }
        }
    }

    private void Load(byte[] snapshot, long end, int epoch)
    {
        _loader.LoadSnapshot(SnapshotFormat.Read(snapshot).Records, new Provenance(end - 1, epoch, 0));
        (_end, _epoch) = (end, epoch);
    }

    private void Apply(ReadOnlySpan<byte> bytes, long committed)
    {
        for (; _end < committed && RecordBatchView.TryRead(bytes, out RecordBatchView batch); bytes = bytes[batch.Bytes.Length..])
        {
            RecordBatchHeader header = batch.Header;
            if (header.BaseOffset != _end || !batch.ChecksumIsValid) return;
            List<MetadataRecord> records = [];
            var reader = new RecordReader(in header, batch.Payload);
            while (!header.IsControl && reader.Read()) records.Add(MetadataRecordCodec.Read(reader.Value));
            _loader.Apply(records, new Provenance(header.LastOffset, header.PartitionLeaderEpoch, header.MaxTimestamp));
            (_end, _epoch) = (header.NextOffset, header.PartitionLeaderEpoch);
        }
    }
}
