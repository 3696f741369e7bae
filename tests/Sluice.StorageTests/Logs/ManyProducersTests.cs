using Sluice.Base.Buffers;
using Sluice.Protocol.Records;
using Sluice.Storage.Disks;
using Sluice.Storage.Producers;
using Sluice.Storage.Segments;
using Xunit;

namespace Sluice.Tests.Storage.Logs;

/// <summary>The producers of one log can fill half of the heap, so nothing may copy them all.</summary>
public sealed class ManyProducersTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(ProducerSnapshot.EntriesPerPiece / 4)]
    [InlineData(ProducerSnapshot.EntriesPerPiece / 2)]
    [InlineData(1_001)]
    public void A_snapshot_of_any_number_of_pieces_is_read_back_unless_it_is_damaged(int count)
    {
        using var fixture = new LogFixture();
        ProducerEntry[] producers = Create(count, batches: 4);
        byte[] bytes = ProducerSnapshot.Write(producers);
        Assert.True(ProducerSnapshot.TryRead(bytes, []));
        List<ProducerEntry> read = [];
        Assert.True(TryRead(read));
        Assert.Equal(bytes, ProducerSnapshot.Write(read));

        bytes[^1] ^= 1;
        Assert.False(TryRead([]));

        bool TryRead(List<ProducerEntry> into)
        {
            string path = SegmentFiles.Path(fixture.Root, 0, SegmentFiles.ProducerSnapshot);
            fixture.WriteFile(path, bytes);
            using IDiskFile file = fixture.Disk.Open(path, DiskOpenMode.Read);
            return ProducerSnapshot.TryRead(file, into);
        }
    }

    [Fact]
    public void A_large_snapshot_is_written_with_little_memory()
    {
        ProducerEntry[] producers = Create(100_001, batches: 1);
        long before = GC.GetAllocatedBytesForCurrentThread();
        long length = ProducerSnapshot.Write(producers, static (_, _) => { });

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, length / 20);
    }

    [Fact]
    public void A_truncation_needs_no_room_for_a_second_copy_and_so_forgets_nobody()
    {
        using var fixture = new LogFixture(producers: MemoryAccount.Fixed(30 * ProducerStates.BytesOfProducer));
        for (int i = 0; i < 25; i++) fixture.AppendOk(new Batch { ProducerId = i, Epoch = 0, Sequence = 0 });
        fixture.Log.TruncateTo(24, LogFixture.Now);

        Assert.Equal(24, fixture.Log.Producers.Count());
    }

    [Theory]
    [InlineData(32, 0)]
    [InlineData(35, 3)]
    public void The_32_schedulers_that_have_written_last_never_expire(int schedulers, int firstKept)
    {
        using var fixture = new LogFixture();
        long[] ids = [.. Enumerable.Range(0, schedulers).Select(static id => LastingProducers.FromAllocated(id))];
        foreach (long id in ids.Reverse().Append(7)) fixture.AppendOk(new Batch { ProducerId = id, Epoch = 0, Sequence = 0 });
        if (firstKept > 0) Array.ForEach(ids, id => fixture.AppendOk(new Batch { ProducerId = id, Epoch = 0, Sequence = 1 }));

        for (int look = 0; look < 2; look++) fixture.Log.ExpireProducers(LogFixture.Now + 1, maxIdleMs: 1);

        Assert.Equal(ids[firstKept..], fixture.Log.Producers.Select(static producer => producer.ProducerId).Order());
        Assert.Equal((1, 7), (LastingProducers.ToAllocated(ids[1]), LastingProducers.ToAllocated(7)));
    }

    [Fact]
    public void Without_memory_the_longest_idle_producers_go_but_no_scheduler()
    {
        using var fixture = new LogFixture(producers: MemoryAccount.Fixed(30 * ProducerStates.BytesOfProducer));
        long scheduler = LastingProducers.FromAllocated(1);
        fixture.AppendOk(new Batch { ProducerId = scheduler, Epoch = 0, Sequence = 0 });
        fixture.AppendOk(new Batch { ProducerId = 100, Epoch = 0, Sequence = 0 }, LogFixture.Now + 100);

        for (int i = 1; i < 100; i++) fixture.AppendOk(new Batch { ProducerId = i, Epoch = 0, Sequence = 0 }, LogFixture.Now + i);

        long[] kept = [.. fixture.Log.Producers.Select(static producer => producer.ProducerId).Order()];
        Assert.InRange(kept.Length, 10, 40);
        Assert.Equal([.. Enumerable.Range(102 - kept.Length, kept.Length - 1), scheduler], kept);
    }

    private static ProducerEntry[] Create(int count, int batches) => [.. Enumerable.Range(0, count).Select(id =>
    {
        var entry = new ProducerEntry(id) { Data = { Epoch = 0 } };
        for (int i = 0; i < batches; i++) entry.Data.Add(new BatchMetadata { LastSequence = i, LastOffset = id + i });
        return entry;
    })];
}
