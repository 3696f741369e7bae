using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Server.Replicas;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Server.Partitions;

public sealed class CheckpointReaderTests
{
    [Theory]
    [InlineData(3, 5)]
    [InlineData(8, 8)]
    public void The_journal_raises_a_recovery_point_but_never_lowers_it(long replayed, long expected)
    {
        using var fixture = new LogFixture();
        fixture.Directory.RecoveryPoints.Write([new(LogFixture.Name, 5)]);
        var reader = new CheckpointReader(fixture.Directory, NullLogger.Instance);

        reader.RaiseRecoveryPoints(new Dictionary<TopicPartition, long> { [LogFixture.Name] = replayed });

        Assert.Equal(expected, reader.GetState(LogFixture.Name, LogFixture.TopicId, isClean: false).RecoveryPoint);
    }
}
