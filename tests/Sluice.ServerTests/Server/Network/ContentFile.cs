using Sluice.Base.Buffers;
using Sluice.Server.Network;

namespace Sluice.Tests.Server.Network;

/// <summary>A file with fixed random bytes, which counts its leases and the bytes that are read from it.</summary>
internal sealed class ContentFile(int descriptor) : IFileLease
{
    public static readonly byte[] Content = MakeContent();

    public int Held { get; private set; }

    public long BytesRead { get; private set; }

    /// <summary>If true, only the bytes that a region names as cached are in the page cache.</summary>
    public bool IsCold { get; init; }

    public int Descriptor => descriptor;

    public FileRegion Region(long position, int length) => Region(position, length, cachedBytes: length);

    public FileRegion Region(long position, int length, int cachedBytes)
    {
        Held++;
        return new FileRegion(this, position, length, cachedBytes);
    }

    /// <summary>Appends random bytes or a random region of this file to a queue, and their content to what is expected.</summary>
    public void AppendRandomPart(OutputQueue queue, Random random, MemoryStream expected)
    {
        if (random.Next(2) == 0)
        {
            byte[] bytes = new byte[random.Next(1, random.Next(2) == 0 ? 200 : 150_000)];
            random.NextBytes(bytes);
            queue.Append(bytes);
            expected.Write(bytes);
            return;
        }

        int length = random.Next(1, random.Next(2) == 0 ? 10_000 : 300_000);
        int position = random.Next(Content.Length - length);
        if (random.Next(3) == 0) position &= ~4095;
        queue.Append(Region(position, length, random.Next(2) == 0 ? length : random.Next(length)));
        expected.Write(Content, position, length);
    }

    public bool IsCached(long position, long length) => !IsCold;

    public IFileLease Share()
    {
        Held++;
        return this;
    }

    public int ReadAt(long position, Span<byte> into)
    {
        int length = (int)Math.Min(into.Length, Content.Length - position);
        Content.AsSpan((int)position, length).CopyTo(into);
        BytesRead += length;
        return length;
    }

    public void Dispose() => Held--;

    private static byte[] MakeContent()
    {
        byte[] content = new byte[1 << 20];
        new Random(1).NextBytes(content);
        return content;
    }
}
