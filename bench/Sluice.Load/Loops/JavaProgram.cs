using System.Diagnostics;
using Sluice.Load.Measuring;
using Sluice.TestKit;

namespace Sluice.Load.Loops;

/// <summary>
/// Runs a Java source file of this folder, from when it is first needed. The program reads one command from each line, and answers with
/// "ok" and a result, or with an error. All servers and cells share the JVM, so it is equally warm for them. It ends when its input does,
/// so it does not outlive the tool.
/// </summary>
internal sealed class JavaProgram(string file, int heapMiB) : IDisposable
{
    private const string Success = "ok";

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMinutes(5);

    private Process? _process;

    public double CpuSeconds => _process is null ? 0 : CpuClock.Seconds(_process.Id);

    public double CompilingSeconds => _process is null ? 0 : JavaCompilers.Seconds(_process.Id);

    /// <summary>Returns the result of a command. A JVM that does not answer is ended, and the next command starts another.</summary>
    public string Ask(string command)
    {
        _process ??= Start();
        string answer;
        try
        {
            _process.StandardInput.WriteLine(command);
            answer = _process.StandardOutput.ReadLineAsync().WaitAsync(AnswerTimeout).GetAwaiter().GetResult()
                ?? throw new InvalidOperationException($"{file}: Java has ended. Is it a JDK?");
        }
        catch
        {
            Dispose();
            throw;
        }
        return answer.StartsWith(Success, StringComparison.Ordinal)
            ? answer[Success.Length..].TrimStart()
            : throw new InvalidOperationException($"{file}: {answer}");
    }

    public void Dispose()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        _process = null;
    }

    // The serial collector takes the least from the cores that the server needs too. Compiler threads that end would take their time along.
    private Process Start()
    {
        if (ApacheKafka.Missing is { } reason) throw new NotSupportedException(reason);
        string[] arguments =
        [
            "-XX:+UseSerialGC", $"-Xms{heapMiB}m", $"-Xmx{heapMiB}m", "-XX:+AlwaysPreTouch", "-XX:-UseDynamicNumberOfCompilerThreads",
            "-XX:-UsePerfData", "-cp", Path.Combine(ApacheKafka.Libraries, "*"), Path.Combine(AppContext.BaseDirectory, "Loops", file),
        ];
        return Process.Start(new ProcessStartInfo("java", arguments) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
    }
}
