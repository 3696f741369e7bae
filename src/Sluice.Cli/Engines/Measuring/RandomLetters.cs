using System.Numerics;
using System.Runtime.InteropServices;
using Sluice.Base;

namespace Sluice.Cli.Engines.Measuring;

/// <summary>
/// Makes random capital letters, many at a time. None is used twice, because a codec would find the repetition, and compression would look
/// better than it is.
/// </summary>
/// <param name="seeded">Makes the same letters in each run. Null for others each time.</param>
internal sealed class RandomLetters(Prng? seeded = null)
{
    private const int BlockBytes = 16 * 1024;
    private const ushort Letters = 26;
    private const ushort TwiceA = ('A' << 8) | 'A';

    private byte[] _block = [];
    private int _used;

    /// <summary>Returns new letters, which are valid until the next call.</summary>
    public ReadOnlyMemory<byte> Take(int count)
    {
        if (count > _block.Length - _used) Refill(count);
        _used += count;
        return _block.AsMemory(_used - count, count);
    }

    private void Refill(int count)
    {
        if (count > _block.Length) _block = new byte[int.CreateSaturating((((long)count / BlockBytes) + 1) * BlockBytes)];
        _used = 0;
        if (seeded is null) Random.Shared.NextBytes(_block);
        else foreach (ref ulong word in MemoryMarshal.Cast<byte, ulong>(_block.AsSpan())) word = seeded.Next();

        // The high byte of a random byte times 26 is a number from 0 to 25. Each lane holds two bytes.
        foreach (ref Vector<ushort> pairs in MemoryMarshal.Cast<byte, Vector<ushort>>(_block.AsSpan()))
        {
            Vector<ushort> low = ((pairs & new Vector<ushort>(0xFF)) * Letters) >>> 8;
            Vector<ushort> high = ((pairs >>> 8) * Letters) & new Vector<ushort>(0xFF00);
            pairs = (high | low) + new Vector<ushort>(TwiceA);
        }
    }
}
