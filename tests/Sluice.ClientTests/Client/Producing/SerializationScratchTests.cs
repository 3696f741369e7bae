using System.Buffers;
using Sluice.Producing;
using Xunit;

namespace Sluice.Tests.Client.Producing;

public sealed class SerializationScratchTests
{
    private const int Megabyte = 1 << 20;

    [Theory]
    [InlineData(Megabyte, Megabyte, true)]
    [InlineData(Megabyte + 1, 1, false)]
    [InlineData(1, Megabyte + 1, false)]
    public void The_next_record_gets_the_same_buffers_and_empty_ones_unless_one_is_larger_than_a_megabyte(
        int keyBytes, int valueBytes, bool isKept)
    {
        // While these buffers are in use, the thread gets new ones, whose size no earlier record has changed.
        using var inUse = SerializationScratch.Rent(null);
        var first = SerializationScratch.Rent(null);
        first.Key.Write(new byte[1]);
        first.Value.Write(new byte[1]);
        first.Key.GetSpan(Math.Max(1, keyBytes - 1024));
        first.Value.GetSpan(Math.Max(1, valueBytes - 1024));
        first.Dispose();

        using var next = SerializationScratch.Rent(null);

        Assert.Equal((isKept, 0, 0), (next == first, next.Key.WrittenCount, next.Value.WrittenCount));
    }
}
