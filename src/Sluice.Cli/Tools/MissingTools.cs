using Sluice.Base.Text;

namespace Sluice.Cli.Tools;

/// <summary>Explains what to do instead of running one of Kafka's tools that Sluice does not have.</summary>
internal static class MissingTools
{
    /// <summary>Returns a text for the user.</summary>
    /// <param name="tool">The tool's name without ".sh".</param>
    public static string Explain(string tool)
    {
        string? meant = NearestName.Find(tool, KafkaTools.Names);
        return meant is null ? "Sluice does not have this tool." : $"there is no such tool. Did you mean {meant}?";
    }
}
