using System.Diagnostics;
using System.Net.NetworkInformation;

namespace Samples;

/// <summary>
/// Runs <c>sluice up</c> as a child process. It can't outlive the sample, even if that is killed, because it stops when its input ends.
/// </summary>
internal sealed class OwnBroker(string directory) : IAsyncDisposable
{
    private static readonly TimeSpan DownTime = TimeSpan.FromSeconds(2);

    private readonly SemaphoreSlim _changing = new(1);
    private readonly int _port = FindFreePorts();
    private Process? _process;

    public string Address => $"localhost:{_port}";

    public bool IsReady { get; private set; }

    public static async Task<OwnBroker> StartAsync(string directory)
    {
        var broker = new OwnBroker(directory);
        await broker.StartAsync();
        return broker;
    }

    /// <summary>Kills the broker, as <c>kill -9</c> does, and starts it again a little later.</summary>
    public async Task KillAndRestartAsync()
    {
        await _changing.WaitAsync();
        try
        {
            _process?.Kill();
            await StopAsync();
            await Task.Delay(DownTime);
            await StartAsync();
        }
        finally
        {
            _changing.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _changing.WaitAsync();
        await StopAsync();
        _changing.Dispose();
    }

    private async Task StartAsync()
    {
        string[] arguments =
        [
            "up", "--until-eof", "--data", directory, "--port", $"{_port}", "--log-level", "ERROR",
            "--override", "sluice.console.listeners=",
            // By default, a listener that was killed keeps its partitions for 45 seconds.
            "--override", "group.consumer.session.timeout.ms=6000", "--override", "group.consumer.min.session.timeout.ms=6000",
            "--override", "group.consumer.heartbeat.interval.ms=1000", "--override", "group.consumer.min.heartbeat.interval.ms=1000",
        ];
        string program = Path.Combine(AppContext.BaseDirectory, OperatingSystem.IsWindows() ? "sluice.exe" : "sluice");
        _process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            if (!line.Contains(" ready in ", StringComparison.Ordinal)) continue;
            IsReady = true;
            Console.WriteLine($"Sluice runs on {Address}, with its data in {directory}.");
            _ = _process.StandardOutput.BaseStream.CopyToAsync(Stream.Null);
            return;
        }
        throw new IOException("The broker did not start. It has printed the reason above.");
    }

    private async Task StopAsync()
    {
        IsReady = false;
        using Process? process = Interlocked.Exchange(ref _process, null);
        if (process is null) return;
        process.StandardInput.Close();
        await process.WaitForExitAsync();
    }

    /// <summary>
    /// Returns the first of two free ports. They are below those of outgoing connections, which could take them while the broker is down.
    /// </summary>
    private static int FindFreePorts()
    {
        HashSet<int> taken = [.. IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(static address => address.Port)];
        return Enumerable.Range(30_000, 2000).Shuffle().First(port => !taken.Contains(port) && !taken.Contains(port + 1));
    }
}
