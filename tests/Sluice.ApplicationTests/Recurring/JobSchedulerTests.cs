using System.Text.Json;
using Microsoft.Extensions.Hosting;
using Sluice.ApplicationTests.Hosts;
using Sluice.Hosting.Recurring;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Recurring;

/// <summary>Hosts take turns poll by poll. Each scheduler stands for a host.</summary>
public sealed class JobSchedulerTests : JobHost
{
    private DateTimeOffset Now => Cluster.Time.GetUtcNow();

    private long DueMs => Due.ToUnixTimeMilliseconds();

    [Fact]
    public async Task The_first_poll_commits_the_next_occurrence_with_a_mark_whatever_the_application_sets_for_its_producers()
    {
        await PrepareAsync();
        Set("Kafka:Producer:Acks=None", "Kafka:Producer:EnableIdempotence=false", "Kafka:Producer:LingerMs=60000");
        JobScheduler scheduler = CreateScheduler("v1");
        long beforeMs = Cluster.Time.GetUtcNow().ToUnixTimeMilliseconds();

        await scheduler.PollAsync(Token);

        JobMark mark = Assert.Single(await ReadMarksAsync());
        Assert.Equal((0, "later", DueMs, DueMs + 86_400_000), (mark.Host, mark.ScheduleTopic, Assert.Single(mark.Pending), mark.Next));
        Assert.InRange(mark.WrittenAt, beforeMs, beforeMs + 600_000);
        Assert.InRange(Due.AddDays(1).AddMinutes(-5) - scheduler.TimeToAct!.Value, Now.AddMinutes(-4), Now.AddMinutes(4));
        Assert.Equal(["Scheduled the new or changed job job in later. Cancelled old occurrences: 0."], Log.All);
        await UntilPendingAsync("v1");
        Assert.Single((await Kafka.Admin.DescribeTopicAsync(Marks, Token)).Partitions);
        Assert.Equal("compact", (await Kafka.Admin.DescribeConfigAsync(ConfigTarget.Topic(Marks), Token))["cleanup.policy"].Value);
        Assert.True(Client.Topics.IsReserved(Marks));
        Assert.Equal(["job/clock", "job/clock", "job"], (await Cluster.Topic(Marks).ReadAsync<string>(Token)).Select(one => one.Key));
        Assert.Equal(10, (await Kafka.Admin.DescribeTransactionsAsync([$"{Marks}.job"], Token))[0].EnsureSuccess().Timeout.TotalSeconds);
    }

    [Theory]
    [InlineData("new", 11)]
    [InlineData("old", 17)]
    public async Task The_owner_renews_its_mark_at_each_fifth_poll_and_an_older_host_takes_over_when_that_ends(string message, int polls)
    {
        await PrepareAsync();
        JobScheduler older = CreateScheduler(message), owner = CreateScheduler("new");
        Assert.Equal((1, 1), (await PollUntilCommitAsync(older), await PollUntilCommitAsync(owner)));
        int fences = Cluster.Faults.Count(ApiKey.InitProducerId);
        await PollAsync(older, times: 9);
        Assert.Equal(fences, Cluster.Faults.Count(ApiKey.InitProducerId)); // Only a host whose turn has come fences the others.

        Assert.Equal((5, 5), (await PollUntilCommitAsync(owner), await PollUntilCommitAsync(owner)));
        await UntilPendingAsync("new");
        Assert.Equal(polls, await PollUntilCommitAsync(older));

        await UntilPendingAsync(message);
        Assert.Equal(message == "new" ? 1 : 3, Log.All.Count);
    }

    [Fact]
    public async Task A_host_with_another_definition_waits_again_after_a_failure_that_may_have_silenced_the_owner_too()
    {
        await PrepareAsync();
        JobScheduler older = await ApproachTakeoverAsync(CreateScheduler("new"));
        Cluster.Faults.On(ApiKey.InitProducerId).FailWith(ErrorCode.TransactionalIdAuthorizationFailed);

        await Assert.ThrowsAnyAsync<KafkaException>(() => older.PollAsync(Token));

        Assert.Equal(6, await PollUntilCommitAsync(older));
    }

    [Fact]
    public async Task A_host_gives_up_its_takeover_if_the_owner_has_written_before_the_fence()
    {
        await PrepareAsync();
        JobScheduler owner = CreateScheduler("new"), older = await ApproachTakeoverAsync(owner);
        FaultGate fence = Cluster.Faults.On(ApiKey.InitProducerId).Hold();
        Task takeover = older.PollAsync(Token);
        await Task.WhenAny(fence.Entered, takeover);
        await PollUntilCommitAsync(owner);

        fence.Release();
        await takeover;

        Assert.Equal(3, (await ReadMarksAsync()).Length);
        Assert.Equal(16, await PollUntilCommitAsync(older));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_job_that_moves_cancels_its_occurrence_in_the_old_topic_unless_that_is_gone(bool isDeleted)
    {
        await PrepareAsync();
        await CreateScheduler("old").PollAsync(Token);
        await UntilPendingAsync("old");
        if (isDeleted) await DeleteAsync("later");

        await CreateScheduler("new", "later-2").PollAsync(Token);

        await UntilPendingAsync("new", "later-2");
        if (!isDeleted) await UntilPendingAsync("");
        Assert.Equal("Scheduled the new or changed job job in later-2. Cancelled old occurrences: 1.", Log.All.Last());
    }

    [Fact]
    public async Task An_occurrence_has_the_headers_that_the_serializers_of_the_target_add()
    {
        SerdeRegistry serdes = new SerdeRegistry().Add(new MarkingSerde<string>());

        JobMessage message = await JobMessage.CreateAsync("job", "v1", serdes, "reports", Token);

        Assert.Equal(["Key=reports", "Value=reports"], message.ToOccurrence("later", 1).Headers!.Take(2).Select(static one => $"{one}"));
    }

    [Fact]
    public async Task Nothing_is_scheduled_while_the_delivery_is_paused()
    {
        await PrepareAsync();
        Builder.AddSluice().AddScheduleTopic("later", "reports");
        await Kafka.Admin.AlterConfigAsync(ConfigTarget.Topic("later"), [ConfigChange.Set("sluice.schedule.target", "")], false, Token);

        await Assert.ThrowsAsync<KafkaException>(() => CreateScheduler("v1").PollAsync(Token));

        Assert.Empty(await ReadMarksAsync());
    }

    [Fact]
    public async Task Occurrences_that_no_host_has_scheduled_in_time_are_logged()
    {
        await PrepareAsync();
        MarkTopic marks = await CreateMarksAsync();
        await WriteAsync(marks.ToRecord(new JobMark(-1, "earlier", "later", WrittenAt: 0, [], Next: 1000)));

        await CreateScheduler("v1").PollAsync(Token);

        Assert.Matches("^SLU5114 The job job skips its occurrences from 1970-01-01T00:00:01.* until 2", Log.All.First());
    }

    [Fact]
    public async Task Hosts_get_new_ranks_in_the_order_in_which_they_notice_that_the_marks_were_deleted()
    {
        await PrepareAsync();
        JobScheduler first = CreateScheduler("first"), second = CreateScheduler("second");
        await first.PollAsync(Token);
        await second.PollAsync(Token);

        await DeleteAsync(Marks);

        Assert.Equal((1, 1), (await PollUntilCommitAsync(second), await PollUntilCommitAsync(first)));
        Assert.Equal([false, true], (await ReadMarksAsync()).Select(static mark => mark.Host > 0));
        await UntilPendingAsync("first");
    }

    [Fact]
    public async Task A_job_has_its_own_last_mark_until_a_tombstone_or_a_restore_takes_that_away()
    {
        await PrepareAsync();
        MarkTopic marks = await CreateMarksAsync();
        var mark = new JobMark(1, "d", "later", 0, [], null);
        await WriteAsync(marks.ToRecord(mark), marks.ToRecord(mark with { Host = 2 }));
        Assert.Equal((true, 2, false), (await marks.ReadAsync(Token), marks.Mark?.Host, await marks.ReadAsync(Token)));

        await WriteAsync(new MarkTopic(Client, "reports", "other").ToRecord(mark));
        Assert.Equal((false, 2), (await marks.ReadAsync(Token), marks.Mark?.Host));
        Assert.Equal((false, null), (await marks.ReadAsync(end: 0, Token), marks.Mark));
        Assert.Equal((true, 2), (await marks.ReadAsync(Token), marks.Mark?.Host));

        await WriteAsync(marks.ToRecord(mark) with { Value = "{}"u8.ToArray() });
        var damage = await Assert.ThrowsAsync<InvalidOperationException>(() => marks.ReadAsync(Token));
        Assert.StartsWith($"The last record with the key job in {Marks} is no mark.", damage.Message, StringComparison.Ordinal);
        Assert.IsType<JsonException>(damage.InnerException);
        await WriteAsync(marks.ToRecord(mark) with { Value = null });
        Assert.Equal((true, null), (await marks.ReadAsync(Token), marks.Mark));
    }

    [Fact]
    public async Task A_host_that_may_create_no_topics_needs_one_for_the_marks_that_has_the_time_of_the_brokers()
    {
        await PrepareAsync();
        Set("Kafka:AutoCreateTopics=false");
        await Assert.ThrowsAsync<KafkaException>(() => CreateScheduler("v1").PollAsync(Token));
        await Kafka.Admin.EnsureTopicAsync(Marks, 1, cancellationToken: Token);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => CreateScheduler("v1").PollAsync(Token));

        Assert.Equal($"The topic {Marks} needs message.timestamp.type=LogAppendTime. Set it.", refusal.Message);
    }

    /// <summary>Returns an older host with another definition, whose next poll takes the job over.</summary>
    private async Task<JobScheduler> ApproachTakeoverAsync(JobScheduler owner)
    {
        JobScheduler older = CreateScheduler("old");
        await older.PollAsync(Token);
        await owner.PollAsync(Token);
        await PollAsync(older, times: 16);
        return older;
    }

    private async Task PollAsync(JobScheduler scheduler, int times)
    {
        for (int i = 0; i < times; i++) await scheduler.PollAsync(Token);
    }

    /// <summary>Returns the number of polls.</summary>
    private async Task<int> PollUntilCommitAsync(JobScheduler scheduler)
    {
        int commits = Cluster.Faults.Count(ApiKey.EndTxn), polls = 0;
        for (; polls < 20 && Cluster.Faults.Count(ApiKey.EndTxn) == commits; polls++) await scheduler.PollAsync(Token);
        return polls;
    }

    private Task UntilPendingAsync(string message, string topic = "later") =>
        Until.TrueAsync(async () => await ListPendingAsync(topic) == message);

    private async Task<JobMark[]> ReadMarksAsync() =>
    [
        .. from record in await Cluster.Topic(Marks).ReadAsync<string>(Token)
           where record.Key == "job"
           select JsonSerializer.Deserialize(record.Value!, JobMark.Json.Default.JobMark)!,
    ];

    private async Task<MarkTopic> CreateMarksAsync()
    {
        var marks = new MarkTopic(Client, "reports", "job");
        await marks.CreateAsync(Token);
        return marks;
    }

    private async Task WriteAsync(params ProducerRecord<byte[], byte[]>[] records)
    {
        await using IProducer<byte[], byte[]> producer = Kafka.CreateProducer<byte[], byte[]>();
        await producer.ProduceAllAsync(records, Token);
    }

    private async Task DeleteAsync(string topic)
    {
        await Kafka.Admin.DeleteTopicAsync(topic, Token);
        await Until.TrueAsync(async () => !(await Kafka.Admin.DescribeTopicsAsync([topic], Token))[0].IsSuccess);
    }
}
