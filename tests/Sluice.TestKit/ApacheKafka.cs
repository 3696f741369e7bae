using Xunit;

namespace Sluice.TestKit;

/// <summary>The download of Apache Kafka that <c>KAFKA_HOME</c> names. A test that needs it is skipped without it.</summary>
public static class ApacheKafka
{
    /// <summary>The variable that names the folder.</summary>
    public const string Variable = "KAFKA_HOME";

    /// <summary>The folder, or null.</summary>
    public static string? Home { get; } = Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } home ? home : null;

    /// <summary>Why Apache Kafka can't run on this machine, or null if it can.</summary>
    public static string? Missing { get; } = FindProblem();

    /// <summary>The script that takes the name of a tool, as <c>sluice</c> does. Tests use <see cref="Program"/>.</summary>
    public static string Launcher { get; } = Path.Combine(AppContext.BaseDirectory, "apache-kafka.sh");

    /// <summary>Returns <see cref="Launcher"/>, or skips the test.</summary>
    public static string Program
    {
        get
        {
            Require();
            return Launcher;
        }
    }

    /// <summary>Returns the folder with the jars, or skips the test.</summary>
    public static string Libraries
    {
        get
        {
            Require();
            return Path.Combine(Home!, "libs");
        }
    }

    /// <summary>The release without its last number, such as 4.4, which is also assumed if there is no download.</summary>
    public static string Release => Missing is null
        ? Version.Parse(Path.GetFileNameWithoutExtension(Directory.GetFiles(Libraries, "kafka-raft-*.jar")[0]).Split('-')[2]).ToString(2)
        : "4.4";

    /// <summary>Skips the test if Apache Kafka can't run.</summary>
    public static void Require() => Assert.SkipWhen(Missing is not null, Missing ?? "");

    /// <summary>Runs a tool, or skips the test.</summary>
    public static ProgramResult Run(string tool, params string[] arguments) => SluiceProgram.RunAs(Program, null, [tool, .. arguments]);

    private static string? FindProblem()
    {
        if (Home is null) return $"{Variable} is not set. CONTRIBUTING.md says how to get Apache Kafka.";
        if (!Path.IsPathRooted(Home) || !Directory.Exists(Path.Combine(Home, "libs")))
            return $"{Variable} is {Home}, but must be the full path of the folder that has Apache Kafka's libs.";
        if (OperatingSystem.IsWindows()) return "The tests start Apache Kafka with bash.";
        return Installed.Has("java") ? null : "java is not installed.";
    }
}
