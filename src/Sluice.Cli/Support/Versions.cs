namespace Sluice.Cli.Support;

/// <summary>The versions that the program names.</summary>
internal static class Versions
{
    /// <summary>The release of Kafka whose protocol, files and tools Sluice has.</summary>
    public const string Kafka = "4.4.0";

    public static string Sluice => typeof(Versions).Assembly.GetName().Version?.ToString(3) ?? "0.0.0";
}
