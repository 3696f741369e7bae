using Sluice.TestKit;

namespace Sluice.ScheduleLoad;

/// <summary>Kills the leader of a large backlog, and measures the time from the next leader's election to its first delivery.</summary>
internal static class FailoverCell
{
    private const int GoalMs = 5_000;
    private const int HourMs = 3_600_000;
    private const int PulseMs = 20;
    private const int Pulses = 6_000;

    public static async Task<bool> RunAsync(Backlog backlog)
    {
        using var cluster = new ProcessCluster(backlog.Program, 3);
        foreach (NodeProcess node in cluster.Nodes) node.HeapMiB = Backlog.HeapMiB;
        await cluster.StartAsync();

        // The controller and the target's leader survive, so that only the scheduler's time is measured.
        NodeProcess controller = await cluster.FindActiveControllerAsync();
        NodeProcess[] others = [.. cluster.Nodes.Where(node => node != controller)];
        await using var kafka = new KafkaClient(controller.Bootstrap);
        await Backlog.CreateTopicsAsync(kafka.Admin, [others[0].Id, others[1].Id, controller.Id], [controller.Id, others[1].Id]);
        var random = new Random(1);
        long beginMs = Backlog.NowMs;
        await Backlog.ScheduleAsync(kafka, Enumerable.Range(0, backlog.Count).Select(_ => beginMs + random.Next(HourMs, 24 * HourMs)));
        await backlog.WaitUntilPendingAsync(kafka.Admin);
        Console.WriteLine($"  {backlog.Count:N0} records are pending after {(Backlog.NowMs - beginMs) / 1000.0:0.0} s, "
            + $"and the leader uses {others[0].ReadUsage()?.MemoryMiB} MiB");

        // Some records are due all the time. They are at the end of the log, so the new leader must read everything.
        long firstPulseMs = Backlog.NowMs + 1_000;
        await Backlog.ScheduleAsync(kafka, Enumerable.Range(0, Pulses).Select(pulse => firstPulseMs + (pulse * PulseMs)));
        await using var delivered = Backlog.ReadAsync(kafka).GetAsyncEnumerator();
        await delivered.MoveNextAsync();
        others[0].Kill();
        long killedMs = Backlog.NowMs;
        Task<long> elected = WaitForElectionAsync(kafka.Admin, others[0].Id);
        while (delivered.Current.DueMs <= killedMs) await delivered.MoveNextAsync();

        long resumedMs = delivered.Current.ArrivedMs - await elected;
        Console.WriteLine($"  delivery resumes {resumedMs} ms after the election (goal: {GoalMs}), and "
            + $"{delivered.Current.ArrivedMs - killedMs} ms after the kill; the new leader uses {others[1].ReadUsage()?.MemoryMiB} MiB");
        return resumedMs <= GoalMs;
    }

    private static async Task<long> WaitForElectionAsync(IAdminClient admin, int former)
    {
        while (true)
        {
            // A request that goes to the dead broker would be repeated only after a while.
            using var limit = new CancellationTokenSource(200);
            long askedMs = Backlog.NowMs;
            try
            {
                TopicDescription topic = await admin.DescribeTopicAsync(Backlog.Topic, limit.Token);
                if (topic.Partitions[0].Leader is { } leader && leader != former) return askedMs;
                await Task.Delay(PulseMs, limit.Token);
            }
            catch (OperationCanceledException)
            {
                // The next request may go to another broker.
            }
        }
    }
}
