using Sluice.Base.Transports;
using Sluice.Base.Transports.Tls;
using Sluice.Server.Network;
using Xunit;

namespace Sluice.Tests.Server.Network;

/// <summary>Responses on their way through an <see cref="OutputQueue"/> and TLS to a socket that doesn't take them at once.</summary>
public sealed class TlsOutputTests : IDisposable
{
    private const int TurnBytes = 1 << 20;
    private const int HeadBytes = 80;
    private const int RegionBytes = 150_000;

    private static readonly byte[] Response = ContentFile.Content[..(HeadBytes + RegionBytes)];

    private readonly ContentFile _file = new(descriptor: 7) { IsCold = true };

    public void Dispose() => _file.Dispose();

    [Fact]
    public void Wherever_the_socket_becomes_full_the_response_arrives_intact_and_its_file_is_read_once()
    {
        using TlsPair pair = TlsPair.Connect();
        foreach (int room in FindBoundaries(pair))
        {
            long readBefore = _file.BytesRead;
            OutputQueue queue = QueueResponse(pair);
            pair.Socket.RoomBytes = room;
            Assert.Equal(IoStatus.WouldBlock, queue.Send(pair.Server, TurnBytes));
            Assert.Equal(IoStatus.WouldBlock, queue.Send(pair.Server, TurnBytes));

            // The connection is closed when its queue is empty, so only bytes that the client can decrypt may have left the queue.
            byte[] early = pair.ReceiveAll();
            Assert.InRange(Response.Length - queue.PendingBytes, 0, early.Length);

            pair.Socket.RoomBytes = int.MaxValue;
            Assert.Equal(IoStatus.Done, queue.Send(pair.Server, TurnBytes));
            AssertSameBytes(Response, [.. early, .. pair.ReceiveAll()]);
            Assert.Equal((RegionBytes, 0, 0), (_file.BytesRead - readBefore, _file.Held, pair.Pool.RentedBytes));
        }
    }

    [Fact]
    public void A_full_socket_does_not_make_the_records_smaller()
    {
        using TlsPair pair = TlsPair.Connect();
        QueueResponse(pair).Send(pair.Server, TurnBytes);
        int bytesAtOnce = pair.Socket.Sends.Sum(send => send.Bytes);
        pair.Socket.Sends.Clear();

        for (OutputQueue queue = QueueResponse(pair); !queue.IsEmpty; queue.Send(pair.Server, TurnBytes)) pair.Socket.RoomBytes = 1000;

        Assert.Equal(bytesAtOnce, pair.Socket.Sends.Sum(send => send.Bytes));
    }

    [Theory]
    [InlineData(int.MaxValue)]
    [InlineData(20_000)]
    public void Only_the_end_of_a_response_is_sent_without_waiting_for_more(int room)
    {
        using TlsPair pair = TlsPair.Connect();

        for (OutputQueue queue = QueueResponse(pair); !queue.IsEmpty; queue.Send(pair.Server, TurnBytes)) pair.Socket.RoomBytes = room;

        Assert.True(pair.Socket.Sends[0].More);
        Assert.False(pair.Socket.Sends[^1].More);
    }

    [Fact]
    public void Cold_bytes_in_the_middle_of_a_response_are_not_read_before_they_are_loaded()
    {
        using TlsPair pair = TlsPair.Connect();
        OutputQueue queue = QueueResponse(pair, cachedBytes: 40_000);
        pair.Socket.RoomBytes = 10_000;
        Assert.Equal(IoStatus.WouldBlock, queue.Send(pair.Server, TurnBytes));
        Assert.Null(queue.Cold);

        pair.Socket.RoomBytes = int.MaxValue;
        Assert.Equal(IoStatus.Done, queue.Send(pair.Server, TurnBytes));
        Assert.Equal((HeadBytes + 40_000, 40_000), (queue.Cold!.Value.Position, _file.BytesRead));

        queue.OnColdBytesRead(queue.Cold.Value.Length);
        Assert.Equal(IoStatus.Done, queue.Send(pair.Server, TurnBytes));
        AssertSameBytes(Response, pair.ReceiveAll());
    }

    [Fact]
    public void Responses_arrive_in_order_although_more_are_queued_while_the_socket_is_full_or_the_file_is_cold()
    {
        using TlsPair pair = TlsPair.Connect();
        for (int seed = 0; seed < 60; seed++)
        {
            var random = new Random(seed);
            var queue = new OutputQueue(pair.Pool);
            using var expected = new MemoryStream();
            for (int parts = 8; parts > 0 || !queue.IsEmpty;)
            {
                for (; parts > 0 && random.Next(2) == 0; parts--) _file.AppendRandomPart(queue, random, expected);
                pair.Socket.RoomBytes = random.Next(random.Next(2) == 0 ? 30 : 150_000);
                Assert.NotEqual(IoStatus.Closed, queue.Send(pair.Server, random.Next(1, 200_000)));
                if (queue.Cold is { } cold) queue.OnColdBytesRead(random.Next(1, cold.Length + 1));
            }

            AssertSameBytes(expected.ToArray(), pair.ReceiveAll());
            Assert.Equal((0, 0), (_file.Held, pair.Pool.RentedBytes));
        }
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(40_000, false)]
    [InlineData(40_000, true)]
    public void A_connection_that_breaks_in_the_middle_of_a_response_is_reported_and_leaves_nothing_behind(int room, bool isFullFirst)
    {
        using TlsPair pair = TlsPair.Connect();
        OutputQueue queue = QueueResponse(pair);
        pair.Socket.RoomBytes = room;
        if (isFullFirst) Assert.Equal(IoStatus.WouldBlock, queue.Send(pair.Server, TurnBytes));
        pair.Socket.Breaks = true;

        Assert.Equal(IoStatus.Closed, queue.Send(pair.Server, TurnBytes));
        Assert.Equal(Response.Length, queue.PendingBytes);
        pair.Server.Dispose();
        Assert.Equal(IoStatus.Closed, queue.Send(pair.Server, TurnBytes));
        queue.Clear();

        Assert.Equal((0, 0), (_file.Held, pair.Pool.RentedBytes));
    }

    [Fact]
    public void An_owner_that_offers_its_bytes_again_in_smaller_pieces_sends_each_of_them_once()
    {
        using TlsPair pair = TlsPair.Connect();
        pair.Socket.RoomBytes = 100;
        Assert.Equal(IoResult.WouldBlock, pair.Server.Send(Response, more: false));
        pair.Socket.RoomBytes = int.MaxValue;

        for (int sent = 0; sent < Response.Length;)
            sent += pair.Server.Send(Response.AsSpan(sent, Math.Min(7000, Response.Length - sent)), more: false).Bytes;

        AssertSameBytes(Response, pair.ReceiveAll());
    }

    [Fact]
    public void The_lane_that_computes_a_handshake_does_not_use_the_socket()
    {
        using var pair = new TlsPair();
        pair.Client.Advance();
        Assert.Equal(HandshakeStatus.MustCompute, pair.Server.ContinueHandshake());

        pair.Server.ComputeHandshake();
        Assert.Empty(pair.Socket.Sends);

        pair.Server.ContinueHandshake();
        Assert.NotEmpty(pair.Socket.Sends);
    }

    private static void AssertSameBytes(byte[] expected, byte[] actual) =>
        Assert.Equal((expected.Length, expected.Length), (actual.Length, expected.AsSpan().CommonPrefixLength(actual)));

    /// <summary>Returns places in the encrypted response: around the beginning, the header and the end of each TLS record.</summary>
    private int[] FindBoundaries(TlsPair pair)
    {
        const int PlainBytes = 16 * 1024;
        QueueResponse(pair).Send(pair.Server, TurnBytes);
        AssertSameBytes(Response, pair.ReceiveAll());
        int total = pair.Socket.Sends.Sum(send => send.Bytes);
        int records = (Response.Length / PlainBytes) + 1;
        int recordBytes = PlainBytes + ((total - Response.Length) / records);
        int[] distances = [-1, 0, 1, 5];
        IEnumerable<int> places = Enumerable.Range(0, records).SelectMany(record => distances.Select(by => (record * recordBytes) + by));
        return [.. places.Where(place => place >= 0), total - 1];
    }

    private OutputQueue QueueResponse(TlsPair pair, int cachedBytes = RegionBytes)
    {
        var queue = new OutputQueue(pair.Pool);
        queue.Append(Response.AsSpan(0, HeadBytes));
        queue.Append(_file.Region(HeadBytes, RegionBytes, cachedBytes));
        return queue;
    }
}
