using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;

namespace Sluice.TestKit;

/// <summary>
/// A TUN device whose packets wait for half a round trip, and come back. So TCP itself sees the delay, and the sizes of its buffers count
/// as in a real network. A proxy would hide them, and not every kernel has netem. It lasts as long as the process.
/// </summary>
/// <param name="packetBytes">The MTU that the caller gives the device.</param>
/// <param name="swapsAddresses">True if packets come back as if their destination had sent them. Their checksums stay right.</param>
internal sealed partial class DelayLine(int packetBytes, bool swapsAddresses)
{
    public const string Device = "delay";

    private const int MostPackets = 20_000;
    private const int ReadWrite = 2;
    private const int SetInterface = 0x400454CA; // TUNSETIFF
    private const short PlainPackets = 0x1001; // IFF_TUN | IFF_NO_PI
    private const int SourceAt = 12;
    private const int DestinationAt = 16;

    private readonly ConcurrentStack<byte[]> _free = new();
    private readonly int _descriptor = Open("/dev/net/tun", ReadWrite);

    public int RoundTripMs { get; set; }

    public void Start()
    {
        byte[] request = new byte[40]; // struct ifreq: a name of 16 bytes, and then the flags
        Encoding.ASCII.GetBytes(Device, request);
        BitConverter.TryWriteBytes(request.AsSpan(16), PlainPackets);
        if (_descriptor < 0 || Ioctl(_descriptor, SetInterface, request) < 0)
            throw new IOException($"/dev/net/tun can't be used: {Marshal.GetLastPInvokeErrorMessage()}");
        BlockingCollection<Packet> waiting = new(MostPackets);
        new Thread(() => Receive(waiting)) { IsBackground = true }.Start();
        new Thread(() => Deliver(waiting)) { IsBackground = true }.Start();
    }

    private void Receive(BlockingCollection<Packet> waiting)
    {
        while (true)
        {
            if (!_free.TryPop(out byte[]? packet)) packet = new byte[packetBytes];
            int length = (int)Read(_descriptor, packet, packet.Length);
            bool isIpv4 = length > 0 && packet[0] >> 4 == 4;
            if (isIpv4) waiting.Add(new Packet(packet, length, Stopwatch.GetTimestamp()));
        }
    }

    private void Deliver(BlockingCollection<Packet> waiting)
    {
        foreach ((byte[] packet, int length, long arrivedAt) in waiting.GetConsumingEnumerable())
        {
            double leftUs = (RoundTripMs * 500.0) - Stopwatch.GetElapsedTime(arrivedAt).TotalMicroseconds;
            if (leftUs >= 1) _ = Sleep((uint)leftUs);
            for (int i = 0; swapsAddresses && i < DestinationAt - SourceAt; i++)
                (packet[SourceAt + i], packet[DestinationAt + i]) = (packet[DestinationAt + i], packet[SourceAt + i]);
            _ = Write(_descriptor, packet, length);
            _free.Push(packet);
        }
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Ioctl(int descriptor, nint request, Span<byte> argument);

    [LibraryImport("libc", EntryPoint = "read")]
    private static partial nint Read(int descriptor, Span<byte> into, nint length);

    [LibraryImport("libc", EntryPoint = "write")]
    private static partial nint Write(int descriptor, ReadOnlySpan<byte> bytes, nint length);

    [LibraryImport("libc", EntryPoint = "usleep")]
    private static partial int Sleep(uint microseconds);

    private readonly record struct Packet(byte[] Bytes, int Length, long ArrivedAt);
}
