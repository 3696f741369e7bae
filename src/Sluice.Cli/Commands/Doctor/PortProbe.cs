using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;

namespace Sluice.Cli.Commands.Doctor;

/// <summary>
/// Finds out what listens at an address. It uses sockets of its own, because a client only says that it has failed, and not at which step.
/// </summary>
internal static class PortProbe
{
    private const int HeadBytes = 8;
    private const int MaxResponseBytes = 64 * 1024;

    /// <summary>
    /// ApiVersions in version 0, which every broker answers. Its correlation id is two line breaks, so that an HTTP server answers too.
    /// </summary>
    private static readonly byte[] Question = [0, 0, 0, 16, 0, 18, 0, 0, .. "\r\n\r\n"u8, 0, 6, .. "sluice"u8];

    /// <summary>An empty ClientHello. A TLS server that closes the connection after anything else answers this with an alert.</summary>
    private static readonly byte[] TlsHello = [0x16, 3, 1, 0, 4, 1, 0, 0, 0];

    /// <summary>Never takes longer than the limit, and never throws for what the network or the other side does.</summary>
    public static Task<ProbedPort> ProbeAsync(string host, int port, TimeSpan limit) =>
        TryAddressesAsync(host, port, limit, ProbeAsync, PortKind.Broker);

    /// <summary>Sends nothing, so an open port is <see cref="PortKind.Silent"/>.</summary>
    public static Task<ProbedPort> ConnectAsync(string host, int port, TimeSpan limit) =>
        TryAddressesAsync(host, port, limit, static (target, ip, deadline) => AskAsync(target, ip, [], deadline), PortKind.Silent);

    private static async Task<ProbedPort> TryAddressesAsync(
        string host, int port, TimeSpan limit, Func<ProbedPort, IPAddress, CancellationToken, Task<ProbedPort>> probe, PortKind best)
    {
        using var deadline = new CancellationTokenSource(limit);
        var found = new ProbedPort(host, port, PortKind.UnknownHost);
        try
        {
            // The system can't cancel a lookup, so this only stops waiting for it.
            IPAddress[] addresses = await Dns.GetHostAddressesAsync(host, deadline.Token).WaitAsync(deadline.Token);
            if (addresses.Length == 0) return found;
            found = found with { Resolved = addresses };
        }
        catch (Exception e) when (e is SocketException or ArgumentException or OperationCanceledException)
        {
            return found;
        }

        // A name often has an address on which nothing listens, such as ::1 of localhost.
        List<ProbedPort> results = [];
        await foreach (Task<ProbedPort> next in Task.WhenEach(found.Resolved.Select(ip => probe(found, ip, deadline.Token))))
        {
            results.Add(await next);
            if (results[^1].Kind == best) await deadline.CancelAsync();
        }
        return results.MaxBy(static result => result.Kind)!;
    }

    private static async Task<ProbedPort> ProbeAsync(ProbedPort target, IPAddress ip, CancellationToken deadline)
    {
        ProbedPort found = await AskAsync(target, ip, Question, deadline);
        if (found.Kind != PortKind.Closed) return found;
        return (await AskAsync(target, ip, TlsHello, deadline)).Kind == PortKind.Tls ? found with { Kind = PortKind.Tls } : found;
    }

    private static async Task<ProbedPort> AskAsync(ProbedPort target, IPAddress ip, byte[] question, CancellationToken deadline)
    {
        try
        {
            using var socket = new Socket(ip.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            long start = Stopwatch.GetTimestamp();
            await socket.ConnectAsync(ip, target.Port, deadline);
            target = target with { ConnectTime = Stopwatch.GetElapsedTime(start) };
            if (question.Length == 0) return target with { Kind = PortKind.Silent };
            await using var stream = new NetworkStream(socket);
            await stream.WriteAsync(question, deadline);
            return await ReadAnswerAsync(target, stream, deadline);
        }
        catch (Exception e) when (e is SocketException or IOException or ArgumentOutOfRangeException or OperationCanceledException)
        {
            bool isRefused = e is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
            PortKind kind = target.ConnectTime is null ? isRefused ? PortKind.Refused : PortKind.Unreachable
                : e is OperationCanceledException ? PortKind.Silent
                : PortKind.Closed;
            return target with { Kind = kind };
        }
    }

    private static async Task<ProbedPort> ReadAnswerAsync(ProbedPort target, Stream stream, CancellationToken deadline)
    {
        // An alert of TLS is shorter than the head of a response.
        byte[] head = new byte[HeadBytes];
        int count = await stream.ReadAtLeastAsync(head, sizeof(int), cancellationToken: deadline);
        if (head is [0x15 or 0x16, 3, ..]) return target with { Kind = PortKind.Tls };
        if (head.AsSpan().StartsWith("HTTP"u8) || head[0] == '<') return target with { Kind = PortKind.Http };
        ProbedPort other = target with { Kind = PortKind.OtherProtocol };
        int length = BinaryPrimitives.ReadInt32BigEndian(head);
        if (length is < sizeof(int) or > MaxResponseBytes) return other;
        await stream.ReadExactlyAsync(head.AsMemory(count), deadline);
        if (!head.AsSpan().EndsWith("\r\n\r\n"u8)) return other;
        byte[] body = new byte[length - sizeof(int)];
        await stream.ReadExactlyAsync(body, deadline);
        return ReadVersions(body) is { } versions
            ? target with { Kind = versions.ContainsKey(ApiKey.Metadata) ? PortKind.Broker : PortKind.Controller, Versions = versions }
            : other;
    }

    private static Dictionary<ApiKey, (short, short)>? ReadVersions(byte[] body)
    {
        try
        {
            var reader = new WireReader(body, int.MaxValue);
            var response = new ApiVersionsResponse();
            response.Read(ref reader, 0);
            return response.ApiKeys.DistinctBy(static api => api.ApiKey)
                .ToDictionary(static api => (ApiKey)api.ApiKey, static api => (api.MinVersion, api.MaxVersion));
        }
        catch (WireFormatException)
        {
            return null;
        }
    }
}
