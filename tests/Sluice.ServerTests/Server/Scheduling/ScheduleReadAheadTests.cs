using Sluice.Base.Buffers;
using Sluice.Metadata.Scheduling;
using Sluice.Tests.Coordination;
using Sluice.Tests.Server.Stepped;
using Xunit;

namespace Sluice.Tests.Server.Scheduling;

/// <summary>The leader of the schedule topic "later" reads records from its log before they are due in the topic "due".</summary>
public sealed class ScheduleReadAheadTests
{
    private readonly SteppedNode _node = SteppedNode.Running();
    private readonly SteppedClient _client;

    public ScheduleReadAheadTests()
    {
        _client = _node.Connect();
        _client.CreateTopic("due");
        _client.CreateTopic("later", 1, (ScheduleSettings.Target, "due"));
    }

    private MemoryAccount Memory => _node.Node!.Parts.Seams.Memory.ScheduleReadAhead;

    [Fact]
    public void A_record_is_read_shortly_before_it_is_due_and_forgotten_after_its_delivery()
    {
        Produce([("a", _node.NowMs + 10_000)]);

        _node.RunFor(7_000);
        Assert.Equal(0, Memory.UsedBytes);
        _node.RunFor(2_900);
        Assert.True(Memory.UsedBytes > 0);
        Assert.Empty(Delivered());
        _node.RunFor(200);

        Assert.Equal(["a"], Delivered());
        Assert.Equal(0, Memory.UsedBytes);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(20_000)]
    public void Records_arrive_in_order_if_the_memory_holds_only_a_few_of_them_at_a_time(int freeBytes)
    {
        long takenBytes = Memory.LimitBytes(MemoryNeed.Optional) - freeBytes;
        Memory.Add(takenBytes);
        long startMs = _node.NowMs + 3_000;
        int[] ranks = [.. Enumerable.Range(0, 1_000).Select(static i => i * 7919 % 1_000)];
        foreach (int[] part in ranks.Chunk(100)) Produce(part.Select(rank => ($"{rank}", startMs + (rank / 7 * 50))));

        _node.RunFor(11_000);

        Assert.Equal(ranks.OrderBy(static rank => rank / 7).Select(static rank => $"{rank}"), Delivered());
        Assert.Equal(takenBytes, Memory.UsedBytes);
    }

    [Fact]
    public void A_batch_is_read_once_for_all_its_records_that_are_due_within_half_a_minute()
    {
        Produce([("a", _node.NowMs + 3_000), ("b", _node.NowMs + 10_000)]);
        _node.RunFor(2_900);

        _node.Disk.FlipBit("/data/later-0/00000000000000000000.log", 70, bit: 0);
        _node.RunFor(7_200);

        Assert.Equal(["a", "b"], Delivered());
    }

    private void Produce(IEnumerable<(string Value, long DueMs)> records)
    {
        var batch = ScheduleRecords.Batch(records.Select(static one => ((string?)"k", one.Value, ScheduleRecords.At(one.DueMs))), new());
        Assert.Equal(0, _client.Produce("later", 0, batch).ErrorCode);
    }

    private List<string> Delivered() => _client.ReadAll("due").ConvertAll(static record => record.Value);
}
