using Sluice.Server.Fetch;
using Xunit;

namespace Sluice.Tests.Server.Fetching;

public sealed class FetchPartitionTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Neither_an_error_nor_the_next_read_keeps_what_an_earlier_read_has_found_for_a_replica(bool fails)
    {
        var target = new FetchPartition { RemovedEnd = 5, RemovalCount = 2, Ages = [new(5, 1_000)] };

        if (fails) target.Fail(ErrorCode.KafkaStorageError);
        else target.Clear();

        Assert.Equal((0, 0, null), (target.RemovedEnd, target.RemovalCount, target.Ages));
    }
}
