using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Client.Administration;

public sealed class RepairCallsTests
{
    [Fact]
    public Task A_broker_that_skips_the_tagged_fields_is_said_to_be_unable()
    {
        var brokers = new ScriptedBrokers(static (_, key) => key switch
        {
            ApiKey.DescribeLogDirs => new DescribeLogDirsResponse(),
            ApiKey.AlterReplicaLogDirs => new AlterReplicaLogDirsResponse(),
            _ => new MetadataResponse { Brokers = [new() { Host = "first", Port = 1 }] },
        });
        return ScriptedAdmin.RunAsync(brokers, static async admin =>
        {
            Assert.Equal("SLU4022", (await admin.DescribeStorageAsync([0]))[0].Error?.Id);
            Assert.Equal("SLU4022", (await admin.TimeFlushesAsync([0]))[0].Error?.Id);
            Assert.Equal("SLU4022", (await admin.StartScrubAsync([0], new Uuid(1, 1)))[0].Error?.Id);
            Assert.Equal("SLU4022", (await admin.AcceptLossAsync([0], new TopicPartition("a", 0)))[0].Error?.Id);
        });
    }
}
