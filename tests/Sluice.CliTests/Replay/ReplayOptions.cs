namespace Sluice.CliTests.Replay;

/// <summary>The environment variables that README.md explains.</summary>
internal static class ReplayOptions
{
    public static string Filter { get; } = Environment.GetEnvironmentVariable("SLUICE_TRANSCRIPTS") ?? "";

    public static string Tools { get; } = Environment.GetEnvironmentVariable("SLUICE_TOOLS") ?? "";

    public static string Program { get; } = Environment.GetEnvironmentVariable("SLUICE_PROGRAM") ?? SluiceProgram.Path;

    public static bool UsesApacheBrokers { get; } = Environment.GetEnvironmentVariable("SLUICE_BROKER") == "apache";

    /// <summary>True if the tests are to check another program than the code in their own process.</summary>
    public static bool WantsProcesses { get; } = Tools == "program" || Program != SluiceProgram.Path || UsesApacheBrokers;

    /// <summary>Somebody who works on a single transcript should not wait for ten minutes.</summary>
    public static TimeSpan Patience { get; } = Filter.Length > 0 ? TimeSpan.FromSeconds(90) : SluiceProgram.Patience;
}
