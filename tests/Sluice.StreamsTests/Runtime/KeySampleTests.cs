using System.Text;
using Sluice.Producing;
using Sluice.Streams.Runtime;
using Xunit;

namespace Sluice.StreamsTests.Runtime;

public sealed class KeySampleTests
{
    [Theory]
    [InlineData(Partitioner.Murmur2Random, 100, 0, false, null)]
    [InlineData(Partitioner.Murmur2Random, 100, 10, false, null)]
    [InlineData(Partitioner.Murmur2Random, 6, 3, false, null)]
    [InlineData(Partitioner.Murmur2Random, 100, 50, true, null)]
    [InlineData(Partitioner.ConsistentRandom, 3, 0, true, Partitioner.ConsistentRandom)]
    [InlineData(Partitioner.ConsistentRandom, 100, 2, true, Partitioner.ConsistentRandom)]
    [InlineData(Partitioner.ConsistentRandom, 0, 0, false, null)]
    public void Strays_are_told_from_another_partitioner(Partitioner used, int keys, int strays, bool isForeign, Partitioner? better)
    {
        var sample = new KeySample(Partitioner.Murmur2Random, windowBytes: 0);
        for (int number = 0; number < keys; number++)
        {
            byte[] key = Encoding.UTF8.GetBytes($"key{number}");
            sample.Add(key, (KeyPartition.Find(used, key, 6) + (number < strays ? 1 : 0)) % 6, partitions: 6);
        }
        Assert.Equal((isForeign, better), (sample.IsForeign, sample.Better));
    }
}
