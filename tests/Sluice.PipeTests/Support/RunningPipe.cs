using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Sluice.Cli;
using Sluice.Cli.Support.Terminals;
using Sluice.Testing;
using Xunit;

namespace Sluice.PipeTests.Support;

/// <summary>A command of <c>sluice</c> that runs on a thread of the test against a cluster in memory. Disposing it stops it.</summary>
internal sealed partial class RunningPipe : IAsyncDisposable
{
    /// <summary>A slow machine fails no call, and a new cluster's coordinators are asked again at once.</summary>
    private static readonly string[] ClientSettings = ["-X", "default.api.timeout.ms=600000", "-X", "retry.backoff.ms=10"];

    private readonly TestClock _clock = new(new TestClusterOptions());
    private readonly string _command;
    private readonly StopSignals _signals = new(TimeProvider.System, static _ => { });
    private readonly StringWriter _errors = new() { NewLine = "\n" };
    private readonly TextWriter _errorWriter;
    private readonly Task<ProgramResult> _result;

    /// <param name="cluster">The cluster, whose address is added to the arguments.</param>
    /// <param name="arguments">The arguments of <c>sluice</c>, such as <c>pipe list</c>.</param>
    /// <param name="variables">The environment.</param>
    /// <param name="waits">Gets what the command waits for.</param>
    public RunningPipe(TestCluster cluster, string[] arguments, IReadOnlyDictionary<string, string>? variables = null, Waits? waits = null)
    {
        (_command, _errorWriter) = (string.Join(' ', arguments), TextWriter.Synchronized(_errors));
        _result = Task.Factory.StartNew(Run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        ProgramResult Run()
        {
            using var output = new MemoryStream();
            using var text = new StreamWriter(output) { AutoFlush = true, NewLine = "\n" };
            string[] all = [.. arguments, "-b", cluster.BootstrapServers, .. ClientSettings];
            int code = CommandLine.Run(all, new Terminal(TextWriter.Synchronized(text), _errorWriter)
            {
                RawOut = output,
                Time = _clock,
                GetVariable = name => variables?.GetValueOrDefault(name),
                ListenForSignals = () => _signals,
                Waits = waits ?? new Waits(TextWriter.Null, TimeProvider.System), // Only a slow machine would print these notices.
                CreateClientOptions = cluster.CreateClientOptions,
            });
            return new ProgramResult(code, System.Text.Encoding.UTF8.GetString(output.ToArray()), Errors);
        }
    }

    /// <summary>What the command has written to standard error so far.</summary>
    public string Errors
    {
        get
        {
            lock (_errorWriter) return _errors.ToString();
        }
    }

    /// <summary>Runs a command, which must end with this exit code and print these texts.</summary>
    public static async Task<ProgramResult> ExpectAsync(TestCluster cluster, string[] arguments, int exitCode, params string[] texts)
    {
        await using var command = new RunningPipe(cluster, arguments);
        return command.Check(await command.WaitAsync(), exitCode, texts);
    }

    /// <summary>Lets the command's time run fast until it ends by itself, with this exit code and these texts.</summary>
    public async Task<ProgramResult> EndsAsync(int exitCode, params string[] texts)
    {
        await UntilAsync(() => Task.FromResult(_result.IsCompleted));
        return Check(await _result, exitCode, texts);
    }

    /// <summary>Returns the status and the text of a page of <c>--metrics</c>.</summary>
    public async Task<string> GetAsync(string path)
    {
        await SaysAsync("The metrics are at");
        using var http = new HttpClient(new HttpClientHandler { UseProxy = false }) { Timeout = SluiceProgram.Patience };
        using HttpResponseMessage response = await http.GetAsync(new Uri(Address().Match(Errors).Value + path));
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}".TrimEnd();
    }

    public Task<ProgramResult> WaitAsync() => _result.WaitAsync(SluiceProgram.Patience);

    /// <summary>Waits for a condition, while the command's time runs fast. Fails at once if the command ends first.</summary>
    public async Task UntilAsync(Func<Task<bool>> condition, TimeSpan? step = null)
    {
        try
        {
            await Until.TrueAsync(CheckOrSkipAsync, what: "the condition holds");
        }
        catch (TimeoutException late)
        {
            Assert.Fail($"{late.Message} The command has printed:\n{Errors}");
        }

        async Task<bool> CheckOrSkipAsync()
        {
            bool hasEnded = _result.IsCompleted;
            if (await condition()) return true;
            if (hasEnded) Assert.Fail($"The command has ended: {await _result}");
            _clock.Skip(step ?? TimeSpan.FromMilliseconds(300));
            return false;
        }
    }

    /// <summary>Waits until the command has written this text to standard error.</summary>
    public Task SaysAsync(string text) => UntilAsync(() => Task.FromResult(Errors.Contains(text, StringComparison.Ordinal)));

    /// <summary>Presses Ctrl-C, and waits until the command has ended.</summary>
    public Task<ProgramResult> StopAsync()
    {
        if (!_result.IsCompleted && _signals.Signal == 0) _signals.OnSignal(PosixSignal.SIGINT);
        return WaitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _errorWriter.Dispose();
        _errors.Dispose();
    }

    [GeneratedRegex(@"http://[\d.:]+")]
    private static partial Regex Address();

    private ProgramResult Check(ProgramResult result, int exitCode, string[] texts)
    {
        bool hasTexts = texts.All(text => (result.Out + result.Error).Contains(text, StringComparison.Ordinal));
        Assert.True(result.ExitCode == exitCode && hasTexts, $"{_command}: {result}");
        return result;
    }
}
