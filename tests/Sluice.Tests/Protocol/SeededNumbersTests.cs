using Sluice.Protocol;
using Xunit;

namespace Sluice.Tests.Protocol;

public sealed class SeededNumbersTests
{
    [Fact]
    public void Numbers_whose_halves_are_equal_have_different_hash_codes()
    {
        IEnumerable<int> codes =
            Enumerable.Range(0, 1000).Select(static i => SeededNumbers.Comparer.GetHashCode(((long)i << 32) | (uint)i));

        Assert.InRange(codes.Distinct().Count(), 900, 1000);
    }
}
