using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using Sluice.Scenarios.Chaos;

namespace Sluice.Scenarios.Outages;

/// <summary>
/// Delays all packets between nodes, also on kernels without netem. The nodes send them to the bridge, which routes them into a TUN device.
/// They are read from there, and written back later.
/// </summary>
internal sealed partial class DelayLine : IDisposable
{
    private const string Device = "delay";
    private const int RouteTable = 100;
    private const int MostPackets = 20_000;

    /// <summary>Linux's TUNSETIFF.</summary>
    private const uint SetInterface = 0x400454ca;

    /// <summary>Linux's IFF_TUN and IFF_NO_PI: plain IP packets.</summary>
    private const short PlainPackets = 0x1001;

    private readonly FileStream _device = new("/dev/net/tun", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0);
    private readonly BlockingCollection<(long ReadAt, byte[] Bytes)> _packets = new(MostPackets);
    private readonly TimeSpan _delay;

    /// <param name="nodes">How many namespaces there are.</param>
    /// <param name="delay">The delay in each direction.</param>
    public DelayLine(int nodes, TimeSpan delay)
    {
        _delay = delay;
        Span<byte> request = stackalloc byte[40];
        Encoding.ASCII.GetBytes(Device, request);
        MemoryMarshal.Write(request[16..], PlainPackets);
        if (Control(_device.SafeFileHandle, SetInterface, request) < 0) throw new Win32Exception();
        SluiceProgram.Shell(
            $"""
            echo 1 > /proc/sys/net/ipv4/ip_forward
            for filter in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 > "$filter"; done
            ip link set {Device} up
            ip route add default dev {Device} table {RouteTable}
            ip rule add iif {NodeNetwork.Bridge} lookup {RouteTable}
            """);
        string[] addresses = [.. Enumerable.Range(1, nodes).Select(NodeNetwork.AddressOf)];
        for (int node = 1; node <= nodes; node++)
        {
            string ip = $"ip -n {NodeNetwork.NamespaceOf(node)}", router = NodeNetwork.AddressOf(NodeNetwork.Clients);
            foreach (string other in addresses.Except([addresses[node - 1]])) SluiceProgram.Shell($"{ip} route add {other} via {router}");
        }
        new Thread(Receive) { IsBackground = true }.Start();
        new Thread(Deliver) { IsBackground = true }.Start();
    }

    /// <summary>A read from the device can't be interrupted, so the threads end only with the process.</summary>
    public void Dispose() => _device.Dispose();

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Control(SafeHandle descriptor, nuint request, Span<byte> argument);

    private void Receive() => UntilDisposed(() =>
    {
        Span<byte> packet = stackalloc byte[2048];
        int length = _device.Read(packet);
        _packets.Add((Stopwatch.GetTimestamp(), packet[..length].ToArray()));
    });

    private void Deliver() => UntilDisposed(() =>
    {
        (long readAt, byte[] bytes) = _packets.Take();
        TimeSpan rest = _delay - Stopwatch.GetElapsedTime(readAt);
        if (rest > TimeSpan.Zero) Thread.Sleep(rest);
        _device.Write(bytes);
    });

    private static void UntilDisposed(Action step)
    {
        try
        {
            while (true) step();
        }
        catch (ObjectDisposedException)
        {
            // The campaign is over.
        }
    }
}
