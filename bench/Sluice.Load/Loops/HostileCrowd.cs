using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Sluice.Load.Servers;

namespace Sluice.Load.Loops;

/// <summary>
/// Connections that never log in, from addresses of this machine to a port of 127.0.0.1. Each comes back about a second after it was
/// closed. They have their own process with the lowest priority: a real attacker would neither take the cores of the node, nor pause the
/// good client to collect garbage.
/// </summary>
internal sealed class HostileCrowd(int port, int addresses, bool variesHellos)
{
    /// <summary>The first argument of that process.</summary>
    public const string Argument = "--be-hostile";

    private const int PauseMs = 1000;

    private static readonly Range HelloRandom = 11..43;
    private static readonly byte[] Hello = RecordHello();
    private static readonly byte[] HalfHello = [0x16, 3, 1, 2, 0, 1, 0, 1, 0xfc, 3, 3, .. new byte[250]];
    private static readonly byte[] UnfinishedFrame = [0, 0, 0xff, 0, 0, 18, .. new byte[60_000]];
    private static readonly byte[] HugeFrame = [6, 0, 0, 0, .. new byte[60_000]];

    // A whole handshake costs this process more than the node, and with many of them it could not keep its connections open. A replayed
    // ClientHello costs the node nearly as much, and this process nothing.
    private static readonly Kind[] Mix =
    [
        .. Enumerable.Repeat(Kind.Silent, 84), .. Enumerable.Repeat(Kind.HalfHello, 84), .. Enumerable.Repeat(Kind.Drip, 72),
        .. Enumerable.Repeat(Kind.ReplayedHello, 43), .. Enumerable.Repeat(Kind.Garbage, 15),
        Kind.UnfinishedFrame, Kind.HugeFrame, Kind.WrongPassword,
    ];

    private readonly byte[] _ignored = new byte[4096];
    private int _open;
    private int _connects;
    private int _handshakes;
    private int _refusals;

    private enum Kind
    {
        Silent,
        HalfHello,
        ReplayedHello,
        Garbage,
        Drip,
        UnfinishedFrame,
        HugeFrame,
        WrongPassword,
    }

    /// <summary>Starts the process. When its input is closed, it prints what it has done, and ends.</summary>
    public static Process Start(int port, int addresses, int connections, bool variesHellos)
    {
        string program = Path.Combine(AppContext.BaseDirectory, "Sluice.Load");
        string[] arguments = ["--idle", "0", program, Argument, $"{port}", $"{addresses}", $"{connections}", $"{variesHellos}"];
        return Process.Start(new ProcessStartInfo("chrt", arguments)
        {
            RedirectStandardInput = true, RedirectStandardOutput = true,
            Environment = { ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0", ["DOTNET_TieredCompilation"] = "0" },
        })!;
    }

    /// <summary>Returns the exit code of the process.</summary>
    public int Run(int connections)
    {
        Task[] members = [.. Enumerable.Range(0, connections).Select(RunAsync)];
        Console.In.ReadToEnd();
        Exception? failure = Array.Find(members, member => member.IsFaulted)?.Exception?.InnerException;
        Console.Write(failure?.Message
            ?? $"{_connects} connections, {_open} open at the end, {_handshakes} handshakes, {_refusals} refused passwords");
        return failure is null ? 0 : 1;
    }

    private static byte[] RecordHello()
    {
        var sent = new MemoryStream();
        using var tls = new SslStream(sent);
        _ = tls.AuthenticateAsClientAsync(SecureListener.CreateClientOptions()); // It fails at once, because nothing can be read.
        return sent.Length > 0 ? sent.ToArray() : throw new InvalidOperationException("no ClientHello was written");
    }

    private async Task RunAsync(int number)
    {
        var random = new Random(number);
        while (true)
        {
            await Task.Delay(random.Next(2 * PauseMs));
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            if (addresses > 1) socket.Bind(new IPEndPoint(new IPAddress([127, 0, 1, (byte)(1 + (number % addresses))]), 0));
            try
            {
                await socket.ConnectAsync(IPAddress.Loopback, port);
                await MisbehaveAsync(new NetworkStream(socket), Mix[number % Mix.Length], random);
            }
            catch (Exception e) when (e is IOException or SocketException or AuthenticationException)
            {
                // The node has closed the connection, as it should.
            }
        }
    }

    private async Task MisbehaveAsync(Stream stream, Kind kind, Random random)
    {
        Interlocked.Increment(ref _connects);
        Interlocked.Increment(ref _open);
        try
        {
            if (kind is Kind.UnfinishedFrame or Kind.HugeFrame or Kind.WrongPassword)
            {
                var tls = new SslStream(stream);
                stream = tls;
                await tls.AuthenticateAsClientAsync(SecureListener.CreateClientOptions());
                Interlocked.Increment(ref _handshakes);
            }
            await SendAsync(stream, kind, random);
            while (await stream.ReadAsync(_ignored) > 0) continue;
        }
        finally
        {
            Interlocked.Decrement(ref _open);
            await stream.DisposeAsync();
        }
    }

    private async Task SendAsync(Stream stream, Kind kind, Random random)
    {
        switch (kind)
        {
            case Kind.HalfHello: await stream.WriteAsync(HalfHello); break;
            case Kind.ReplayedHello:
                byte[] hello = [.. Hello];
                if (variesHellos) Random.Shared.NextBytes(hello.AsSpan(HelloRandom));
                await stream.WriteAsync(hello);
                break;
            case Kind.UnfinishedFrame: await stream.WriteAsync(UnfinishedFrame); break;
            case Kind.HugeFrame: await stream.WriteAsync(HugeFrame); break;
            case Kind.Garbage:
                byte[] garbage = new byte[200];
                random.NextBytes(garbage);
                await stream.WriteAsync(garbage);
                break;
            case Kind.Drip:
                for (int i = 0; i < HalfHello.Length; i++)
                {
                    await stream.WriteAsync(HalfHello.AsMemory(i, 1));
                    await Task.Delay(PauseMs);
                }
                break;
            case Kind.WrongPassword:
                if (await SecureListener.LogInAsync(stream, SecureListener.PlainLogin("wrong")))
                    throw new InvalidOperationException("a wrong password was accepted");
                Interlocked.Increment(ref _refusals);
                break;
        }
    }
}
