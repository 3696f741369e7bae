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

    [Theory]
    [InlineData(0, true)]
    [InlineData(int.MaxValue, true)]
    [InlineData(int.MaxValue + 1L, false)]
    [InlineData(-1, false)]
    public Task A_flush_has_either_a_time_or_a_failure(long micros, bool hasTime)
    {
        Queue<ErrorCode> errors = new([ErrorCode.None, ErrorCode.ClusterAuthorizationFailed]);
        var brokers = new ScriptedBrokers((_, key) => key == ApiKey.DescribeLogDirs
            ? new DescribeLogDirsResponse
            {
                ErrorCode = (short)errors.Dequeue(),
                FlushesBeforeAck = true,
                Flushes = [new() { LogDir = "/data", MedianMicros = micros, Failure = "full" }],
            }
            : new MetadataResponse { Brokers = [new() { Host = "first", Port = 1 }] });
        FlushTiming expected = hasTime ? new("/data", TimeSpan.FromMicroseconds(micros)) : new("/data", null) { Failure = "full" };
        return ScriptedAdmin.RunAsync(brokers, async admin =>
        {
            Assert.Equal([expected with { IsBeforeAck = true }], (await admin.TimeFlushesAsync([0]))[0].EnsureSuccess());
            Assert.Equal(ErrorCode.ClusterAuthorizationFailed, (await admin.TimeFlushesAsync([0]))[0].Error?.Code);
        });
    }
}
