using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Sluice.Pipes.Lake.Types;

namespace Sluice.Pipes.Lake.Delta;

/// <summary>Reads and writes the <c>schemaString</c> of a table.</summary>
internal static class DeltaSchema
{
    /// <summary>Each level of a schema takes three levels of JSON.</summary>
    private const int MaxDepth = 256;

    /// <summary>Marks a field whose strings, or those of its arrays and maps, are JSON. Such a column holds values of any type.</summary>
    private const string JsonMark = "sluice.json";

    /// <exception cref="NotSupportedException">A column has a constraint, which a writer would have to enforce.</exception>
    public static LakeType Parse(string text) => Read(JsonElement.Parse(text, new JsonDocumentOptions { MaxDepth = MaxDepth }));

    public static string Format(LakeType columns) => DeltaLog.Format(Write(columns));

    private static LakeType Read(JsonElement type)
    {
        if (type.ValueKind == JsonValueKind.String) return ReadName(type.GetString()!);
        if (IsFalse(type, "containsNull") || IsFalse(type, "valueContainsNull"))
            throw new NotSupportedException("One of its arrays or maps doesn't allow null.");
        return type.GetProperty("type").GetString() switch
        {
            "struct" => LakeType.Struct([.. type.GetProperty("fields").EnumerateArray().Select(ReadField)]),
            "array" => LakeType.Array(Read(type.GetProperty("elementType"))),
            "map" => LakeType.Map(Read(type.GetProperty("keyType")), Read(type.GetProperty("valueType"))),
            var other => throw new NotSupportedException($"One of its columns has the type {other}."),
        };
    }

    private static LakeField ReadField(JsonElement field)
    {
        string name = field.GetProperty("name").GetString()!;
        bool hasMetadata = field.TryGetProperty("metadata", out JsonElement metadata);
        bool hasInvariant = hasMetadata && metadata.TryGetProperty("delta.invariants", out _);
        if (hasInvariant || IsFalse(field, "nullable"))
            throw new NotSupportedException($"Its column \"{name}\" is NOT NULL or has an invariant.");
        LakeType type = Read(field.GetProperty("type"));
        if (hasMetadata && metadata.TryGetProperty(JsonMark, out _)) type = SpellAsJson(type);
        return new LakeField(name, type) { Metadata = hasMetadata ? metadata.GetRawText() : "{}" };
    }

    private static LakeType SpellAsJson(LakeType type) => type switch
    {
        { Kind: LakeKind.Array, Children: [var element] } => LakeType.Array(SpellAsJson(element.Type)),
        { Kind: LakeKind.Map, Children: [var key, var value] } => LakeType.Map(key.Type, SpellAsJson(value.Type)),
        _ => type.Kind == LakeKind.String ? LakeType.JsonText : type,
    };

    private static bool IsJson(LakeType type) =>
        type.Kind is LakeKind.Array or LakeKind.Map ? IsJson(type.Children[^1].Type) : type.Spelling == Spelling.Json;

    private static LakeType ReadName(string name)
    {
        if (name.Split('(', ',', ')') is ["decimal", var precision, var scale, ""])
            return LakeType.Decimal(int.Parse(precision, CultureInfo.InvariantCulture), int.Parse(scale, CultureInfo.InvariantCulture));
        bool isKnown = Enum.TryParse(name, ignoreCase: true, out LakeKind kind) && kind is not LakeKind.Decimal and < LakeKind.Struct;
        return isKnown ? new LakeType(kind) : new LakeType(LakeKind.Foreign) { ForeignName = name };
    }

    private static bool IsFalse(JsonElement owner, string flag) =>
        owner.TryGetProperty(flag, out JsonElement value) && value.ValueKind == JsonValueKind.False;

    private static JsonNode Write(LakeType type) => (type.Kind, type.Children) switch
    {
        (LakeKind.Struct, var fields) => new JsonObject { ["type"] = "struct", ["fields"] = new JsonArray([.. fields.Select(WriteField)]) },
        (LakeKind.Array, [var element]) =>
            new JsonObject { ["type"] = "array", ["elementType"] = Write(element.Type), ["containsNull"] = true },
        (LakeKind.Map, [var key, var value]) => new JsonObject
        {
            ["type"] = "map", ["keyType"] = Write(key.Type), ["valueType"] = Write(value.Type), ["valueContainsNull"] = true,
        },
        _ => JsonValue.Create(type.Name),
    };

    private static JsonObject WriteField(LakeField field)
    {
        JsonNode metadata = JsonNode.Parse(field.Metadata)!;
        if (IsJson(field.Type)) metadata[JsonMark] = true;
        return new JsonObject { ["name"] = field.Name, ["type"] = Write(field.Type), ["nullable"] = true, ["metadata"] = metadata };
    }
}
