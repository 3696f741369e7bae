using Sluice.Requesting;
using Xunit;

namespace Sluice.Tests.Client.Requesting;

public sealed class ReplyHeadersTests
{
    [Theory]
    [InlineData("00000000", 0)]
    [InlineData("00000102", 258)]
    [InlineData("FFFFFFFF", null)]
    [InlineData("0000000100", null)]
    public void The_partition_for_a_reply_is_a_number_of_four_bytes_that_is_not_negative(string bytes, int? partition) =>
        Assert.Equal(partition, ReplyHeaders.FindPartition(new Headers().Add(ReplyHeaders.Partition, Convert.FromHexString(bytes))));
}
