using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Tests.Client.Consuming.Groups;
using Sluice.Tests.Client.Hostile;
using Xunit;

namespace Sluice.Tests.Client.Administration;

/// <summary>A search in a schedule topic whose second partition fails. The first has two pages, and its leader doesn't search.</summary>
[Collection(nameof(Alone))]
public sealed class UnavailableScheduleTests
{
    [Theory]
    [InlineData(true, ErrorCode.CoordinatorLoadInProgress, "0 1 without 1")]
    [InlineData(false, ErrorCode.CoordinatorLoadInProgress, null)]
    [InlineData(true, ErrorCode.TopicAuthorizationFailed, null)]
    public async Task A_partition_is_left_out_only_on_request_and_only_for_a_failure_that_passes(bool skips, ErrorCode error, string? found)
    {
        ThreadStates.Require();
        var broker = new FakeBroker(("later", 2));
        broker.On<DescribeConfigsRequest>(ApiKey.DescribeConfigs, static _ =>
            new DescribeConfigsResponse { Results = [new() { Configs = [new() { Name = "sluice.schedule.target", Value = "now" }] }] });
        broker.On<DescribeProducersRequest>(ApiKey.DescribeProducers, request => new DescribeProducersResponse
        {
            Topics = [new() { Name = "later", Partitions = request.Topics[0].PartitionIndexes.ConvertAll(id => Answer(id, request)) }],
        });
        var clock = new VirtualClock();
        var config = new ClientConfig { BootstrapServers = "broker:1", DefaultApiTimeoutMs = 200, RequestTimeoutMs = 200 };
        await using var kafka = new KafkaClient(config, new KafkaClientOptions { Dial = broker.DialAsync, TimeProvider = clock });

        Task<ScheduledRecords> listing = kafka.Admin.ListScheduledAsync("later", new() { Key = [1], SkipsUnavailable = skips });
        await clock.RunUntilEndAsync(listing, mostSteps: 100);

        if (found is null) await Assert.ThrowsAnyAsync<KafkaException>(() => listing);
        else Assert.Equal(found, Describe(await listing));

        DescribeProducersResponsePartition Answer(int partition, DescribeProducersRequest request)
        {
            if (partition == 1) return new() { PartitionIndex = 1, ErrorCode = (short)error };
            int page = request.Scheduled.AfterDueMs < 0 ? 0 : 1;
            return new() { Scheduled = new() { IsIncluded = true, HasMore = page == 0, Records = [new() { Offset = page, Key = [1] }] } };
        }

        static string Describe(ScheduledRecords page) => $"{string.Join(' ', page.Records.Select(static record => record.Offset))} without "
            + string.Join(' ', page.Unavailable.Select(static one => one.Partition).Distinct());
    }
}
