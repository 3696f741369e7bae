using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Sluice.Base.Transports;

/// <summary>
/// Opens TCP connections for code that doesn't run on a lane. It tries the addresses of a host as <see cref="RacingConnection"/> does. Any
/// thread may use it.
/// </summary>
public sealed class TcpDialer
{
    /// <summary>
    /// After this much silence, the system checks whether the other end still exists. Firewalls and load balancers forget silent
    /// connections after some minutes, without telling anybody.
    /// </summary>
    private const int SecondsBeforeCheck = 60;

    private const int SecondsBetweenChecks = 10;
    private const int MaxUnanswered = 1000;

    private readonly ConcurrentDictionary<EndPoint, long> _unanswered = new(); // with the number of the latest failure
    private long _failures;

    /// <summary>
    /// Connects for .NET's HTTP client. By itself, that tries one address after the other, so a silent one takes all its time.
    /// </summary>
    public static ValueTask<Stream> DialForHttpAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken) =>
        new TcpDialer().DialAsync(context.DnsEndPoint.Host, context.DnsEndPoint.Port, cancellationToken);

    /// <summary>Returns a stream to the first address of the host that accepts a connection.</summary>
    /// <exception cref="SocketException">None does.</exception>
    public async ValueTask<Stream> DialAsync(string host, int port, CancellationToken cancellationToken) =>
        new NetworkStream(await ConnectAsync(host, port, cancellationToken).ConfigureAwait(false), ownsSocket: true);

    /// <summary>Like <see cref="DialAsync"/>, but returns the socket.</summary>
    public async Task<Socket> ConnectAsync(string host, int port, CancellationToken cancellationToken)
    {
        if (IPAddress.TryParse(host, out IPAddress? literal))
            return await ConnectAsync(literal, port, cancellationToken).ConfigureAwait(false);
        Task<IPAddress[]> lookup = Dns.GetHostAddressesAsync(host, cancellationToken);
        Abandon(lookup, static _ => { }); // The system can't cancel it, so it may fail when nobody waits any more.
        IPAddress[] addresses = await lookup.WaitAsync(cancellationToken).ConfigureAwait(false);
        return await ConnectAsync(addresses, port, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// An address has accepted a connection, but nothing responded there, as with a frozen process or a proxy without a server. From now on
    /// it is tried behind the others of its host.
    /// </summary>
    public void OnUnanswered(EndPoint remote)
    {
        if (_unanswered.Count >= MaxUnanswered) _unanswered.Clear();
        _unanswered[remote] = Interlocked.Increment(ref _failures);
    }

    /// <exception cref="SocketException">No address accepts a connection. The exception is a refusal, if there was one.</exception>
    internal async Task<Socket> ConnectAsync(IPAddress[] addresses, int port, CancellationToken cancellationToken)
    {
        var waiting = new Queue<IPAddress>(
            HostAddress.Order(addresses).OrderBy(address => _unanswered.GetValueOrDefault(new IPEndPoint(address, port))));
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task<Socket>> attempts = [];
        SocketException? failure = null;
        try
        {
            while (waiting.Count + attempts.Count > 0)
            {
                if (waiting.TryDequeue(out IPAddress? next)) attempts.Add(ConnectAsync(next, port, race.Token));
                Task stagger = Task.Delay(waiting.Count > 0 ? RacingConnection.StaggerMs : Timeout.Infinite, race.Token);
                await Task.WhenAny([.. attempts, stagger]).ConfigureAwait(false);
                cancellationToken.ThrowIfCancellationRequested();
                if (attempts.Find(static attempt => attempt.IsCompleted) is not { } ended) continue;
                attempts.Remove(ended);
                try
                {
                    return await ended.ConfigureAwait(false);
                }
                catch (SocketException e)
                {
                    if (failure is null || e.SocketErrorCode == SocketError.ConnectionRefused) failure = e;
                }
            }

            throw failure ?? new SocketException((int)SocketError.HostNotFound);
        }
        finally
        {
            await race.CancelAsync().ConfigureAwait(false);
            foreach (Task<Socket> loser in attempts) Abandon(loser, static socket => socket.Dispose());
        }
    }

    private static async Task<Socket> ConnectAsync(IPAddress address, int port, CancellationToken cancellationToken)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(address, port, cancellationToken).ConfigureAwait(false);
            _ = socket.RemoteEndPoint; // The socket keeps it. After a reset, the system would not tell it any more.
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, SecondsBeforeCheck);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, SecondsBetweenChecks);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Looks at the end of a task that nobody may wait for, so that its failure doesn't count as unobserved.</summary>
    private static void Abandon<T>(Task<T> task, Action<T> onResult) => _ = task.ContinueWith(
        ended =>
        {
            if (ended.IsCompletedSuccessfully) onResult(ended.Result);
            else _ = ended.Exception;
        },
        CancellationToken.None,
        TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);
}
