using System.Buffers.Binary;
using Sluice.Base.Buffers;
using Sluice.Base.Transports;
using Sluice.Server.Network;
using Xunit;

namespace Sluice.Tests.Server.Network;

/// <summary>Requests on their way through TLS to a <see cref="FrameBuffer"/>.</summary>
public sealed class TlsInputTests
{
    private const int RecordBytes = 16 * 1024;

    [Theory]
    [InlineData(int.MaxValue)]
    [InlineData(RecordBytes - 1)]
    [InlineData(999)]
    public void Frames_arrive_intact_however_they_are_cut_into_records(int mostBytesInWrite)
    {
        int[] sizes = [8, RecordBytes - 16, RecordBytes - 4, 200_000, RecordBytes - 3, 65_532, 65_533, RecordBytes - 5, 9, 100_000];
        using TlsPair pair = TlsPair.Connect();
        var input = new FrameBuffer(pair.Pool, maxFrameBytes: 1 << 20);
        Send(pair, [.. sizes.SelectMany(Frame)], mostBytesInWrite);

        foreach (int size in sizes)
        {
            for (FrameState state; (state = input.Peek(out _, out int announced)) != FrameState.Complete;)
            {
                if (state == FrameState.Large) input.BeginLarge(announced);
                else ReceiveOnce(pair, input);
            }

            Assert.True(input.Take(size, out NativeBuffer holder).Span.SequenceEqual(ContentFile.Content.AsSpan(size, size)));
            holder.Release();
        }

        Assert.Equal(IoResult.WouldBlock, pair.Server.Receive(new byte[1]));
        Assert.Equal(0, pair.Pool.RentedBytes);
    }

    [Fact]
    public void Only_the_first_record_of_a_large_frame_is_decrypted_before_the_frame_has_its_own_buffer()
    {
        using TlsPair pair = TlsPair.Connect();
        var input = new FrameBuffer(pair.Pool, maxFrameBytes: 1 << 20);
        Send(pair, Frame(200_000), int.MaxValue);

        Assert.Equal(RecordBytes, ReceiveOnce(pair, input));

        Assert.Equal(FrameState.Large, input.Peek(out _, out _));
        input.Clear();
    }

    private static byte[] Frame(int size)
    {
        byte[] frame = [0, 0, 0, 0, .. ContentFile.Content.AsSpan(size, size)];
        BinaryPrimitives.WriteInt32BigEndian(frame, size);
        return frame;
    }

    private static void Send(TlsPair pair, byte[] bytes, int mostBytesInWrite)
    {
        for (int sent = 0; sent < bytes.Length;)
            sent += pair.Client.Send(bytes.AsSpan(sent, Math.Min(mostBytesInWrite, bytes.Length - sent)), more: false).Bytes;
    }

    private static int ReceiveOnce(TlsPair pair, FrameBuffer input)
    {
        IoResult received = pair.Server.Receive(input.FreeSpaceFor(pair.Server, 1 << 20));
        Assert.Equal(IoStatus.Done, received.Status);
        input.OnReceived(received.Bytes);
        return received.Bytes;
    }
}
