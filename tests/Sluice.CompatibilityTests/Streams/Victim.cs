using System.Collections.Concurrent;
using System.Diagnostics;
using Sluice.IntegrationTests;
using Xunit;

namespace Sluice.CompatibilityTests.Streams;

/// <summary>A process that is killed and started again. It prints <paramref name="readyText"/> when it begins to work.</summary>
internal sealed class Victim(string name, string readyText, string program, params string[] arguments) : IDisposable
{
    private readonly ConcurrentQueue<string> _lines = new();
    private Process? _process;
    private volatile bool _isReady;

    public string Name { get; } = name;

    public bool IsReady => _isReady;

    /// <summary>True if the process has ended by itself, which it never should.</summary>
    public bool HasFailed => _process is { HasExited: true };

    public string LastLines => $"{Name}:\n{string.Join('\n', _lines.TakeLast(100))}";

    public void Start()
    {
        _isReady = false;
        _process = SluiceProgram.Start(program, null, arguments);
        _process.OutputDataReceived += OnLine;
        _process.ErrorDataReceived += OnLine;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public void Kill()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        _process = null;
    }

    public void Pause() => Signal("-STOP");

    public void Continue()
    {
        _isReady = false;
        Signal("-CONT");
    }

    public void Dispose() => Kill();

    private void Signal(string signal) => Assert.Equal(0, SluiceProgram.RunAs("kill", null, signal, $"{_process!.Id}").ExitCode);

    private void OnLine(object sender, DataReceivedEventArgs line)
    {
        if (line.Data is null) return;
        _lines.Enqueue(line.Data);
        if (line.Data.Contains(readyText, StringComparison.Ordinal)) _isReady = true;
    }
}
