using Sluice.CliTests.Waiting;
using Sluice.Operations.Records;
using Sluice.Operations.Reporting;
using Sluice.Operations.Scheduling;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Commands;

/// <summary><c>sluice schedule</c>, and what the other commands say about schedule topics.</summary>
public sealed class ScheduleCommandTests
{
    private const string Later = "-H sluice-deliver-at:2999-01-01T00:00:00Z";
    private const string SetTarget = "topic alter later -c sluice.schedule.target=orders";

    [Fact]
    public async Task A_record_is_listed_and_cancelled_in_whichever_partition_it_lies()
    {
        await using TestCluster cluster = await StartAsync();
        await cluster.ExpectAsync("schedule list", 0, "There are no schedule topics.");
        await cluster.ExpectAsync(SetTarget, 0);
        await cluster.ExpectAsync($"produce later tea -p 0 -k ann -H sluice-schedule-id=a {Later}", 0);
        await cluster.ExpectAsync($"produce later milk -p 1 -k ann -H sluice-schedule-id=a {Later}", 0);
        await cluster.ExpectAsync($"produce later rice -p 1 -k bob {Later}", 0);

        await cluster.ExpectAsync("schedule list", 0, "later\torders\t3\t0");
        await cluster.ExpectAsync("schedule list later -n 1", 0, "0\t0\t2999-01-01T00:00:00.000Z\twaiting\tann\ta\ttea", "1 of 3");
        await cluster.ExpectAsync("schedule cancel later -k ann --id a", ExitCode.Usage, "Add --yes");
        await cluster.ExpectAsync("schedule cancel later -k ann --id a --dry-run", 0, "Would cancel");
        await cluster.ExpectAsync("schedule cancel later -k ann --id a --yes", 0, "offset 0 of partition 0.", "offset 0 of partition 1.");
        await cluster.ExpectAsync("schedule cancel later -k ann --id a --yes", ExitCode.NotFound, "No such record is pending");
        await cluster.ExpectAsync("schedule cancel later -k 7 --id a --yes", ExitCode.NotFound, "stored as text", "list later --id a");
        await cluster.ExpectAsync("schedule list later -k ann", 0, "No pending record matches.");
        await cluster.ExpectAsync("schedule list later -k bob -o jsonl", 0, "\"value\":\"rice\"");
        await cluster.ExpectAsync("schedule cancel later -p 1 --offset 1 --yes", 0, "Cancelled");
        await cluster.ExpectAsync("schedule list later", 0, "No records are pending.");

        await cluster.ExpectAsync("schedule cancel later -k ann --yes", ExitCode.Usage, "either with --key and --id");
        await cluster.ExpectAsync("schedule list latr", ExitCode.NotFound, "Did you mean");
        await cluster.ExpectAsync("schedule list later -p 2", ExitCode.NotFound, "has no partition 2");
    }

    [Fact]
    public async Task A_list_says_why_its_records_are_not_delivered()
    {
        await using TestCluster cluster = await StartAsync();
        await cluster.ExpectAsync(SetTarget, 0);
        await cluster.ExpectAsync($"produce later tea -p 0 {Later}", 0);
        Assert.Equal("", (await cluster.Start("schedule list later").WaitAsync()).Error);

        await cluster.Client.Admin.DeleteTopicAsync("orders");
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(15));

        await cluster.ExpectAsync("schedule list later", 0, "\ttea", "Nothing is delivered from", "\"orders\" does not exist.");
    }

    [Fact]
    public async Task A_key_that_is_stored_as_a_number_is_listed_with_and_without_its_id()
    {
        await using TestCluster cluster = await StartAsync();
        await cluster.ExpectAsync(SetTarget, 0);
        await cluster.ExpectAsync($"produce later tea -k 42 --key-as int64 -H sluice-schedule-id=a {Later}", 0);

        await cluster.ExpectAsync("schedule list later -k 42", 0, "*\ta\ttea");
        await cluster.ExpectAsync("schedule list later -k 42 --id a", 0, "*\ta\ttea");
    }

    [Fact]
    public async Task A_cancellation_behind_an_open_transaction_is_not_reported_as_done()
    {
        await using TestCluster cluster = await StartAsync();
        await cluster.ExpectAsync(SetTarget, 0);
        await cluster.ExpectAsync($"produce later tea -p 0 {Later}", 0);
        await using KafkaClient client = cluster.CreateClient();
        var config = new ProducerConfig { TransactionalId = "open", TransactionTimeoutMs = 600_000 };
        await using var producer = client.CreateProducer<string, string>(config);
        ITransaction<string, string> transaction = await producer.BeginTransactionAsync();
        await transaction.ProduceAsync(new("later", "key", "value") { Partition = 0 });

        await cluster.ExpectAsync("schedule cancel later -p 0 --offset 1 --yes", ExitCode.NotFound, "an open transaction holds back");
        await cluster.ExpectAsync("schedule cancel later -p 0 --offset 0 --yes", ExitCode.PartlyDone, "an open transaction holds it back");
    }

    [Theory]
    [InlineData(3600, null, null, false, "Cancelled")]
    [InlineData(-5, null, null, true, "Cancelled")]
    [InlineData(-5, "too large", null, false, "Cancelled")]
    [InlineData(-5, null, null, false, "Uncertain")]
    [InlineData(5, null, null, false, "Uncertain")]
    [InlineData(-5, null, true, false, "TooLate")]
    [InlineData(3600, null, false, false, "HeldBack")]
    public void A_record_that_is_gone_counts_as_cancelled_only_if_it_cannot_have_been_delivered(
        int dueInSeconds, string? problem, bool? isDeliveringAfterwards, bool isBlocked, string outcome)
    {
        DateTimeOffset now = DateTimeOffset.UnixEpoch.AddYears(60);
        var before = new ScheduledRecord(0, 7, now.AddSeconds(dueInSeconds)) { Problem = problem };
        ScheduledRecord? after = isDeliveringAfterwards is { } isDelivering ? before with { IsDelivering = isDelivering } : null;

        Assert.Equal(outcome, ScheduleCanceller.Judge(before, after, isBlocked, now).ToString());
    }

    [Fact]
    public void A_value_that_the_listing_has_cut_within_a_character_is_still_shown_as_text()
    {
        var record = new ScheduledRecord(0, 0, null) { Value = "차와"u8[..^1].ToArray(), ValueBytes = 6 };

        Assert.Equal("차", ScheduledText.ShowValue(record).Preview(10));
    }

    [Fact]
    public void A_bookkeeping_record_is_not_taken_for_a_value_with_a_schema()
    {
        var decoder = new RecordDecoder(
            "later", default, static () => throw new InvalidOperationException("Not needed."), FieldFormat.Auto, FieldFormat.Auto);
        var note = new ConsumeResult<byte[]?, byte[]?>
        {
            Topic = "later",
            Value = [0, 0, 0, 0, 7, 1],
            Headers = new([new Header("sluice-schedule-note", Array.Empty<byte>())]),
        };

        Assert.Equal("00 00 00 00 07 01", decoder.Decode(StoredRecord.Of(note)).Value.Preview(20));
    }

    [Fact]
    public async Task Commands_say_what_a_change_does_to_scheduled_records()
    {
        await using TestCluster cluster = await StartAsync();
        await cluster.ExpectAsync("produce later tea -p 0 -H sluice-deliver-at=soon", 0);

        await cluster.ExpectAsync("topic alter orders -c sluice.schedule.delay.ms=30m", 0, "delays nothing without");
        await cluster.ExpectAsync(SetTarget, 0, "The existing records of \"later\" are scheduled too.");
        await cluster.ExpectAsync("schedule list later --held", 0, "\theld\t", "sluice-deliver-at is unreadable");
        await cluster.ExpectAsync("topic describe later -o json", 0, "\"scheduleTarget\": \"orders\"");
        await cluster.ExpectAsync("topic delete orders --dry-run", 0, "is the target of the schedule topic \"later\"");
        await cluster.ExpectAsync("config unset --topic later sluice.schedule.target", 0, "pauses its delivery");
    }

    [Fact]
    public async Task A_target_grows_only_after_the_user_has_heard_of_its_schedule_topic()
    {
        const string Risk = "gets scheduled records from \"later\"";
        await using TestCluster cluster = await StartAsync();
        using var folder = new TemporaryDirectory();
        string file = Path.Combine(folder.Path, "cluster.yaml");
        await File.WriteAllTextAsync(file, "topics: {orders: {partitions: 4}}", TestContext.Current.CancellationToken);
        await cluster.ExpectAsync(SetTarget, 0);

        await cluster.ExpectAsync("topic alter orders -p 4", ExitCode.Usage, Risk);
        await cluster.ExpectAsync("topic alter ord* -p 4", ExitCode.Usage, Risk);
        await cluster.ExpectAsync($"apply {file}", ExitCode.Usage, Risk);

        await cluster.ExpectAsync("topic alter orders -p 4 --yes", 0, Risk, "now has 4 partitions");
    }

    [Fact]
    public async Task Apply_creates_the_target_first_and_never_prunes_the_retention_of_a_schedule_topic()
    {
        await using TestCluster cluster = await StartAsync();
        using var folder = new TemporaryDirectory();
        string path = Path.Combine(folder.Path, "cluster.yaml");
        string apply = $"apply '{path.Replace('\\', '/')}' --prune settings";

        Write(partitions: 2);
        await cluster.ExpectAsync(apply, ExitCode.Usage, "Nothing was changed.", "needs as many partitions as its target");
        Write(partitions: 3);
        await cluster.ExpectAsync(apply, 0, "Made 2 changes.");
        await cluster.ExpectAsync($"{apply} --check", 0, "No changes.");
        await cluster.ExpectAsync("config unset --topic a sluice.schedule.target", 0);
        await cluster.ExpectAsync(apply, 0, "Made 1 change.");

        void Write(int partitions) => File.WriteAllText(
            path, $"topics:\n  a: {{partitions: {partitions}, settings: {{sluice.schedule.target: b}}}}\n  b: {{partitions: 3}}\n");
    }

    [Fact]
    public async Task Apply_prunes_neither_the_delay_nor_the_retention_of_a_paused_schedule_topic()
    {
        await using TestCluster cluster = await StartAsync();
        await cluster.ExpectAsync($"{SetTarget} -c sluice.schedule.delay.ms=5000", 0);
        await cluster.ExpectAsync("config unset --topic later sluice.schedule.target", 0);
        using var folder = new TemporaryDirectory();
        string path = Path.Combine(folder.Path, "cluster.yaml");
        await File.WriteAllTextAsync(path, "topics:\n  later: {partitions: 2}\n", TestContext.Current.CancellationToken);

        await cluster.ExpectAsync($"apply '{path.Replace('\\', '/')}' --prune settings --check", 0, "No changes.");
    }

    private static Task<TestCluster> StartAsync() =>
        TestCluster.StartAsync(static options => options.Topic("orders", 2).Topic("later", 2), TestContext.Current.CancellationToken);
}
