using System.Text.Json;
using System.Text.Json.Nodes;
using Sluice.Registry.State;

namespace Sluice.Registry.Rules;

/// <summary>The metadata and rules of schemas. Clients execute the rules; the registry only merges and keeps them.</summary>
internal static class Contracts
{
    private const string Nothing = "{}";
    private const string VersionProperty = "confluent:version";

    /// <summary>What a request lacks comes from the latest version. The config's defaults lie below that, its overrides above.</summary>
    public static SchemaBody Complete(SchemaBody body, SchemaBody? latest, ScopeConfig config) => body with
    {
        Metadata = Merge(config["defaultMetadata"], body.Metadata ?? WithoutVersion(latest?.Metadata), config["overrideMetadata"]),
        RuleSet = Merge(config["defaultRuleSet"], body.RuleSet ?? latest?.RuleSet, config["overrideRuleSet"]),
    };

    public static bool AreSame(SchemaBody stored, SchemaBody sent) =>
        (stored.Metadata == sent.Metadata || (WithoutVersion(stored.Metadata) ?? Nothing) == (sent.Metadata ?? Nothing))
        && WithoutDefaults(stored.RuleSet) == WithoutDefaults(sent.RuleSet);

    public static string? PropertyOf(SchemaBody body, string name) =>
        body.Metadata is { } metadata && JsonNode.Parse(metadata)!["properties"] is JsonObject all ? all[name]?.ToString() : null;

    /// <summary>Refuses shapes that typed clients could not read back.</summary>
    public static void Check(string? metadata, string? ruleSet)
    {
        if (metadata is null && ruleSet is null) return;
        (JsonElement fields, JsonElement rules) = (JsonElement.Parse(metadata ?? Nothing), JsonElement.Parse(ruleSet ?? Nothing));
        CheckItems(fields, "properties", JsonValueKind.Object, JsonValueKind.String);
        CheckItems(fields, "tags", JsonValueKind.Object, JsonValueKind.Array);
        CheckItems(fields, "sensitive", JsonValueKind.Array, JsonValueKind.String);
        foreach (string name in (string[])["domainRules", "migrationRules", "encodingRules"])
            CheckItems(rules, name, JsonValueKind.Array, JsonValueKind.Object);
    }

    private static void CheckItems(JsonElement owner, string name, JsonValueKind kind, JsonValueKind itemKind)
    {
        if (owner.Field(name, kind) is not { } all) return;
        IEnumerable<JsonElement> items =
            kind == JsonValueKind.Array ? all.EnumerateArray() : all.EnumerateObject().Select(field => field.Value);
        if (items.Any(item => item.ValueKind != itemKind)) throw new JsonException($"Each value in \"{name}\" must be a JSON {itemKind}.");
    }

    /// <summary>This property is about one version, so it is not inherited, and a request need not repeat it.</summary>
    private static string? WithoutVersion(string? metadata)
    {
        if (metadata is null || !metadata.Contains(VersionProperty, StringComparison.Ordinal)) return metadata;
        JsonNode fields = JsonNode.Parse(metadata)!;
        (fields["properties"] as JsonObject)?.Remove(VersionProperty);
        return JsonElement.Parse(fields.ToJsonString()).ToCanonical();
    }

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
