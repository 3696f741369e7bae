using Sluice.Metadata.Records;
using Sluice.Replication.Raft;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;

namespace Sluice.Server.Quorum;

/// <summary>
/// Reads and writes the file <c>quorum-state</c>, whose format is in <see cref="QuorumStateFile"/>. Owned by the metadata lane.
/// </summary>
internal sealed class QuorumStateStore(IDisk disk, string directory)
{
    private readonly string _path = $"{directory}/{QuorumStateFile.FileName}";

    /// <summary>
    /// Reads the last state that was written. Throws <see cref="MetadataFaultException"/> if the file is damaged, because a wrong epoch or
    /// vote could lead to two leaders at the same time.
    /// </summary>
    public QuorumState Read()
    {
        byte[]? bytes = AtomicFile.Read(disk, _path);
        if (bytes is null) return QuorumState.Initial;

        // The last run may have ended before it flushed the new name. This run repeats a vote without writing it again.
        disk.SyncDirectory(directory);
        return QuorumStateFile.TryDecode(bytes, out QuorumState state, out string? error)
            ? state
            : throw new MetadataFaultException(
                $"{_path}, which holds the epoch and the vote of this controller, is damaged: {error}. If this node is the only controller "
                + "of the cluster, delete the file and start again: the epoch then comes from the metadata log. Otherwise restore it from "
                + "a backup.");
    }

    /// <summary>Writes the state and returns when it is on disk.</summary>
    public void Write(QuorumState state, QuorumMembership membership) =>
        AtomicFile.Write(disk, _path, QuorumStateFile.Encode(state, membership.KRaftVersion, membership.Voters));
}
