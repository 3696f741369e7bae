using System.Diagnostics;
using Sluice.TestKit;

namespace Sluice.Load.Servers;

/// <summary>Finds the programs to measure. Those of this repository are published first.</summary>
internal static class Programs
{
    /// <summary>The name of Sluice without native code. Only this build can say how much it allocates.</summary>
    public const string ReadyToRun = "sluice-readytorun";

    public static ServerSource Default(string name) => ServerSource.KindOf(name) switch
    {
        ServerKind.Kafka => new ServerSource(name, ServerKind.Kafka, FindKafka()),
        ServerKind.Floor => new ServerSource(name, ServerKind.Floor, Published(name, "bench/Sluice.Floor")),
        _ => new ServerSource(name, ServerKind.Sluice, Published(name, "src/Sluice.Cli")),
    };

    private static string FindKafka() =>
        ApacheKafka.Missing is { } reason ? throw new DirectoryNotFoundException(reason) : ApacheKafka.Home!;

    private static string Published(string name, string project)
    {
        string target = Path.Combine(AppContext.BaseDirectory, "programs", name);
        string[] arguments = ["publish", Path.Combine(Root(), project), "-c", "Release", "-o", target, "-v", "q", "-nologo"];
        if (name == ReadyToRun) arguments = [.. arguments, "-p:Native=false"];
        var info = new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true };
        Reports.Progress.Say($"publishes {project}");
        using Process publish = Process.Start(info)!;
        string said = publish.StandardOutput.ReadToEnd();
        publish.WaitForExit();
        if (publish.ExitCode == 0) Console.Error.Write(said); // a warning may say that the program has a slower codec
        return publish.ExitCode == 0 ? target : throw new InvalidOperationException($"{project} could not be published:\n{said}");
    }

    private static string Root()
    {
        for (string? at = AppContext.BaseDirectory; at is not null; at = Path.GetDirectoryName(at))
        {
            if (File.Exists(Path.Combine(at, "Sluice.slnx"))) return at;
        }
        throw new DirectoryNotFoundException("this program is not inside its repository; say where every server's program is");
    }
}
