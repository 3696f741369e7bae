#nullable disable
namespace Sluice.Confluent.SchemaRegistry.Serdes;

/// <summary>The settings that all serializers have.</summary>
public abstract class SerializerConfig(string prefix, IEnumerable<KeyValuePair<string, string>> config) : SerdeConfig(prefix, config)
{
    /// <summary>Settings that would change the bytes, so that they must not be ignored.</summary>
    private static readonly string[] Unsupported =
        ["use.schema.id", "use.latest.with.metadata", "schema.id.strategy", "use.deprecated.format"];

    public int? BufferBytes { get => GetInt(Prefix + "buffer.bytes"); set => SetObject(Prefix + "buffer.bytes", value); }

    public bool? AutoRegisterSchemas
    {
        get => GetBool(Prefix + "auto.register.schemas");
        set => SetObject(Prefix + "auto.register.schemas", value);
    }

    public bool? NormalizeSchemas { get => GetBool(Prefix + "normalize.schemas"); set => SetObject(Prefix + "normalize.schemas", value); }

    internal SchemaSerdeOptions ToOptions(ISchemaRegistryClient registry)
    {
        if (Array.Find(Unsupported, key => Get(Prefix + key) is not null) is { } name)
            throw new ArgumentException($"Sluice doesn't have the setting {Prefix}{name}. Remove it.");
        if (UseLatestVersion == true && AutoRegisterSchemas != false)
            throw new ArgumentException("UseLatestVersion needs AutoRegisterSchemas = false.");
        bool isAssociated = SubjectNameStrategy is null or SchemaRegistry.SubjectNameStrategy.Associated;
        string strategy = isAssociated ? Get("subject.name.strategy.fallback.type") ?? "Topic" : $"{SubjectNameStrategy}";
        return new SchemaSerdeOptions
        {
            Lookup = UseLatestVersion == true ? SchemaLookup.Latest
                : AutoRegisterSchemas == false ? SchemaLookup.Find
                : SchemaLookup.Register,
            Normalize = NormalizeSchemas == true,
            SubjectNameStrategy =
                Enum.Parse<Sluice.SubjectNameStrategy>(strategy.Replace("_", "", StringComparison.Ordinal), ignoreCase: true),
            FindSubject = isAssociated ? (topic, component) => FindAssociatedAsync(registry, topic, component) : null,
        };
    }

    private async Task<string> FindAssociatedAsync(ISchemaRegistryClient registry, string topic, Sluice.MessageComponentType component)
    {
        string cluster = Get("subject.name.strategy.kafka.cluster.id") ?? "-";
        string type = component == Sluice.MessageComponentType.Key ? "key" : "value";
        try
        {
            var found = await registry.GetAssociationsByResourceNameAsync(topic, cluster, "topic", [type], null, 0, -1)
                .ConfigureAwait(false);
            if (found.Count <= 1) return found.FirstOrDefault()?.Subject;
            throw new InvalidOperationException($"\"{topic}\" has several subjects. Set subject.name.strategy.kafka.cluster.id.");
        }
        catch (SchemaRegistryException failure) when (failure.Status == System.Net.HttpStatusCode.NotFound)
        {
            return null; // most registries have no associations
        }
    }
}

/// <summary>The settings of <see cref="AvroSerializer{T}"/>.</summary>
public class AvroSerializerConfig(IEnumerable<KeyValuePair<string, string>> config) : SerializerConfig("avro.serializer.", config)
{
    public AvroSerializerConfig() : this([]) { }
}

/// <summary>The settings of <see cref="ProtobufSerializer{T}"/>.</summary>
public class ProtobufSerializerConfig(IEnumerable<KeyValuePair<string, string>> config) : SerializerConfig("protobuf.serializer.", config)
{
    public ProtobufSerializerConfig() : this([]) { }
}

/// <summary>The settings of <see cref="JsonSerializer{T}"/>.</summary>
public class JsonSerializerConfig(IEnumerable<KeyValuePair<string, string>> config) : SerializerConfig("json.serializer.", config)
{
    public JsonSerializerConfig() : this([]) { }

    public bool? Validate { get => GetBool(Prefix + "validate"); set => SetObject(Prefix + "validate", value); }
}
