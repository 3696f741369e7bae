using System.Collections.Concurrent;
using System.Diagnostics;

namespace Sluice.Scenarios;

/// <summary>Starts the programs of a campaign, prints their errors, and kills them in the end.</summary>
internal sealed class ClientProcesses : IDisposable
{
    private readonly TemporaryDirectory _classes = new();
    private readonly ConcurrentQueue<Process> _started = new();
    private readonly string _classPath;

    /// <param name="folder">The folder whose Java programs are compiled.</param>
    public ClientProcesses(string folder)
    {
        string libraries = ApacheKafka.Libraries;
        string[] patterns = ["kafka-clients-*", "slf4j-api-*", "lz4-java-*"];
        string[] jars = [.. patterns.SelectMany(pattern => Directory.GetFiles(libraries, pattern))];
        _classPath = string.Join(Path.PathSeparator, [_classes.Path, .. jars]);
        string[] sources = Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, folder), "*.java");
        SluiceProgram.Succeed("javac", ["-cp", _classPath, "-d", _classes.Path, .. sources]);
    }

    public int JavaHeapMiB { get; init; } = 256;

    /// <summary>Starts a program. The caller may write to the input of those in Java.</summary>
    public Process Start(string name, bool isJava, string[] words, Action<string> onLine)
    {
        Process process = isJava ? StartJava(words) : SluiceProgram.Start(Environment.ProcessPath!, null, words);
        _started.Enqueue(process);
        process.OutputDataReceived += (_, line) =>
        {
            if (line.Data is { } text) onLine(text);
        };
        process.ErrorDataReceived += (_, line) =>
        {
            if (line.Data is [not '\t', ..] text && text.Split(':')[0] is not ("SLF4J" or "NOTE"))
                Console.WriteLine($"    {name}: {text}");
        };
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }

    public void Kill()
    {
        while (_started.TryDequeue(out Process? process))
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }
    }

    public void Dispose()
    {
        Kill();
        _classes.Dispose();
    }

    private Process StartJava(string[] words) => Process.Start(
        new ProcessStartInfo("java", ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", $"-Xmx{JavaHeapMiB}M", "-cp", _classPath, .. words])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
}
