using System.Collections.Immutable;
using Sluice.Base;
using Sluice.Metadata.Features;
using Sluice.Metadata.Images;
using Sluice.Metadata.Records;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;

namespace Sluice.Metadata.Controller;

/// <summary>
/// Decides on BrokerHeartbeat: whether the broker is fenced or unfenced, gives up its leaderships before it stops, or may stop now.
/// </summary>
internal static class BrokerHeartbeats
{
    /// <summary>Decides on one heartbeat. A fenced broker stays so unless <paramref name="mayUnfence"/> is true.</summary>
    public static ControllerResult<BrokerHeartbeatResponse> Decide(
        ControllerView view, BrokerSessions sessions, BrokerHeartbeatRequest request, long nextOffset, Instant now, bool mayUnfence = true)
    {
        BrokerImage? broker = view.Image.Cluster.Broker(request.BrokerId);
        if (broker is null || broker.Epoch != request.BrokerEpoch)
            return new([], new BrokerHeartbeatResponse { ErrorCode = (short)ErrorCode.StaleBrokerEpoch });
        bool caughtUp = request.CurrentMetadataOffset >= broker.Epoch;
        List<MetadataRecord> records = [];
        BrokerState before = GetState(broker);

        // A lost directory and a new state can affect the same partitions, and both are computed from the same image. So the state changes
        // with the next heartbeat.
        bool hasLostDirectory = AddLostDirectories(view, broker, request, records);
        BrokerState next = hasLostDirectory ? before : GetNextState(view, sessions, broker, request, isReady: caughtUp && mayUnfence);
        switch (next)
        {
            case BrokerState.Fenced when before == BrokerState.Unfenced:
                BrokerFencing.Fence(view, broker, records);
                break;
            case BrokerState.Unfenced when before == BrokerState.Fenced:
                records.Add(CreateRecord(new() { BrokerId = broker.Id, BrokerEpoch = broker.Epoch, Fenced = -1 }));
                LeaderAndIsrChanges.AddBrokerUnfenced(view, broker.Id, records);
                break;
            case BrokerState.ControlledShutdown when before == BrokerState.Unfenced:
                records.Add(CreateRecord(new() { BrokerId = broker.Id, BrokerEpoch = broker.Epoch, InControlledShutdown = 1 }));
                LeaderAndIsrChanges.AddBrokerLeft(view, broker.Id, uncleanly: false, records);
                sessions.SetControlledShutdownOffset(broker.Id, nextOffset + records.Count - 1);
                break;
            case BrokerState.ShutdownNow when before != BrokerState.Fenced:
                BrokerFencing.Fence(view, broker, records);
                break;
        }
        AddCordonedDirectories(view, broker, request, records);

        // This was its last heartbeat. The next run of the broker may register at once.
        if (next == BrokerState.ShutdownNow) sessions.Forget(broker.Id);
        else sessions.OnHeartbeat(broker.Id, now, request.CurrentMetadataOffset);
        return new(records, new BrokerHeartbeatResponse
        {
            IsCaughtUp = caughtUp,
            IsFenced = next is BrokerState.Fenced or BrokerState.ShutdownNow,
            ShouldShutDown = next == BrokerState.ShutdownNow,
        }, IsAtomic: false);
    }

    private static BrokerState GetState(BrokerImage broker) => broker switch
    {
        { Fenced: true } => BrokerState.Fenced,
        { InControlledShutdown: true } => BrokerState.ControlledShutdown,
        _ => BrokerState.Unfenced,
    };

    private static BrokerState GetNextState(
        ControllerView view, BrokerSessions sessions, BrokerImage broker, BrokerHeartbeatRequest request, bool isReady)
    {
        switch (GetState(broker))
        {
            case BrokerState.Fenced:
                if (request.WantShutDown) return BrokerState.ShutdownNow;
                return !request.WantFence && isReady ? BrokerState.Unfenced : BrokerState.Fenced;
            case BrokerState.Unfenced:
                if (request.WantFence) return request.WantShutDown ? BrokerState.ShutdownNow : BrokerState.Fenced;
                if (!request.WantShutDown) return BrokerState.Unfenced;
                return LeaderAndIsrChanges.LeadsAny(view.Image, broker.Id) ? BrokerState.ControlledShutdown : BrokerState.ShutdownNow;
            default:
                if (LeaderAndIsrChanges.LeadsAny(view.Image, broker.Id)) return BrokerState.ControlledShutdown;
                long must = sessions.ControlledShutdownOffset(broker.Id);
                foreach (BrokerImage other in view.Image.Cluster.Brokers.Values)
                {
                    // A sick broker may not get the metadata for a long time.
                    bool mustKnow = other.IsActive && !view.Demoted.Sick.Contains(other.Id);
                    if (mustKnow && sessions.MetadataOffset(other.Id) < must) return BrokerState.ControlledShutdown;
                }
                return BrokerState.ShutdownNow;
        }
    }

    /// <summary>
    /// Gives other leaders to the partitions in directories that the broker reports as offline for the first time. Returns false if there
    /// are none. A broker that has lost its last directory stops, and there is no record for that.
    /// </summary>
    private static bool AddLostDirectories(
        ControllerView view, BrokerImage broker, BrokerHeartbeatRequest request, List<MetadataRecord> records)
    {
        if (!MetadataVersions.HasDirectories(view.MetadataVersion) || request.OfflineLogDirs.Count == 0) return false;
        ImmutableArray<Uuid> online = [.. broker.Directories.Except(request.OfflineLogDirs)];
        if (online.IsEmpty || online.Length == broker.Directories.Length) return false;
        LeaderAndIsrChanges.AddDirectoriesLost(view, broker with { Directories = online }, records);
        records.Add(CreateRecord(new() { BrokerId = broker.Id, BrokerEpoch = broker.Epoch, LogDirs = [.. online] }));
        return true;
    }

    private static void AddCordonedDirectories(
        ControllerView view, BrokerImage broker, BrokerHeartbeatRequest request, List<MetadataRecord> records)
    {
        if (request.CordonedLogDirs is null || !MetadataVersions.HasCordonedDirectories(view.MetadataVersion)) return;
        List<Uuid> cordoned = [.. request.CordonedLogDirs.Intersect(broker.Directories)];
        bool same = !broker.CordonedDirectories.IsDefault && broker.CordonedDirectories.Order().SequenceEqual(cordoned.Order());
        if (!same) records.Add(CreateRecord(new() { BrokerId = broker.Id, BrokerEpoch = broker.Epoch, CordonedLogDirs = cordoned }));
    }

    // As in Kafka, the record has the lowest version that has all fields in use.
    private static MetadataRecord CreateRecord(BrokerRegistrationChangeRecord record) => new(
        record,
        record.CordonedLogDirs is not null ? (short)3 : record.LogDirs is { Count: > 0 } ? (short)2
            : record.InControlledShutdown != 0 ? (short)1 : (short)0);

    private enum BrokerState
    {
        Fenced,
        Unfenced,
        ControlledShutdown,
        ShutdownNow,
    }
}
