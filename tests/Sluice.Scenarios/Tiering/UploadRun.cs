using System.Diagnostics;
using System.Text;
using Xunit;

namespace Sluice.Scenarios.Tiering;

/// <summary>The life of two tiered topics under faults, from their creation to an empty store. Node N leads partition N − 1.</summary>
internal sealed class UploadRun(ProcessCluster cluster, StoreServer store, StoreFaults faults, Random random)
{
    public const string Topic = "events";

    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    /// <summary>A text that each record contains.</summary>
    public static readonly string Filler = new('x', RecordBytes - PlannedRecord.LeastBytes);

    private const string Payments = "payments";
    private const int RecordBytes = 1_008;

    private static readonly TopicPartition[] Partitions = [new(Topic, 0), new(Topic, 1), new(Topic, 2), new(Payments, 0)];

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly JudgedTopic _events = new(Topic, partitions: 3, RecordBytes) { RoundRecords = 50, PauseMs = 150 };

    private IAdminClient Admin => cluster.Admin;

    /// <summary>How many records of each partition were acknowledged.</summary>
    private int Acknowledged => (int)_events.ReadEnds().Min();

    public async Task RunAsync(int kills)
    {
        Dictionary<string, string> tiered = new() { ["remote.storage.enable"] = "true" };
        await Admin.CreateTopicsAsync([
            new NewTopic(Topic) { Replicas = [[1, 2, 3], [2, 3, 1], [3, 1, 2]], Configs = tiered },
            new NewTopic(Payments) { Replicas = [[1, 2, 3]], Configs = tiered },
        ]);
        await using KafkaClient kafka = cluster.Connect();
        List<int> committed = await WriteTransactionsAsync(kafka);
        await _events.WriteDuringAsync(kafka, () => DisturbAsync(kills));

        Assert.All((await OffsetsAsync(OffsetSpec.Latest))[.._events.Partitions], end => Assert.Equal(Acknowledged, end));
        await UntilAsync("the leaders have no records on their disks", async () =>
            Enumerable.SequenceEqual(await OffsetsAsync(OffsetSpec.EarliestLocal), await OffsetsAsync(OffsetSpec.Latest)));
        await ExpectAsync([0, 0, 0]);
        ExpectRecords(Payments, 0, committed);
        await ExpireAsync();
        await DeleteAsync();
    }

    /// <summary>Writes transactions that span segments, and aborts every other one. Returns the offsets of committed records.</summary>
    private async Task<List<int>> WriteTransactionsAsync(KafkaClient kafka)
    {
        const int Transactions = 10, Records = 400;
        await using var producer =
            kafka.CreateProducer<Null, byte[]>(new() { TransactionalId = Payments, CompressionType = CompressionType.None });
        List<int> committed = [];
        for (int number = 0; number < Transactions; number++)
        {
            await using ITransaction<Null, byte[]> transaction = await producer.BeginTransactionAsync();
            foreach (int offset in Enumerable.Range(number * (Records + 1), Records))
            {
                PlannedRecord record = _events.Judge.Plan(Payments, new(Payments, 0), RecordBytes);
                await transaction.EnqueueAsync(record.ToProducerRecord());
                _events.Judge.NoteOutcome(record, offset);
                if (number % 2 != 0) committed.Add(offset);
            }
            await producer.FlushAsync();
            await (number % 2 == 0 ? transaction.AbortAsync() : transaction.CommitAsync());
        }
        return committed;
    }

    /// <summary>Fails unless the committed records of a partition begin with exactly these, for kcat, which uses librdkafka.</summary>
    private void ExpectRecords(string topic, int partition, IReadOnlyList<int> offsets)
    {
        string output = SluiceProgram.Succeed(
            "timeout", $"{Patience.TotalSeconds}", "kcat", "-Ceq", "-b", cluster.Servers, "-t", topic, "-p", $"{partition}",
            "-o", "beginning", "-c", $"{offsets.Count}", "-X", "check.crcs=true", "-X", "auto.offset.reset=error", "-f", "%o %s\n");
        string[][] lines = [.. output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static line => line.Split(' ', 2))];
        Assert.Equal(offsets.Select(static offset => $"{offset}"), lines.Select(static line => line[0]));
        foreach ((int offset, string[] line) in offsets.Zip(lines))
            _events.Judge.NoteRead("kcat", ReadRecord.Parse(new(topic, partition), offset, Encoding.ASCII.GetBytes(line[1])));
        _events.Judge.ThrowIfFailed();
    }

    private async Task DisturbAsync(int kills)
    {
        await HealAsync();
        await UntilAsync("records have left the disks", async () =>
            (await OffsetsAsync(OffsetSpec.EarliestLocal)).All(static at => at > 0));
        for (int hits = 0, misses = 0; hits < kills;)
        {
            int partition = random.Next(_events.Partitions);
            string? proof = await faults.KillInUploadAsync(cluster.Nodes[partition], partition, atMark: (hits + misses) % 3 == 2);
            Say($"node {partition + 1} was killed: {proof ?? "too late, so that doesn't count"}");
            if (proof is not null) hits++;
            else Assert.True(++misses < 5 * kills, "The kills don't hit uploads.");

            // In half of the cases, the node stays down until another one has taken over its partition.
            if (random.Next(2) == 0) await WaitForRecordsAsync(1_500);
            await HealAsync();
        }
        foreach (Loss loss in (Loss[])[Loss.Responses, Loss.Everything])
        {
            await faults.TakeStoreAwayAsync(loss, () => WaitForRecordsAsync(2_500));
            int written = Acknowledged;
            await UntilAsync("the uploads have caught up", async () =>
                (await OffsetsAsync(OffsetSpec.LatestTiered))[.._events.Partitions].All(at => at >= written));
            Say("producers went on without the store, and the uploads have caught up");
        }
        NodeProcess emptied = cluster.Nodes[0];
        emptied.Kill();
        foreach (TopicPartition partition in Partitions) Directory.Delete($"{emptied.DataDirectory}/{partition}", recursive: true);
        await WaitForRecordsAsync(500);
        await HealAsync();
        ExpectRecords(Topic, 0, [.. Enumerable.Range(0, Acknowledged)]);
        Say("node 1 has lost its logs, leads again, and serves all records");
    }

    private async Task ExpireAsync()
    {
        int kept = Acknowledged / 2;
        await HealAsync();
        Task killing = faults.KillInDeletionAsync(cluster.Nodes[1], 1);
        await Admin.AlterConfigAsync(ConfigTarget.Topic(Topic), [ConfigChange.Set("retention.bytes", $"{kept * 1_000L}")]);
        await killing;
        Say("node 2 was killed while retention deleted segments");
        await HealAsync();

        // A segment has about 1,000 records, and a record a little more than 1,000 bytes.
        await UntilAsync("retention is done", async () =>
            (await OffsetsAsync(OffsetSpec.Earliest))[.._events.Partitions].All(at => at > kept - 1_100));
        long[] starts = await OffsetsAsync(OffsetSpec.Earliest);
        Assert.All(starts, start => Assert.True(start < kept * 1.05, $"Retention has deleted {start} records, and not {kept}."));
        await ExpectAsync(starts);
    }

    private async Task DeleteAsync()
    {
        await Admin.AlterConfigAsync(
            ConfigTarget.Topic(Payments),
            [ConfigChange.Set("remote.storage.enable", "false"), ConfigChange.Set("remote.log.delete.on.disable", "true")]);
        await faults.TakeStoreAwayAsync(Loss.Everything, async () =>
        {
            await Admin.DeleteTopicAsync(Topic);
            cluster.Kill();
        });
        await cluster.HealAsync();
        await ExpectStoreAsync([]);
        Say("one topic was deleted and one left tiered storage, all nodes were killed, and the store has become empty");
    }

    private async Task ExpectAsync(long[] starts)
    {
        int objects = await ExpectStoreAsync(
            [.. Partitions.Zip(await OffsetsAsync(OffsetSpec.Earliest), await OffsetsAsync(OffsetSpec.Latest))]);
        int read = 0;
        for (int partition = 0; partition < _events.Partitions; partition++)
        {
            int[] offsets = [.. Enumerable.Range(0, Acknowledged).Skip((int)starts[partition])];
            ExpectRecords(Topic, partition, offsets);
            read += offsets.Length;
        }
        Say($"kcat has read {read:N0} records from the store, once and in order; none of its {objects} objects is an orphan");
    }

    private async Task<int> ExpectStoreAsync((TopicPartition, long, long)[] logs)
    {
        for (var waited = Stopwatch.StartNew(); ; await Task.Delay(1_000))
        {
            Dictionary<string, long> objects = await store.ListAsync();
            List<string> problems = StoreChecker.FindProblems(objects, logs);
            if (problems.Count == 0) return objects.Count;
            Assert.True(waited.Elapsed < Patience, string.Join('\n', problems.Take(Program.MostProblems)));
        }
    }

    private async Task HealAsync()
    {
        await cluster.HealAsync();
        await UntilAsync("all replicas are in sync, and the preferred ones lead", async () =>
        {
            await Admin.ElectLeadersAsync(Partitions);
            TopicDescription[] topics = [await Admin.DescribeTopicAsync(Topic), await Admin.DescribeTopicAsync(Payments)];
            return topics.SelectMany(static topic => topic.Partitions).All(static one => one.InSync.Count == 3 && one.Leader == one.Id + 1)
                && (await OffsetsAsync(OffsetSpec.Latest)).Length > 0;
        });
    }

    private async Task<long[]> OffsetsAsync(OffsetSpec at) =>
        [.. (await Admin.ListOffsetsAsync(Partitions, at)).Select(static result => (long)result.EnsureSuccess().Offset)];

    private Task WaitForRecordsAsync(int more)
    {
        int wanted = Acknowledged + more;
        return UntilAsync("more records are acknowledged", () => Task.FromResult(Acknowledged >= wanted));
    }

    private static Task UntilAsync(string what, Func<Task<bool>> condition) => Until.ClusterSaysAsync(what, condition, Patience);

    private void Say(string text) => Console.WriteLine($"{_clock.Elapsed.TotalSeconds,4:0} s: {text}");
}
