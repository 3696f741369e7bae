using Sluice.Protocol.Compression;
using Xunit;

namespace Sluice.Tests.Protocol.Compression;

/// <summary>Loads the packaged libzstd that the native program gets.</summary>
public sealed class LinkedZstdTests
{
    [Fact]
    public void Sound_damaged_and_oversized_frames_get_the_same_verdicts_and_bytes_from_both_decompressors()
    {
        Assert.SkipUnless(LinkedZstd.IsAvailable(), "It needs libzstd 1.5.7 or later. LD_LIBRARY_PATH can name its folder.");
        var random = new Random(1);
        var verdicts = new HashSet<CodecStatus>();
        using var managed = new BoundedBuffer(0);
        using var linked = new BoundedBuffer(0);
        for (int sample = 0; sample < 100; sample++)
        {
            byte[] plain = SampleBytes.Make(random);
            linked.Clear(int.MaxValue);
            managed.Clear(plain.Length);
            Assert.True(ZstdCodec.Compress(Codecs.DefaultLevel, plain, linked, usesLinked: true));
            byte[] sound = linked.Written.ToArray();
            Assert.Equal(CodecStatus.Ok, ZstdCodec.Decompress(sound, managed, usesLinked: false));
            Assert.True(managed.Written.SequenceEqual(plain));
            for (int copy = 0; copy < (plain.Length > 5000 ? 4 : 100); copy++)
            {
                byte[] frame = [.. sound];
                if (copy > 0) frame[random.Next(frame.Length)] ^= (byte)(1 << random.Next(8));
                managed.Clear(random.Next(4) == 0 ? plain.Length - random.Next(2) : 1 << 20);
                linked.Clear(managed.Limit);

                CodecStatus expected = ZstdCodec.Decompress(frame, managed, usesLinked: false);

                Assert.Equal(expected, ZstdCodec.Decompress(frame, linked, usesLinked: true));
                Assert.True(managed.Written.SequenceEqual(linked.Written));
                verdicts.Add(expected);
            }
        }
        Assert.Equal([CodecStatus.Ok, CodecStatus.Malformed, CodecStatus.TooLarge], verdicts.Order());
    }
}
