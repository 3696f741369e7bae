using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Metadata.Records;
using Sluice.Protocol.Messages;

namespace Sluice.Metadata.Controller;

/// <summary>Fences brokers that send no heartbeats any more, have ended or want to stop. Their partitions get other leaders.</summary>
internal static class BrokerFencing
{
    /// <summary>Fences the broker whose session ended first, if there is one. Call it again until it returns no records.</summary>
    public static List<MetadataRecord> FenceStale(ControllerView view, BrokerSessions sessions, Instant now)
    {
        BrokerImage? oldest = null;
        foreach (BrokerImage broker in view.Image.Cluster.Brokers.Values)
        {
            if (broker.Fenced || sessions.IsLive(broker.Id, now)) continue;
            if (oldest is null || sessions.Deadline(broker.Id) < sessions.Deadline(oldest.Id)) oldest = broker;
        }
        List<MetadataRecord> records = [];
        if (oldest is not null) Fence(view, oldest, records);
        return records;
    }

    /// <summary>Fences a broker, unless it is fenced already.</summary>
    public static List<MetadataRecord> Fence(ControllerView view, int brokerId)
    {
        List<MetadataRecord> records = [];
        if (view.Image.Cluster.Broker(brokerId) is { Fenced: false } broker) Fence(view, broker, records);
        return records;
    }

    public static void Fence(ControllerView view, BrokerImage broker, List<MetadataRecord> records)
    {
        LeaderAndIsrChanges.AddBrokerLeft(view, broker.Id, uncleanly: false, records);
        records.Add(MetadataRecord.V0(new BrokerRegistrationChangeRecord { BrokerId = broker.Id, BrokerEpoch = broker.Epoch, Fenced = 1 }));
    }
}
