using System.Text.Json;
using System.Text.Json.Nodes;
using Sluice.Registry.State;

namespace Sluice.Registry.Rules;

/// <summary>The metadata and rules of schemas. Clients execute the rules; the registry only merges and keeps them.</summary>
internal static class Contracts
{
    private const string Nothing = "{}";

    /// <summary>What a request lacks comes from the latest version. The config's defaults lie below that, its overrides above.</summary>
    public static SchemaBody Complete(SchemaBody body, SchemaBody? latest, ScopeConfig config) => body with
    {
        Metadata = Merge(config["defaultMetadata"], body.Metadata ?? latest?.Metadata, config["overrideMetadata"]),
        RuleSet = Merge(config["defaultRuleSet"], body.RuleSet ?? latest?.RuleSet, config["overrideRuleSet"]),
    };

    public static bool AreSame(SchemaBody left, SchemaBody right) =>
        (left.Metadata ?? Nothing) == (right.Metadata ?? Nothing) && WithoutDefaults(left.RuleSet) == WithoutDefaults(right.RuleSet);

    public static string? PropertyOf(SchemaBody body, string name) =>
        body.Metadata is { } metadata && JsonNode.Parse(metadata)!["properties"] is JsonObject all ? all[name]?.ToString() : null;

    /// <summary>Some clients say that a rule is not disabled, and others leave that out.</summary>
    private static string WithoutDefaults(string? rules) => rules?.Replace("\"disabled\":false,", "", StringComparison.Ordinal) ?? Nothing;

    private static string? Merge(params string?[] layers)
    {
        JsonNode? merged = null;
        foreach (string? layer in layers)
        {
            if (layer is ['{', ..] and not Nothing) merged = Overlay(merged, JsonNode.Parse(layer));
        }
        return merged is null ? null : JsonElement.Parse(merged.ToJsonString()).ToCanonical();
    }

    private static JsonNode? Overlay(JsonNode? below, JsonNode? above)
    {
        if (below is JsonObject && above is JsonObject fields)
        {
            JsonNode merged = below.DeepClone();
            foreach ((string name, JsonNode? value) in fields) merged[name] = Overlay(below[name], value);
            return merged;
        }
        if (below is not JsonArray weaker || above is not JsonArray stronger) return above?.DeepClone();
        return new JsonArray([.. weaker.ExceptBy(stronger.Select(NameOf), NameOf).Concat(stronger).Select(item => item?.DeepClone())]);
    }

    private static string? NameOf(JsonNode? item) => (item is JsonObject rule ? rule["name"] : item)?.ToString();
}
