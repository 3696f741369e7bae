using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Sluice.TestKit;

/// <summary>
/// Stands before an object store on this machine, and throttles, stalls and breaks its requests. It changes no header that is signed, so
/// it works for S3 and Azure. Each connection carries one request.
/// </summary>
public sealed class FaultyStoreProxy : IDisposable
{
    private const string SlowDown = "<Error><Code>SlowDown</Code><Message>Please reduce your request rate.</Message></Error>";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _closing = new();
    private readonly Lock _choosing = new();
    private readonly int _storePort;
    private long _uploadedBytes;
    private long _downloadedBytes;

    /// <summary>Begins to listen, on a free port.</summary>
    public FaultyStoreProxy(int storePort)
    {
        _storePort = storePort;
        _listener.Start();
        Address = _listener.LocalEndpoint.ToString()!;
        _ = AcceptAsync();
    }

    public string Address { get; }

    /// <summary>Gets the method and the target of each request, as in "GET /bucket/key". Its calls don't overlap.</summary>
    public Func<string, StoreFault> Choose { get; set; } = static _ => StoreFault.None;

    /// <summary>All requests so far, with the value of their header Range, if any.</summary>
    public ConcurrentQueue<(string Line, string? Range, StoreFault Fault)> Requests { get; } = [];

    /// <summary>The bytes of the bodies that have reached the store.</summary>
    public long UploadedBytes => Volatile.Read(ref _uploadedBytes);

    /// <summary>The bytes of the bodies that were sent to clients.</summary>
    public long DownloadedBytes => Volatile.Read(ref _downloadedBytes);

    public void Dispose()
    {
        _listener.Dispose();
        _closing.Cancel();
    }

    private static string? FindHeader(List<string> head, string name) =>
        head.Find(line => line.StartsWith($"{name}:", StringComparison.OrdinalIgnoreCase))?[(name.Length + 1)..].Trim();

    /// <summary>Returns the lines up to the empty one, without those that are about the connection, which is to be closed.</summary>
    private static async Task<(List<string> Lines, bool ExpectsContinue)> ReadHeadAsync(Stream stream, CancellationToken token)
    {
        var text = new StringBuilder();
        for (byte[] one = new byte[1]; text is not [.., '\r', '\n', '\r', '\n']; text.Append((char)one[0]))
            await stream.ReadExactlyAsync(one, token);
        List<string> lines = [.. text.ToString().Split("\r\n", StringSplitOptions.RemoveEmptyEntries)];
        bool expectsContinue = FindHeader(lines, "Expect") is not null;
        lines.RemoveAll(static line => line.Split(':')[0].ToUpperInvariant() is "EXPECT" or "CONNECTION" or "KEEP-ALIVE");
        return ([.. lines, "Connection: close"], expectsContinue);
    }

    private static byte[] Encode(IEnumerable<string> head) => Encoding.Latin1.GetBytes($"{string.Join("\r\n", head)}\r\n\r\n");

    private async Task AcceptAsync()
    {
        try
        {
            while (true) _ = ServeAsync(await _listener.AcceptSocketAsync(), _closing.Token);
        }
        catch (Exception closed) when (closed is SocketException or InvalidOperationException)
        {
            // The proxy was disposed.
        }
    }

    private async Task ServeAsync(Socket socket, CancellationToken token)
    {
        using Socket owned = socket;
        await using var client = new NetworkStream(socket);
        try
        {
            (List<string> head, bool expectsContinue) = await ReadHeadAsync(client, token);
            if (expectsContinue) await client.WriteAsync(Encode(["HTTP/1.1 100 Continue"]), token);
            byte[] body = new byte[int.Parse(FindHeader(head, "Content-Length") ?? "0", CultureInfo.InvariantCulture)];
            await client.ReadExactlyAsync(body, token);

            string line = head[0][..head[0].LastIndexOf(' ')];
            StoreFault fault;
            lock (_choosing) fault = Choose(line);
            Requests.Enqueue((line, FindHeader(head, "Range") ?? FindHeader(head, "x-ms-range"), fault));
            await RespondAsync(client, head, body, fault, token);
            if (fault is StoreFault.Stall or StoreFault.StalledBody) await client.CopyToAsync(Stream.Null, token);
            if (fault is StoreFault.Outage or StoreFault.LostResponse or StoreFault.BrokenBody) socket.LingerState = new(true, 0);
        }
        catch (Exception failure) when (failure is IOException or SocketException or OperationCanceledException)
        {
            // The client or the store has gone.
        }
    }

    private async Task RespondAsync(NetworkStream client, List<string> head, byte[] body, StoreFault fault, CancellationToken token)
    {
        if (fault is StoreFault.Outage or StoreFault.Stall) return;
        (List<string> lines, byte[] content) = fault == StoreFault.SlowDown
            ? (["HTTP/1.1 503 Slow Down", "Connection: close", $"Content-Length: {SlowDown.Length}"], Encoding.ASCII.GetBytes(SlowDown))
            : await AskStoreAsync(head, body, token);
        if (fault == StoreFault.LostResponse) return;
        int length = fault is StoreFault.BrokenBody or StoreFault.StalledBody ? content.Length / 2 : content.Length;
        Interlocked.Add(ref _downloadedBytes, length);
        await client.WriteAsync(Encode(lines), token);
        await client.WriteAsync(content.AsMemory(0, length), token);
    }

    private async Task<(List<string> Head, byte[] Body)> AskStoreAsync(List<string> head, byte[] body, CancellationToken token)
    {
        using var store = new TcpClient { NoDelay = true };
        await store.ConnectAsync(IPAddress.Loopback, _storePort, token);
        await store.GetStream().WriteAsync(Encode(head), token);
        await store.GetStream().WriteAsync(body, token);
        Interlocked.Add(ref _uploadedBytes, body.Length);
        (List<string> lines, _) = await ReadHeadAsync(store.GetStream(), token);
        using var rest = new MemoryStream();
        await store.GetStream().CopyToAsync(rest, token);
        return (lines, rest.ToArray());
    }
}
