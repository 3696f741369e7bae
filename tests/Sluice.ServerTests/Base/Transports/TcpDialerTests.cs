using System.Net;
using System.Net.Sockets;
using Sluice.Base.Transports;
using Xunit;

namespace Sluice.Tests.Base.Transports;

public sealed class TcpDialerTests : IDisposable
{
    private static readonly IPAddress Second = IPAddress.Parse("127.0.0.2");

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly TcpDialer _dialer = new();

    public TcpDialerTests() => _listener.Start();

    private int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Dispose() => _listener.Dispose();

    [Fact]
    public async Task The_next_address_is_tried_when_nobody_listens_at_the_first() =>
        Assert.Equal(IPAddress.Loopback, await WinnerAsync(Second, IPAddress.IPv6Loopback, IPAddress.Loopback));

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_silent_address_does_not_keep_the_next_waiting()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux ignores connections while the queue of a listener is full");
        using var silent = new TcpListener(Second, Port);
        silent.Start(backlog: 0);
        using Socket filler = await _dialer.ConnectAsync([Second], Port, CancellationToken.None);

        Assert.Equal(IPAddress.Loopback, await WinnerAsync(Second, IPAddress.Loopback));
    }

    [Fact]
    public async Task An_address_that_accepts_but_does_not_answer_goes_last()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "other systems have one loopback address");
        using var frozen = new TcpListener(Second, Port);
        frozen.Start();

        _dialer.OnUnanswered(frozen.LocalEndpoint);

        Assert.Equal(IPAddress.Loopback, await WinnerAsync(Second, IPAddress.Loopback));
    }

    [Fact]
    public void IPv4_comes_first_and_then_the_families_take_turns() => Assert.Equal(
        "10.0.0.2 ::2 10.0.0.1 ::1 ::3",
        string.Join(' ', HostAddress.Order("::2 ::1 ::3 10.0.0.2 10.0.0.1 10.0.0.2".Split(' ').Select(IPAddress.Parse)).AsEnumerable()));

    /// <summary>Most computers have two addresses for this name. On Linux, a socket with some options only tries the first one.</summary>
    [Fact]
    public async Task A_name_can_be_dialed()
    {
        await using Stream stream = await _dialer.DialAsync("localhost", Port, CancellationToken.None);
        Assert.True(stream.CanWrite);
    }

    [Fact]
    public async Task A_connection_that_was_lost_silently_is_noticed_within_minutes()
    {
        using Socket socket = await _dialer.ConnectAsync("127.0.0.1", Port, CancellationToken.None);
        Assert.Equal(60, socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime));
        Assert.Equal(10, socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval));
    }

    [Fact]
    public Task A_host_without_addresses_is_a_failure() => Assert.ThrowsAsync<SocketException>(() => WinnerAsync());

    private async Task<IPAddress> WinnerAsync(params IPAddress[] addresses)
    {
        using Socket socket = await _dialer.ConnectAsync(addresses, Port, CancellationToken.None);
        return ((IPEndPoint)socket.RemoteEndPoint!).Address;
    }
}
