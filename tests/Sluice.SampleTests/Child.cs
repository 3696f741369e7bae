using System.Collections.Concurrent;
using System.Diagnostics;

namespace Sluice.SampleTests;

/// <summary>A process that can be killed and started again. It is ready when it has printed a certain text.</summary>
internal sealed class Child(string program, string readyText, params string[] arguments) : IAsyncDisposable
{
    private Process? _process;

    public ConcurrentQueue<string> Lines { get; } = new();

    public TimeSpan ProcessorTime => _process!.TotalProcessorTime;

    public static Child OfSample(string name, params string[] arguments)
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory);
        string path = Path.GetFullPath($"../../../../../samples/{name}/bin/{own.Parent!.Name}/{own.Name}/{name}", own.FullName);
        return new Child(path, "Application started", arguments);
    }

    public async Task StartAsync()
    {
        var ready = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true,
        })!;
        _process.OutputDataReceived += OnLine;
        _process.ErrorDataReceived += OnLine;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        await Task.WhenAny(ready.Task, _process.WaitForExitAsync()).WaitAsync(Eventually.Patience);
        ThrowIfEnded();

        void OnLine(object sender, DataReceivedEventArgs line)
        {
            if (line.Data is null) return;
            Lines.Enqueue(line.Data);
            if (line.Data.Contains(readyText, StringComparison.Ordinal)) ready.TrySetResult();
        }
    }

    /// <summary>Kills only this process, but also waits for the end of its children, because they keep its output open.</summary>
    public async Task KillAsync()
    {
        ThrowIfEnded();
        _process!.Kill();
        await _process.WaitForExitAsync().WaitAsync(Eventually.Patience);
        _process.Dispose();
        _process = null;
    }

    public void ThrowIfEnded()
    {
        if (_process is { HasExited: true }) throw new InvalidOperationException($"A process has ended by itself. {this}");
    }

    /// <summary>Returns what follows a text in the output, up to a comma.</summary>
    public string FindAfter(string text) => Lines.Last(line => line.Contains(text, StringComparison.Ordinal)).Split(text)[1].Split(',')[0];

    public override string ToString() => $"{Path.GetFileName(program)} printed:\n{string.Join('\n', Lines.TakeLast(20))}";

    public async ValueTask DisposeAsync()
    {
        if (_process is { HasExited: false }) await KillAsync();
        _process?.Dispose();
    }
}
