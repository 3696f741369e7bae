using Sluice.Metadata.Health;
using Sluice.Metadata.Scheduling;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Server.Runtime;
using Sluice.Storage.Logs;
using Sluice.Tests.Coordination;
using Sluice.Tests.Server.Stepped;
using Xunit;

namespace Sluice.Tests.Server.Scheduling;

/// <summary>A node with the schedule topic "later" and its target "due", for tests that produce whole batches.</summary>
internal sealed class SchedulingNode
{
    public SchedulingNode(long memoryBytes = 16L << 30)
    {
        Node = SteppedNode.Running(options: new SteppedOptions
        {
            MemoryBytes = memoryBytes, MetersDisk = true, Properties = SteppedTransactions.Settings(),
        });
        Client = Node.Connect();
        Client.CreateTopic("due");
        Client.CreateTopic("later", 1, (ScheduleSettings.Target, "due"));
    }

    public SteppedNode Node { get; }

    public SteppedClient Client { get; private set; }

    public MemoryShares Memory => Node.Node!.Parts.Seams.Memory;

    public PartitionLog Log => Node.Node!.Parts.View.Current.Topics.Find("later")![0]!.Log!;

    public string In(long delayMs, string? id = null) => ScheduleRecords.At(Node.NowMs + delayMs, id);

    public ErrorCode TryProduce(IEnumerable<(string? Key, string Value, string Headers)> records) =>
        (ErrorCode)Client.Produce("later", 0, ScheduleRecords.Batch(records, new RecordBatchSettings(), Node.NowMs)).ErrorCode;

    public void Produce(params IEnumerable<(string? Key, string Value, string Headers)> records) =>
        Assert.Equal(ErrorCode.None, TryProduce(records));

    /// <summary>Adds two batches that are due in an hour, and too large to be read in one go.</summary>
    public void ProduceLongLog()
    {
        for (int i = 0; i < 2; i++) Produce(("long", new string('x', 300_000), In(3_600_000)));
    }

    /// <summary>Lets only the lanes with a prefix wait, or none.</summary>
    public void Hold(string? prefix) =>
        Node.Scheduler.Held = prefix is null ? null : lane => lane.StartsWith(prefix, StringComparison.Ordinal);

    public void SetTarget(string? target) => Assert.Equal(ErrorCode.None, Client.AlterTopic("later", (ScheduleSettings.Target, target)));

    public List<string> Delivered() => Client.ReadAll("due").ConvertAll(static record => record.Value);

    public NodeFinding? Finding(string kind) => Node.Node!.Parts.Seams.Standing.Findings.SingleOrDefault(one => one.Kind == kind);

    public void Restart()
    {
        Node.Kill();
        Node.Start();
        Node.RunFor(1_000);
        Client = Node.Connect();
    }

    public DescribeProducersResponsePartition List(DescribeProducersRequestScheduled query) =>
        Client.Call<DescribeProducersResponse>(ApiKey.DescribeProducers, 0, Ask(query)).Topics[0].Partitions[0];

    /// <summary>Lets a listing get as far as it can, and returns the function that waits for its result.</summary>
    public Func<DescribeProducersResponsePartition> BeginList(DescribeProducersRequestScheduled query)
    {
        SteppedClient client = Node.Connect();
        client.Send(ApiKey.DescribeProducers, 0, Ask(query));
        Node.RunUntilIdle();
        return () => client.Receive<DescribeProducersResponse>(ApiKey.DescribeProducers, 0).Topics[0].Partitions[0];
    }

    public static DescribeProducersRequest Ask(DescribeProducersRequestScheduled query)
    {
        query.IsWanted = true;
        return new() { Topics = [new() { Name = "later", PartitionIndexes = [0] }], Scheduled = query };
    }
}
