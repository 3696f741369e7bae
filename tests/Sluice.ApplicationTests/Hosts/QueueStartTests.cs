using Microsoft.Extensions.Hosting;
using Sluice.Hosting;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

public sealed class QueueStartTests : QueueHost
{
    [Theory]
    [InlineData(null, "after before")]
    [InlineData("latest", "after")]
    public async Task A_new_group_starts_at_the_beginning_unless_its_start_is_set(string? reset, string expected)
    {
        await PrepareAsync();
        if (reset is not null) await ConfigureGroupAsync("share.auto.offset.reset", reset);
        await SendAsync("before");
        MapQueue("orders");

        await App.StartAsync(Token);
        await SendAsync("after");

        await IdleAsync();
        Assert.Equal(expected, string.Join(' ', Done.Order()));
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task A_group_that_exists_reads_a_new_topic_from_its_beginning()
    {
        await PrepareAsync();
        await Other.Admin.AlterShareGroupOffsetsAsync("g", [new(await Cluster.NewTopicAsync(), 0, 0)], Token);
        await SendAsync("before");
        MapQueue("orders");

        await App.StartAsync(Token);

        await IdleAsync();
        Assert.Equal(["before"], Done);
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(1, 1)]
    [InlineData(2, 0)]
    public async Task Jobs_that_were_deleted_while_the_group_had_no_members_are_reported(long finished, long expectedMissed)
    {
        await PrepareAsync();
        await SendAsync("a", "b", "left");
        await Other.Admin.AlterShareGroupOffsetsAsync("g", [new("orders", 0, finished)], Token);
        await Other.Admin.DeleteRecordsAsync([new("orders", 0, 2)], Token);
        MapQueue("orders");

        await App.StartAsync(Token);

        await Until.TrueAsync(() => Done.Contains("left"));
        Assert.Equal(expectedMissed, Kafka.Status.MissedOffsets);
        Assert.Equal(expectedMissed > 0, Warnings.Any(static line => line.StartsWith("SLU3009", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Jobs_that_are_deleted_while_a_member_is_busy_are_reported()
    {
        await PrepareAsync();
        await SendAsync("first");
        await using IShareConsumer<string, string> member = Other.CreateShareConsumer<string, string>(new() { GroupId = "g" });
        member.Subscribe("orders");
        await using var jobs = member.ConsumeAsync(Token).GetAsyncEnumerator(Token);
        await jobs.MoveNextAsync();
        await SendAsync("a", "b", "left");

        await Other.Admin.DeleteRecordsAsync([new("orders", 0, 3)], Token);

        await jobs.MoveNextAsync();
        Assert.Equal("left", jobs.Current.Value);
        Assert.Equal(2, Other.Status.MissedOffsets);
    }

    [Fact]
    public async Task A_group_that_exists_goes_on_where_it_was()
    {
        await PrepareAsync();
        await SendAsync("done", "waiting");
        await Other.Admin.AlterShareGroupOffsetsAsync("g", [new("orders", 0, 1)], Token);
        MapQueue("orders");

        await App.StartAsync(Token);

        await IdleAsync();
        Assert.Equal(["waiting"], Done);
    }

    [Fact]
    public async Task A_user_who_may_only_read_gets_the_jobs_from_before_the_start()
    {
        await PrepareReaderAsync();
        await SendAsync("before");
        MapQueue("orders");

        await App.StartAsync(Token);

        await IdleAsync();
        Assert.Equal(["before"], Done);
    }

    [Fact]
    public async Task A_consumer_that_may_not_keep_its_group_from_skipping_jobs_says_what_to_run()
    {
        await PrepareReaderAsync();
        await Other.Admin.CreateAclAsync(new("User:alice", AclOperation.DescribeConfigs, AclResourceType.Group, "g"), Token);
        await Other.Admin.AlterShareGroupOffsetsAsync("g", [new(await Cluster.NewTopicAsync(), 0, 0)], Token);
        await using var consumer = Kafka.CreateShareConsumer<string, string>(new() { GroupId = "g" });
        consumer.Subscribe("orders");

        var refusal = await Assert.ThrowsAsync<KafkaException>(async () => await consumer.ConsumeAsync(Token).FirstAsync(Token));

        Assert.Contains("sluice config set --group g share.auto.offset.reset=earliest", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "before")]
    [InlineData(true, "after")]
    public async Task A_plain_consumer_starts_at_the_beginning_unless_it_leaves_that_to_the_brokers(bool leavesStart, string expected)
    {
        await PrepareAsync();
        await SendAsync("before");
        await using var consumer =
            Other.CreateShareConsumer<string, string>(new() { GroupId = "g" }, new() { LeavesStartToBrokers = leavesStart });
        consumer.Subscribe("orders");

        Task<ShareRecord<string, string>> first = consumer.ConsumeAsync(Token).FirstAsync(Token).AsTask();
        await Until.TrueAsync(() => consumer.FetchedPartitions.Count > 0);
        await SendAsync("after");

        Assert.Equal(expected, (await first).Value);
    }

    [Fact]
    public async Task A_topic_that_comes_after_its_worker_is_read_from_its_beginning()
    {
        await PrepareAsync();
        MapQueue("late").Configure(static options => options.Consumer.AllowAutoCreateTopics = false);
        await App.StartAsync(Token);
        await Until.TrueAsync(() => Get<IListenerRegistry>()["late"].Status.State == "Running");

        await Other.Admin.EnsureTopicAsync("late", 1, cancellationToken: Token);
        await Other.ProduceAsync("late", "first", Token);

        await IdleAsync();
        Assert.Equal(["first"], Done);
    }

    [Fact]
    public async Task A_user_who_may_only_read_gets_the_first_job_of_a_topic_that_appears_while_the_host_starts()
    {
        await PrepareReaderAsync();
        await Other.Admin.CreateAclAsync(new("User:alice", AclOperation.Read, AclResourceType.Topic, "late"), Token);
        FaultGate join = Cluster.Faults.On(ApiKey.ShareGroupHeartbeat).Hold();
        MapQueue("late").Configure(static options => options.Consumer.AllowAutoCreateTopics = false);
        Task start = App.StartAsync(Token);

        // The worker has missed the topic, and either looks again or joins without it.
        await Until.TrueAsync(() => Cluster.Faults.Count(ApiKey.ShareGroupDescribe) > 1 || join.Entered.IsCompleted);
        await Other.Admin.EnsureTopicAsync("late", 1, cancellationToken: Token);
        await Other.ProduceAsync("late", "first", Token);
        join.Release();
        await start;
        await Other.ProduceAsync("late", "second", Token);

        await Until.TrueAsync(() => Done.Contains("second"));
        await IdleAsync();
        Assert.Equal(["first", "second"], Done.Order());
    }

    [Fact]
    public async Task The_host_starts_without_its_cluster_and_gets_the_jobs_when_that_is_back()
    {
        await PrepareAsync();
        await SendAsync("before");
        Cluster.Faults.On(ApiKey.ApiVersions).Times(int.MaxValue).DropConnection(); // The other client can still connect.
        MapQueue("orders");
        Task start = App.StartAsync(Token);
        while (!start.IsCompleted) await Cluster.AdvanceAsync(TimeSpan.FromSeconds(1), Token);
        await start;

        Cluster.Faults.Clear();

        await Until.TrueAsync(() => !Done.IsEmpty);
        Assert.Equal(["before"], Done);
    }

    private ListenerBuilder MapQueue(string topic) => App.MapTopic(topic, (string job) => Done.Enqueue(job)).WithShareGroup("g");
}
