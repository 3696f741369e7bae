using Sluice.Base;

namespace Sluice.Simulation.Workloads;

/// <summary>Draws the limits of fetches and the sizes of large batches.</summary>
internal static class Sizes
{
    public const int MostBytes = 10_000_000;

    /// <summary>From 1 byte to <see cref="MostBytes"/>. All orders of magnitude are equally likely.</summary>
    public static int DrawLimit(Prng random) => Draw(random, 1, MostBytes);

    /// <summary>Between two bounds. Each doubling is equally likely.</summary>
    public static int Draw(Prng random, int least, int most)
    {
        int from = least << random.NextInt(int.Log2(most / least) + 1);
        return Math.Min(most, from + random.NextInt(from));
    }
}
