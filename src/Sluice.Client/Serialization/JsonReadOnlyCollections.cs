using System.Collections;
using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Sluice.Serialization;

/// <summary>Reads the read-only collections that System.Text.Json writes but can't create. It is only in the options for reading.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2055", Justification = OnlyCollections)]
[UnconditionalSuppressMessage("Trimming", "IL2067", Justification = OnlyCollections)]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = OnlyCollections)]
[UnconditionalSuppressMessage("Trimming", "IL2077", Justification = OnlyCollections)]
internal sealed class JsonReadOnlyCollections(JsonContracts contracts) : JsonConverterFactory
{
    private const string OnlyCollections = "These collections demand nothing of their items. Without a constructor, reading throws.";

    public override bool CanConvert(Type typeToConvert) =>
        FindInner(typeToConvert) is { } inner && (inner.GenericTypeArguments.Length == 1 || contracts.Peek(inner) is not null);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        new Wrapping(contracts, typeToConvert, FindInner(typeToConvert)!);

    /// <summary>Returns the collection that takes the items first, or null for other types.</summary>
    private static Type? FindInner(Type type)
    {
        if (!RuntimeFeature.IsDynamicCodeSupported) return null;
        Type? outer = type.IsGenericType ? type.GetGenericTypeDefinition() : null;
        if (outer == typeof(ReadOnlyCollection<>)) return typeof(List<>).MakeGenericType(type.GenericTypeArguments);
        if (outer == typeof(ReadOnlyDictionary<,>)) return typeof(Dictionary<,>).MakeGenericType(type.GenericTypeArguments);
        bool isSet = outer == typeof(IReadOnlySet<>) || outer == typeof(ReadOnlySet<>);
        return isSet ? typeof(HashSet<>).MakeGenericType(type.GenericTypeArguments) : null;
    }

    private sealed class Wrapping(JsonContracts contracts, Type outer, Type inner) : JsonConverter<object>
    {
        public override bool CanConvert(Type typeToConvert) => typeToConvert == outer;

        public override object? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            // A generated context knows the items, but seldom a list of them.
            object items = options.TryGetTypeInfo(inner, out JsonTypeInfo? contract)
                ? JsonSerializer.Deserialize(ref reader, contract)!
                : ReadItems(ref reader, options.GetTypeInfo(inner.GenericTypeArguments[0]));
            return outer.IsInterface ? items : JsonCollections.Copy((IEnumerable)items, outer);
        }

        public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value, contracts.Whole.GetTypeInfo(outer));

        private object ReadItems(ref Utf8JsonReader reader, JsonTypeInfo item)
        {
            if (reader.TokenType != JsonTokenType.StartArray) throw new JsonException();
            List<object?> items = [];
            while (reader.Read() && reader.TokenType != JsonTokenType.EndArray) items.Add(JsonSerializer.Deserialize(ref reader, item));
            object collection = Activator.CreateInstance(inner)!;
            return JsonCollections.TryRefill(collection, items) ? collection : throw new NotSupportedException($"{outer} can't be read.");
        }
    }
}
