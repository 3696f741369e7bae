#nullable disable
namespace Sluice.Confluent.SchemaRegistry.Serdes;

/// <summary>The settings that all serializers and deserializers have. They have no effect on deserializers.</summary>
public abstract class SerdeConfig(string prefix, IEnumerable<KeyValuePair<string, string>> config) : Config(config.ToDictionary())
{
    public bool? UseLatestVersion { get => GetBool(Prefix + "use.latest.version"); set => SetObject(Prefix + "use.latest.version", value); }

    public SubjectNameStrategy? SubjectNameStrategy
    {
        get => (SubjectNameStrategy?)GetEnum(typeof(SubjectNameStrategy), Prefix + "subject.name.strategy");
        set => SetObject(Prefix + "subject.name.strategy", value);
    }

    private protected string Prefix => prefix;
}

/// <summary>The settings of <see cref="AvroDeserializer{T}"/>.</summary>
public class AvroDeserializerConfig(IEnumerable<KeyValuePair<string, string>> config) : SerdeConfig("avro.deserializer.", config)
{
    public AvroDeserializerConfig() : this([]) { }
}

/// <summary>The settings of <see cref="ProtobufDeserializer{T}"/>.</summary>
public class ProtobufDeserializerConfig(IEnumerable<KeyValuePair<string, string>> config) : SerdeConfig("protobuf.deserializer.", config)
{
    public ProtobufDeserializerConfig() : this([]) { }
}

/// <summary>The settings of <see cref="JsonDeserializer{T}"/>.</summary>
public class JsonDeserializerConfig(IEnumerable<KeyValuePair<string, string>> config) : SerdeConfig("json.deserializer.", config)
{
    public JsonDeserializerConfig() : this([]) { }

    public bool? Validate { get => GetBool(Prefix + "validate"); set => SetObject(Prefix + "validate", value); }
}
