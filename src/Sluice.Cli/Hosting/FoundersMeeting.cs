using System.Net;
using System.Net.Sockets;
using Sluice.Base.Transports;
using Sluice.Server.Hosting.Formatting;
using Sluice.Server.Settings;

namespace Sluice.Cli.Hosting;

/// <summary>
/// Lets a cluster be founded only while all its first controllers are there. A mere majority could be fresh copies of old folders, and
/// would begin an empty cluster while the only node with the metadata is down. If that node runs, the others don't vote.
/// </summary>
internal static class FoundersMeeting
{
    private const int ConnectMs = 3000;
    private const int PauseMs = 250;

    /// <summary>Waits until all other first controllers accept connections. Returns false if <paramref name="stop"/> ends first.</summary>
    public static async Task<bool> WaitAsync(string founders, BrokerSettings settings, Action<string> say, Task stop)
    {
        InitialController[] others = [.. InitialController.ParseAll(founders).Where(founder => founder.NodeId != settings.NodeId)];
        if (!settings.IsController || others.Length == 0) return true;

        // The others wait for this node too, whose real listener opens only after the formatting.
        using TcpListener sign = Listen(settings.Listeners.Listeners.First(listener => settings.Listeners.IsController(listener.Name)));
        for (string said = ""; !stop.IsCompleted; await Task.Delay(PauseMs))
        {
            while (sign.Pending()) sign.AcceptSocket().Dispose();
            bool[] isThere = await Task.WhenAll(others.Select(IsThereAsync));
            string missing = string.Join(", ", others.Where((_, i) => !isThere[i]).Select(Describe));
            if (missing.Length == 0) return true;
            if (missing != said) say($"Waiting for {missing}, because a new cluster needs all its first controllers.");
            said = missing;
        }
        return false;
    }

    private static string Describe(InitialController founder) => $"node {founder.NodeId} ({founder.Host}, port {founder.Port})";

    private static TcpListener Listen(ListenerEndpoint endpoint)
    {
        TcpListener listener = IPAddress.TryParse(endpoint.Host, out IPAddress? address) && !endpoint.IsWildcard
            ? new TcpListener(address, endpoint.Port)
            : TcpListener.Create(endpoint.Port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException e)
        {
            listener.Dispose();
            throw new CommandFailedException($"Cannot listen on {endpoint}: {e.Message}. Does this node run already?");
        }
    }

    private static async Task<bool> IsThereAsync(InitialController founder)
    {
        using var patience = new CancellationTokenSource(ConnectMs);
        try
        {
            using Socket socket = await new TcpDialer().ConnectAsync(founder.Host, founder.Port, patience.Token);
            return true;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return false;
        }
    }
}
