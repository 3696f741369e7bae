using Sluice.Storage.Remote;
using Xunit;

namespace Sluice.Tests.Storage.Remote;

/// <summary>Segments whose records and trailer are read with one request.</summary>
public sealed class SmallSegmentTests : IDisposable
{
    private readonly MemoryStore _store = new();

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Corrupt_records_or_a_corrupt_trailer_are_not_served_and_keep_no_memory(bool isInTrailer)
    {
        using TieredLog log = new TieredLog(_store, cacheBytes: 50_000).Append("1|", bytes: 20_000).Lead(1).DeleteLocal();
        byte[] stored = _store.Objects.Single(static entry => entry.Key.EndsWith(ObjectNames.Segment, StringComparison.Ordinal)).Value;
        Index position = isInTrailer ? ^10 : 100;
        stored[position] ^= 1;

        for (int i = 0; i < 5; i++)
            Assert.Contains("is damaged", Assert.Throws<IOException>(log.ReadAll).Message, StringComparison.Ordinal);

        stored[position] ^= 1;
        Assert.Equal("1", log.ReadAll());
    }

    [Fact]
    public void A_trailer_stays_in_the_cache_when_its_chunk_has_to_go()
    {
        using TieredLog log = new TieredLog(_store, cacheBytes: 50_000).Append("1|1|1|1|1|1|", bytes: 20_000).Lead(1).DeleteLocal();

        Assert.Equal("111111", log.ReadAll());

        Assert.True(log.Log.Remote!.Chain!.Find(0) is { Segment.Trailer.Cached: [null] });
    }
}
