namespace Sluice.Scenarios.Rig;

/// <summary>Refuses a campaign that can't run on this machine, in words that <c>./campaign release</c> knows.</summary>
internal static class Needs
{
    public static void That(bool condition, string? reason)
    {
        if (!condition) throw new RefusalException($"The campaign is left out: {reason}");
    }

    public static void Kafka() => That(ApacheKafka.Missing is null, ApacheKafka.Missing);

    public static void Root() => That(OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess, "it needs root on Linux.");

    public static void Linux(params string[] programs)
    {
        That(OperatingSystem.IsLinux(), "it needs Linux.");
        foreach (string program in programs) That(Installed.Has(program), $"{program} is not installed.");
    }
}
