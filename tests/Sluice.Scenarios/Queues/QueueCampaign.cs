namespace Sluice.Scenarios.Queues;

/// <summary>Starts the nodes for a <see cref="QueueRun"/>: <c>./campaign queue</c>.</summary>
internal static class QueueCampaign
{
    public static async Task RunAsync(Campaign campaign)
    {
        (int faults, int count) = (campaign.Number("--faults", 30), campaign.Number("--nodes", 3, least: 1));
        (int seed, int port) = (campaign.Seed(), campaign.Port());
        campaign.Begin();
        var cluster = campaign.Own(new ProcessCluster(campaign.Program, count, port));

        // With one partition each, the leaders of the internal topics are the coordinators.
        await cluster.StartAsync(
            "offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1", "auto.leader.rebalance.enable=false",
            $"share.coordinator.state.topic.replication.factor={count}", $"share.coordinator.state.topic.min.isr={(count + 1) / 2}",
            "share.coordinator.state.topic.prune.interval.ms=5000", $"group.share.delivery.count.limit={Worker.DeliveryLimit}",
            "group.share.min.record.lock.duration.ms=1000", $"group.share.record.lock.duration.ms={Worker.LockMs}",
            "group.share.min.session.timeout.ms=1000", "group.share.session.timeout.ms=5000",
            "group.share.min.heartbeat.interval.ms=100", "group.share.heartbeat.interval.ms=500");
        bool hasLetters = campaign.Program != ApacheKafka.Launcher; // Kafka drops them in these faults.
        campaign.Report(await campaign.Own(new QueueRun(cluster, new Random(seed), hasLetters)).RunAsync(faults));
    }
}
