using System.Collections.Concurrent;
using Sluice.CliTests.Waiting;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Commands;

/// <summary>Commands that read the topic t, which has one record.</summary>
public sealed class TopicReadingTests : IAsyncLifetime
{
    private TestCluster _cluster = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(static options =>
        {
            options.Topic("t").UseTcp = true;
            options.BrokerConfig["sluice.deleted.topic.retention.ms"] = "86400000";
        });
        await _cluster.Client.ProduceAsync("t", "key", "tea");
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [InlineData("", 0), InlineData(" -X isolation.level=read_committed", 1)]
    public void A_benchmark_also_reads_uncommitted_records_unless_it_is_told_otherwise(string flags, int isolation)
    {
        ConcurrentQueue<int> levels = [];
        _cluster.Faults.Requested += request =>
        {
            if (request.Api == ApiKey.Fetch) levels.Enqueue(request.ReadBody<FetchRequest>().IsolationLevel);
        };

        ProgramResult result = RunningCommand.Run($"bench consume t -n 1 -b {_cluster.BootstrapServers}{flags}");

        Assert.True(result.ExitCode == 0, result.ToString());
        Assert.Equal([isolation], levels.Distinct());
    }

    [Fact]
    public async Task A_copy_into_a_new_topic_warns_of_a_deleted_one_of_that_name()
    {
        await _cluster.Client.Admin.CreateTopicAsync("copy", 1);
        await _cluster.Client.ProduceAsync("copy", "key", "milk");
        await _cluster.Client.Admin.DeleteTopicAsync("copy");
        await Until.TrueAsync(async () => (await _cluster.Client.Admin.ListDeletedTopicsAsync()).Topics is [{ SizeBytes: > 0 }]);

        await _cluster.ExpectAsync("topic copy t copy --dry-run", 0, "An earlier topic of this name has records that the new one lacks.");
    }
}
