using System.Diagnostics;
using System.Text;

namespace Sluice.IntegrationTests;

/// <summary>
/// Runs a node as a process of its own, on free ports of 127.0.0.1. <see cref="Up"/> and <see cref="Start"/> return when it is ready.
/// </summary>
public sealed class RunningSluice : IDisposable
{
    private readonly Process _process;
    private readonly StringBuilder _output = new();
    private readonly StringBuilder _error = new();
    private readonly ManualResetEventSlim _ready = new();
    private bool _isDisposed;

    private RunningSluice(Process process)
    {
        _process = process;
        process.OutputDataReceived += (_, line) => Take(_output, line.Data);
        process.ErrorDataReceived += (_, line) => Take(_error, line.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    public int Pid => _process.Id;

    /// <summary>The address for clients, which the node printed.</summary>
    public string Bootstrap { get; private set; } = "";

    /// <summary>Everything that the node has printed so far.</summary>
    public string Output
    {
        get
        {
            lock (_output) return $"{_output}\n{_error}";
        }
    }

    /// <summary>Waits until the node has printed this text.</summary>
    public bool Says(string text) => Until.Holds(() => Output.Contains(text, StringComparison.Ordinal));

    /// <summary>Runs <c>sluice up</c> with a directory of the test.</summary>
    public static RunningSluice Up(string directory, params string[] more) => Start(["up", "--port", "0", "--data", directory, .. more]);

    /// <summary>Runs any command that starts a node.</summary>
    public static RunningSluice Start(params string[] arguments) => StartWith(null, arguments);

    /// <summary>Runs a command with another environment variable.</summary>
    public static RunningSluice StartWith((string Name, string Value)? variable, params string[] arguments) =>
        Ready(SluiceProgram.Start(SluiceProgram.Path, variable, OverTestedSeams(arguments)));

    /// <summary>Runs a command with a limit for open files.</summary>
    public static RunningSluice StartWithFiles(int limit, params string[] arguments) =>
        StartInShell($"ulimit -n {limit}; exec \"$0\" \"$@\"", arguments);

    /// <summary>Runs a shell script. It gets the program as <c>$0</c> and the arguments as <c>$@</c>.</summary>
    public static RunningSluice StartInShell(string script, params string[] arguments) =>
        Ready(SluiceProgram.Start("sh", null, ["-c", script, SluiceProgram.Path, .. OverTestedSeams(arguments)]));

    /// <summary>True if nodes use the transport and the disk for Windows and macOS. <c>.ci/run</c> runs all tests in both ways.</summary>
    public static bool IsPortable => !string.IsNullOrEmpty(Environment.GetEnvironmentVariable("SLUICE_TEST_PORTABLE"));

    private static string[] OverTestedSeams(string[] arguments) => IsPortable
        ? [.. arguments, "--override", "sluice.network.transport=sockets", "--override", "sluice.log.disk=portable"]
        : arguments;

    private static RunningSluice Ready(Process process)
    {
        var node = new RunningSluice(process);
        try
        {
            node.WaitUntilReady();
            return node;
        }
        catch
        {
            node.Dispose();
            throw;
        }
    }

    /// <summary>Sends a signal and waits until the node has ended.</summary>
    /// <returns>The exit code.</returns>
    public int Stop(string signal = "-TERM")
    {
        Signal(signal);
        if (!_process.WaitForExit(SluiceProgram.Patience)) throw new TimeoutException($"the node did not stop:\n{Output}");
        _process.WaitForExit();
        return _process.ExitCode;
    }

    /// <summary>Kills the node with SIGKILL.</summary>
    public void Kill()
    {
        _process.Kill();
        _process.WaitForExit();
    }

    /// <summary>Sends a signal such as <c>-INT</c>.</summary>
    public void Signal(string signal)
    {
        using Process kill = Process.Start("kill", [signal, Pid.ToString(System.Globalization.CultureInfo.InvariantCulture)]);
        kill.WaitForExit();
    }

    /// <summary>May be called twice, so that a failed restart is reported instead of the second call.</summary>
    public void Dispose()
    {
        if (_isDisposed) return;
        _isDisposed = true;
        if (!_process.HasExited) Kill();
        _process.Dispose();
        _ready.Dispose();
    }

    private void WaitUntilReady()
    {
        long deadline = Environment.TickCount64 + (long)SluiceProgram.Patience.TotalMilliseconds;
        while (!_ready.Wait(50))
        {
            if (_process.HasExited)
            {
                _process.WaitForExit();
                throw new InvalidOperationException($"the node ended with {_process.ExitCode} before it was ready:\n{Output}");
            }
            if (Environment.TickCount64 > deadline)
                throw new TimeoutException($"the node was not ready within {SluiceProgram.Patience}:\n{Output}");
        }
    }

    private void Take(StringBuilder into, string? line)
    {
        if (line is null) return;
        lock (_output) into.AppendLine(line);
        int ready = line.IndexOf(" ready in ", StringComparison.Ordinal);
        if (ready < 0) return;
        Bootstrap = line[(ready + " ready in ".Length)..].Split(' ', StringSplitOptions.RemoveEmptyEntries)[2].TrimEnd(',');
        _ready.Set();
    }
}
