using Sluice.Base;
using Xunit;

namespace Sluice.Tests.Base;

public class Crc32CTests
{
    [Fact]
    public void The_checksum_of_the_standard_test_string_is_right() => Assert.Equal(0xE3069283u, Crc32C.Compute("123456789"u8));

    [Fact]
    public void The_checksum_of_no_bytes_is_zero() => Assert.Equal(0u, Crc32C.Compute([]));

    [Fact]
    public void All_implementations_agree_at_every_length()
    {
        var random = new Random(1);
        byte[] bytes = new byte[3000];
        random.NextBytes(bytes);
        for (int length = 0; length <= bytes.Length; length += length < 1100 ? 1 : 97)
        {
            ReadOnlySpan<byte> part = bytes.AsSpan(bytes.Length - length);
            uint expected = Bitwise(part);
            Assert.Equal(expected, Crc32C.Compute(part));
            Assert.Equal(expected, Crc32C.ComputeNarrow(part));
            Assert.Equal(expected, Crc32C.ComputeScalar(part));
        }
    }

    [Fact]
    public void A_checksum_can_be_computed_in_two_parts()
    {
        byte[] bytes = new byte[2500];
        new Random(2).NextBytes(bytes);
        uint whole = Crc32C.Compute(bytes);
        for (int cut = 0; cut <= bytes.Length; cut += 13)
            Assert.Equal(whole, Crc32C.Append(Crc32C.Compute(bytes.AsSpan(0, cut)), bytes.AsSpan(cut)));
    }

    [Fact]
    public void Any_one_wrong_bit_is_corrected_and_two_change_nothing()
    {
        byte[] right = [.. "123456789"u8];
        for (int bit = 0; bit < 8 * right.Length; bit++)
        {
            byte[] bytes = [.. right];
            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.True(Crc32C.TryCorrectOneBit(bytes, Crc32C.Compute(right)));
            Assert.Equal(right, bytes);
        }

        byte[] twice = [.. "023456788"u8];
        Assert.False(Crc32C.TryCorrectOneBit(twice, Crc32C.Compute(right)));
        Assert.Equal("023456788"u8, twice);
    }

    private static uint Bitwise(ReadOnlySpan<byte> bytes)
    {
        uint crc = uint.MaxValue;
        foreach (byte value in bytes)
        {
            crc ^= value;
            for (int bit = 0; bit < 8; bit++) crc = (crc >> 1) ^ ((crc & 1) == 0 ? 0 : 0x82F63B78);
        }
        return ~crc;
    }
}
