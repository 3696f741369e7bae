using System.Text;
using System.Text.Json.Nodes;
using Sluice.ConsoleTests.Messages;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;
using static Sluice.ConsoleTests.Changing.PageCalls;

namespace Sluice.ConsoleTests.Changing;

/// <summary>What <c>sluice produce</c> refuses, the console sends only after its warning.</summary>
public sealed class SendingGuardTests : IAsyncLifetime
{
    private static readonly int UsualPlace = Partitioner.Murmur2Random.FindPartition(Encoding.UTF8.GetBytes("tea"), 2)!.Value;

    private TestConsole _console = null!;

    public async ValueTask InitializeAsync()
    {
        var clock = new StillClock { RunsPauses = true };
        _console = await TestConsole.StartAsync(cluster => cluster.Topic("t").Topic("t.DLT"), options => options.Time = clock);
        Dictionary<string, string> compacted = new() { ["cleanup.policy"] = "compact" };
        await _console.Kafka.Admin.CreateTopicAsync("prices", 2, 1, configs: compacted);
        await _console.WriteAsync([new ProducerRecord<string, string>("prices", "tea", "3") { Partition = 1 - UsualPlace }]);
    }

    public ValueTask DisposeAsync() => _console.DisposeAsync();

    [Fact]
    public async Task A_key_gets_into_a_second_partition_only_after_a_warning()
    {
        var draft = new { key = new { text = "tea" }, value = new { text = "4" } };

        (_, JsonNode refusal) = await _console.TryAsync(Decide("POST", "topics/prices/messages", draft));

        string warning = Assert.Single(refusal.ListWarnings());
        Assert.Equal($"Its key is in partition {1 - UsualPlace} of the topic, and would now be in partition {UsualPlace} too.", warning);
        Assert.Single(await _console.Cluster.Topic("prices").ReadAsync<string>());
        var placed = new { draft.key, draft.value, partition = UsualPlace };
        Assert.Empty((await _console.SendAsync("POST", "topics/prices/messages?preview=true", placed)).ListWarnings());
        Assert.Equal(200, (await _console.TryAsync(Decide("POST", "topics/prices/messages", draft, warning))).Status);
    }

    [Fact]
    public async Task A_tombstone_has_a_warning_only_where_it_removes_nothing()
    {
        var draft = new { key = new { text = "tea" }, tombstone = true, partition = 0 };

        JsonNode ofLog = await _console.SendAsync("POST", "topics/t/messages?preview=true", draft);

        Assert.Contains("not compacted", Assert.Single(ofLog.ListWarnings()));
        Assert.Empty((await _console.SendAsync("POST", "topics/prices/messages?preview=true", draft)).ListWarnings());
    }

    [Fact]
    public async Task A_tombstone_goes_to_each_partition_that_has_its_key_unless_the_user_has_chosen_one()
    {
        Assert.Equal([1 - UsualPlace], await SendTombstoneAsync(partition: null));
        await _console.WriteAsync([new ProducerRecord<string, string>("prices", "tea", "4") { Partition = UsualPlace }]);
        await _console.WriteAsync([new ProducerRecord<string, string>("prices", "tea", "5") { Partition = 1 - UsualPlace }]);

        Assert.Equal([0, 1], await SendTombstoneAsync(partition: null));
        Assert.Equal([1], await SendTombstoneAsync(partition: 1));
    }

    [Fact]
    public async Task A_tombstone_also_reaches_a_key_whose_transaction_was_still_open()
    {
        var config = new ProducerConfig { TransactionalId = "open", TransactionTimeoutMs = 600_000 };
        await using var producer = _console.Kafka.CreateProducer<string, string>(config);
        ITransaction<string, string> transaction = await producer.BeginTransactionAsync();
        await transaction.ProduceAsync(new("prices", "tea", "4") { Partition = UsualPlace });

        // Without the wait, the search would end after one request for each partition.
        FaultGate thirdFetch = _console.Cluster.Faults.On(ApiKey.Fetch).Skip(2).Hold();
        Task<JsonNode> sending = _console.SendAsync("POST", "topics/prices/messages", new { key = new { text = "tea" }, tombstone = true });
        await Task.WhenAny(thirdFetch.Entered, sending);
        await transaction.CommitAsync();
        thirdFetch.Release();

        Assert.Equal(2, (int?)(await sending)["count"]);
    }

    [Fact]
    public async Task Tombstones_for_keys_that_no_partition_has_are_sent_after_one_warning()
    {
        var draft = new { key = new { text = "{{uuid}}" }, tombstone = true, count = 3 };

        string warning = Assert.Single((await _console.TryAsync(Decide("POST", "topics/prices/messages", draft))).Body.ListWarnings());

        Assert.StartsWith("No partition has a value for the key", warning);
        Assert.Equal(3, (int?)(await _console.TryAsync(Decide("POST", "topics/prices/messages", draft, warning))).Body["count"]);
    }

    [Fact]
    public async Task A_replay_puts_no_key_into_a_second_partition()
    {
        Headers origin = new Headers().Add("sluice-original-topic", "prices");
        await _console.WriteAsync([new ProducerRecord<string, string>("t.DLT", "tea", "4") { Headers = origin }]);

        (_, JsonNode problem) = await _console.TryAsync("POST", "topics/t.DLT/dead-letters/replays", new { places = (string[])["0/0"] });

        Assert.Contains($"would now be in partition {UsualPlace} too", (string?)problem["detail"]);
        Assert.Single(await _console.Cluster.Topic("prices").ReadAsync<string>());
    }

    /// <summary>Sends a tombstone for "tea", which must have no warning. Returns the partitions that have got it.</summary>
    private async Task<List<int>> SendTombstoneAsync(int? partition)
    {
        long[] before = await ReadEndsAsync();
        var draft = new { key = new { text = "tea" }, tombstone = true, partition };
        Assert.Equal(200, (await _console.TryAsync(Decide("POST", "topics/prices/messages", draft))).Status);
        long[] after = await ReadEndsAsync();
        return [.. Enumerable.Range(0, 2).Where(id => after[id] > before[id])];
    }

    private async Task<long[]> ReadEndsAsync() =>
    [
        .. from end in await _console.Kafka.Admin.ListOffsetsAsync([new("prices", 0), new("prices", 1)], OffsetSpec.Latest)
           select end.EnsureSuccess().Offset.Value,
    ];
}
