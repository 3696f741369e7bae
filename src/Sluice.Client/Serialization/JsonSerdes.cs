using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Sluice.Serialization;

/// <summary>Creates a JSON serde for every type that the options know, and keeps it. Several threads can use it at once.</summary>
internal sealed class JsonSerdes
{
    private const string OnlyWithReflection =
        "Without reflection, the options contain no types, and Get says what to do. An app that turns reflection on accepts its limits.";

    private readonly ConcurrentDictionary<Type, object> _serdes = new();
    private readonly JsonSerializerOptions _options;

    private JsonSerdes(JsonSerializerOptions options) => _options = options;

    /// <summary>Writes JSON with the web defaults. Finds the properties of types by reflection if the app allows that.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = OnlyWithReflection)]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = OnlyWithReflection)]
    public static JsonSerdes CreateDefault() => new(JsonSerializerOptions.Web);

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = OnlyWithReflection)]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = OnlyWithReflection)]
    public static JsonSerdes From(JsonSerializerOptions options)
    {
        if (options.TypeInfoResolver is null && !JsonSerializer.IsReflectionEnabledByDefault)
        {
            throw new ArgumentException(
                "The JSON options have no TypeInfoResolver, and this app has turned reflection off. Set it to a JsonSerializerContext.",
                nameof(options));
        }
        options.MakeReadOnly(populateMissingResolver: true);
        return new JsonSerdes(options);
    }

    /// <summary>
    /// Takes the options of the context, but the web defaults where it has none. A program thus writes the same JSON with and without
    /// reflection.
    /// </summary>
    public static JsonSerdes From(JsonSerializerContext context)
    {
        var options = new JsonSerializerOptions(context.Options);
        options.PropertyNamingPolicy ??= JsonNamingPolicy.CamelCase;
        options.PropertyNameCaseInsensitive = true;
        options.NumberHandling |= JsonNumberHandling.AllowReadingFromString;
        options.MakeReadOnly();
        return new JsonSerdes(options);
    }

    /// <exception cref="InvalidOperationException">The options don't know the type.</exception>
    public ISerde<T> Get<T>() =>
        (ISerde<T>)_serdes.GetOrAdd(typeof(T), static (_, options) => Create<T>(options), _options);

    private static JsonSerde<T> Create<T>(JsonSerializerOptions options)
    {
        if (options.TryGetTypeInfo(typeof(T), out JsonTypeInfo? type))
        {
            if (!HasOnlyIgnoredFields(type)) return new JsonSerde<T>((JsonTypeInfo<T>)type);
            throw new InvalidOperationException(
                $"{typeof(T)} has fields but no properties, so its JSON would be empty. Use a record or a class with properties, "
                + "or pass options with IncludeFields to SerdeRegistry.UseJson.");
        }
        throw new InvalidOperationException(
            $"There is no JSON type information for {typeof(T)}. Add [JsonSerializable(typeof({typeof(T).Name}))] to a "
            + "JsonSerializerContext and pass the context to SerdeRegistry.UseJson, or add a serde for the type with SerdeRegistry.Add.");
    }

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "If the fields were trimmed, only this check is lost.")]
    private static bool HasOnlyIgnoredFields(JsonTypeInfo type) =>
        type is { Kind: JsonTypeInfoKind.Object, Properties.Count: 0, PolymorphismOptions: null }
        && type.Type.GetFields(BindingFlags.Public | BindingFlags.Instance).Length > 0;
}
