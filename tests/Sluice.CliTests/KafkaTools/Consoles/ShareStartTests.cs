using System.Collections.Concurrent;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.KafkaTools.Consoles;

/// <summary>Unlike the client, the commands never look whether a share group's settings would make it skip records.</summary>
public sealed class ShareStartTests
{
    private const string Tool = "--topic jobs --bootstrap-server";

    [Theory]
    [InlineData("consume jobs --share-group g -n 1 -b", "^tea\n$")]
    [InlineData($"kafka-console-share-consumer --group g --max-messages 1 {Tool}", "^tea\n$")]
    [InlineData($"kafka-verifiable-share-consumer --group-id g --max-messages 1 {Tool}", "offsets_acknowledged")]
    [InlineData($"kafka-share-consumer-perf-test --group g --num-records 1 --timeout 600000 --hide-header {Tool}", ", 1, [^\n]*\n$")]
    public async Task A_command_takes_a_record_without_asking_for_the_settings_of_its_group(string command, string output)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(static options =>
        {
            options.Topic("jobs").UseTcp = true;

            // A member gets its partitions with a later heartbeat than its first.
            options.BrokerConfig["group.share.min.heartbeat.interval.ms"] = "20";
            options.BrokerConfig["group.share.heartbeat.interval.ms"] = "20";
        });
        await cluster.Client.ProduceAsync("jobs", "key", "tea");
        await cluster.Client.Admin.AlterShareGroupOffsetsAsync("g", [new TopicPartitionOffset("jobs", 0, 0)]);
        ConcurrentQueue<string> described = [];
        cluster.Faults.Requested += request =>
        {
            if (request.Api != ApiKey.DescribeConfigs) return;
            foreach (var resource in request.ReadBody<DescribeConfigsRequest>().Resources) described.Enqueue(resource.ResourceName);
        };

        ProgramResult result = await new RunningCommand([.. command.Split(' '), cluster.BootstrapServers]).WaitAsync();

        Assert.True(result.ExitCode == 0, result.ToString());
        Assert.Matches(output, result.Out);
        Assert.DoesNotContain("g", described);
    }
}
