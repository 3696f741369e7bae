using Sluice.Base.Buffers;
using Sluice.Base.Transports;
using Sluice.Server.Network;
using Xunit;

namespace Sluice.Tests.Server.Network;

public sealed class OutputQueueTests
{
    private static readonly byte[] Content = ContentFile.Content;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Bytes_are_sent_in_order_even_if_the_client_reads_slowly(bool canSendFile)
    {
        for (int seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var pool = new BufferPool();
            var file = new ContentFile(descriptor: 7);
            var queue = new OutputQueue(pool);
            using var expected = new MemoryStream();
            for (int i = random.Next(1, 12); i > 0; i--) file.AppendRandomPart(queue, random, expected);
            using var connection = new ChoppyConnection(canSendFile, seed);

            while (!queue.IsEmpty) Assert.NotEqual(IoStatus.FileTooShort, queue.Send(connection, 1 << 20));

            Assert.Equal(expected.ToArray(), connection.Taken);
            Assert.Equal(0, queue.PendingBytes);
            Assert.Equal(0, file.Held);
            Assert.Equal(0, pool.RentedBytes);
        }
    }

    [Fact]
    public void The_headers_between_the_records_of_many_partitions_share_a_slab()
    {
        var pool = new BufferPool();
        var queue = new OutputQueue(pool);
        var file = new ContentFile(descriptor: 7);

        for (int i = 0; i < 1000; i++)
        {
            queue.Append(new byte[40]);
            queue.Append(file.Region(0, 1000));
        }

        Assert.Equal(queue.HeldBytes, pool.RentedBytes);
        Assert.InRange(pool.RentedBytes, 2 * BufferPool.SlabBytes, 3 * BufferPool.SlabBytes); // the list of parts counts, too
        queue.Clear();
        Assert.Equal((0, 0), (queue.HeldBytes, pool.RentedBytes));
    }

    [Fact]
    public void A_queue_that_has_sent_everything_leaves_its_list_of_parts_to_others()
    {
        var file = new ContentFile(descriptor: 7);
        long allocated = 0;
        foreach (OutputQueue queue in (OutputQueue[])[new(new BufferPool()), new(new BufferPool())])
        {
            FileRegion[] regions = [.. Enumerable.Range(0, 1000).Select(_ => file.Region(0, 1000))];
            long before = GC.GetAllocatedBytesForCurrentThread();
            foreach (FileRegion region in regions) queue.Append(region);
            allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            queue.Clear();
        }

        Assert.InRange(allocated, 0, 30_000);
    }

    [Fact]
    public void Sendfile_is_used_only_for_whole_pages()
    {
        using var connection = new ChoppyConnection(canSendFile: true, 1) { IsGreedy = true };
        var queue = new OutputQueue(new BufferPool());
        queue.Append(new byte[100]);
        queue.Append(new ContentFile(7).Region(10_061, 200_000));
        queue.Append(new byte[3]);

        queue.Send(connection, 1 << 20);

        Assert.Equal([(12_288L, 196_608)], connection.Files);
        Assert.Equal(3, connection.Calls);
        Assert.Equal(Content[10_061..210_061], connection.Taken[100..^3]);
    }

    [Fact]
    public void A_small_response_with_records_is_sent_by_one_call()
    {
        using var connection = new ChoppyConnection(canSendFile: true, 1) { IsGreedy = true };
        var queue = new OutputQueue(new BufferPool());
        for (int i = 0; i < 4; i++)
        {
            queue.Append(new byte[80]);
            queue.Append(new ContentFile(7).Region(i * 5_000, 12_000));
        }

        queue.Append(new byte[3]);
        queue.Send(connection, 1 << 20);

        Assert.Equal(1, connection.Calls);
        Assert.Empty(connection.Files);
    }

    [Fact]
    public void For_a_client_that_reads_slowly_little_is_read_from_the_file()
    {
        using var connection = new ChoppyConnection(canSendFile: true, 1) { IsGreedy = true, MostTaken = 1_000 };
        var file = new ContentFile(7);
        var queue = new OutputQueue(new BufferPool());
        queue.Append(new byte[80]);
        queue.Append(file.Region(100, 47_000));

        while (!queue.IsEmpty) Assert.Equal(IoStatus.Done, queue.Send(connection, 1 << 20));

        Assert.Equal(Content[100..47_100], connection.Taken[80..]);
        Assert.InRange(file.BytesRead, 47_000, 300_000);
    }

    [Fact]
    public void After_a_short_sendfile_nothing_is_read_or_sent_until_the_full_socket_has_room()
    {
        using var connection = new ChoppyConnection(canSendFile: true, 1) { IsGreedy = true, MostTaken = 70_000, IsFull = true };
        var file = new ContentFile(7);
        var queue = new OutputQueue(new BufferPool());
        queue.Append(file.Region(4096, 100_000));

        Assert.Equal(IoStatus.WouldBlock, queue.Send(connection, 1 << 20));
        Assert.Equal((1, 70_000, 30_000), (connection.Calls, file.BytesRead, queue.PendingBytes));

        Assert.Equal(IoStatus.Done, queue.Send(connection, 1 << 20));
        Assert.Equal(Content[4096..104_096], connection.Taken);
    }

    [Fact]
    public void A_sendfile_that_was_cut_short_although_the_socket_has_room_is_continued_because_no_event_will_come()
    {
        using var connection = new ChoppyConnection(canSendFile: true, 1) { IsGreedy = true, MostTaken = 70_000 };
        var queue = new OutputQueue(new BufferPool());
        queue.Append(new ContentFile(7).Region(4096, 300_000));

        Assert.Equal(IoStatus.Done, queue.Send(connection, 1 << 20));

        Assert.Equal(Content[4096..304_096], connection.Taken);
    }

    [Fact]
    public void A_part_beyond_the_end_of_the_file_is_reported()
    {
        using var connection = new ChoppyConnection(canSendFile: true, 1) { IsGreedy = true };
        var queue = new OutputQueue(new BufferPool());
        queue.Append(new byte[80]);
        queue.Append(new ContentFile(7).Region(Content.Length - 100, 200));

        Assert.Equal(IoStatus.FileTooShort, queue.Send(connection, 1 << 20));
        queue.Clear();
        Assert.True(queue.IsEmpty);
    }

    [Fact]
    public void Nothing_is_read_from_a_file_before_it_can_be_sent()
    {
        var pool = new BufferPool();
        var file = new ContentFile(7);
        var queue = new OutputQueue(pool);
        for (int i = 0; i < 1000; i++) queue.Append(file.Region(i, 40_000));

        Assert.InRange(pool.RentedBytes, 0, BufferPool.SlabBytes - 1); // only the list of parts
        Assert.Equal(1000, file.Held);
        queue.Clear();
        Assert.Equal(0, file.Held);
    }
}
