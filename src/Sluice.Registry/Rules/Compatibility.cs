using Sluice.Registry.State;
using Sluice.Schemas;

namespace Sluice.Registry.Rules;

/// <summary>Decides with which versions a new schema is compared, and in which direction.</summary>
internal static class Compatibility
{
    public static readonly string[] Levels =
        ["NONE", "BACKWARD", "FORWARD", "FULL", "BACKWARD_TRANSITIVE", "FORWARD_TRANSITIVE", "FULL_TRANSITIVE"];

    public static readonly string[] Policies = ["STRICT", "LENIENT"];

    /// <summary>Returns why the newest of the versions that conflict does so, or nothing.</summary>
    public static List<string> Check(Candidate candidate, IEnumerable<SchemaVersion> versions)
    {
        string level = candidate.Config.Level;
        if (level == "NONE") return [];
        versions = versions.Reverse();
        if (candidate.Config["compatibilityGroup"] is { } property && Contracts.PropertyOf(candidate.Body, property) is { } group)
            versions = versions.Where(version => Contracts.PropertyOf(version.Body, property) == group);
        foreach (SchemaVersion old in level.EndsWith("_TRANSITIVE", StringComparison.Ordinal) ? versions : versions.Take(1))
        {
            List<string> reasons = [.. Compare(candidate, old, level).Select(Describe)];
            if (reasons.Count == 0) continue;
            reasons.Add($"{{oldSchemaVersion: {old.Number}}}");
            return [.. reasons, $"{{oldSchema: '{old.Body.Text}'}}", $"{{compatibility: '{level}'}}"];
        }
        return [];
    }

    private static List<Incompatibility> Compare(Candidate candidate, SchemaVersion old, string level)
    {
        if (old.Body.Type != candidate.Body.Type)
            return [new("SCHEMA_TYPE_CHANGED", "/", $"The new schema is {candidate.Body.Type}, and the old one {old.Body.Type}.")];
        candidate.Reader.Spend(candidate.Body.Text.Length);
        ParsedSchema parsed = candidate.Reader.Parse(old);
        bool isLenient = candidate.Config["compatibilityPolicy"] == "LENIENT";
        List<Incompatibility> reasons = [];
        if (!level.StartsWith("FORWARD", StringComparison.Ordinal)) Read("new", candidate.Parsed, parsed);
        if (!level.StartsWith("BACKWARD", StringComparison.Ordinal)) Read("old", parsed, candidate.Parsed);
        return reasons;

        void Read(string which, ParsedSchema reader, ParsedSchema writer) => reasons.AddRange(reader.ReasonsNotToRead(writer, isLenient)
            .Select(reason => reason with { Description = $"{reason.Description} The reader is the {which} schema." }));
    }

    private static string Describe(Incompatibility reason) =>
        $"{{errorType:'{reason.Kind}', description:'{reason.Description}', additionalInfo:'{reason.Path}'}}";
}
