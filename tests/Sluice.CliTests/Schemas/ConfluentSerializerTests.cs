using Avro.Generic;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using Xunit;

namespace Sluice.CliTests.Schemas;

/// <summary>Confluent's own packages use Sluice's registry, and exchange records with Sluice's serializers and commands.</summary>
public sealed class ConfluentSerializerTests(SchemaCluster sluice) : IClassFixture<SchemaCluster>, IDisposable
{
    private const string AvroCup = """{"type":"record","name":"Cup","fields":[{"name":"name","type":"string"}]}""";

    // The reader has a client of its own, so that it finds nothing in the writer's cache.
    private readonly CachedSchemaRegistryClient _writer = Connect(sluice);
    private readonly CachedSchemaRegistryClient _reader = Connect(sluice);
    private readonly SchemaRegistryClient _ours = new(sluice.Registry.Url, new() { Timeout = TimeSpan.FromMinutes(10) });

    public static TheoryData<SchemaIdSerializerStrategy> Places => [SchemaIdSerializerStrategy.Prefix, SchemaIdSerializerStrategy.Header];

    [Theory]
    [MemberData(nameof(Places))]
    public Task Avro_goes_both_ways(SchemaIdSerializerStrategy place)
    {
        var cup = new GenericRecord((Avro.RecordSchema)Avro.Schema.Parse(AvroCup));
        cup.Add("name", "커피");
        return sluice.ExchangeAsync(
            cup,
            new AvroSerializer<GenericRecord>(_writer, new AvroSerializerConfig { SchemaIdStrategy = place }),
            new AvroDeserializer<GenericRecord>(_reader),
            new AvroSerde<GenericRecord>(_ours, cup.Schema, OptionsFor(place)));
    }

    /// <summary>Of Confluent's packages, only the client takes part. The message is not the first of its file.</summary>
    [Theory]
    [MemberData(nameof(Places))]
    [Trait("Category", "Slow")]
    public async Task A_descriptor_of_Protobuf_comes_back_and_decodes_records(SchemaIdSerializerStrategy place)
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        var file = new Schema(StringValue.Descriptor.File.SerializedData.ToBase64(), SchemaType.Protobuf);
        int id = await _writer.RegisterSchemaAsync($"{topic}-value", file);
        SerdeRegistry serdes = new SerdeRegistry().Add(new ProtobufSerde<StringValue>(_ours, OptionsFor(place, SchemaLookup.Find)));
        await using var kafka = new KafkaClient(sluice.Cluster.CreateClientConfig(), new() { Serdes = serdes });
        await kafka.ProduceAsync(topic, "ours", new StringValue { Value = "커피" }, new Headers());

        string line = sluice.Run($"consume {topic} --decode --json").Out;
        sluice.Run($"produce {topic} --json", line);

        Assert.Matches("#7\",\"value\":.*커피", line);
        string[] stored = sluice.Run($"consume {topic} -f %h{{hex}}/%v{{hex}}").Out.Split('\n');
        Assert.Equal(stored[0], stored[1]);
        byte[] descriptor = Convert.FromBase64String((await _reader.GetSchemaAsync(id, "serialized")).SchemaString);
        Assert.Equal("StringValue", FileDescriptorProto.Parser.ParseFrom(descriptor).MessageType[7].Name);
    }

    [Theory]
    [MemberData(nameof(Places))]
    [Trait("Category", "Slow")]
    public Task Json_goes_both_ways(SchemaIdSerializerStrategy place) => sluice.ExchangeAsync(
        new Cup("커피"),
        new JsonSerializer<Cup>(_writer, new JsonSerializerConfig { SchemaIdStrategy = place }),
        new JsonDeserializer<Cup>(_reader),
        new JsonSchemaSerde<Cup>(_ours, OptionsFor(place, SchemaLookup.Latest)));

    [Fact]
    public async Task The_client_looks_up_checks_and_configures_a_subject()
    {
        (Schema cup, Schema number) = (new(AvroCup, SchemaType.Avro), new("\"int\"", SchemaType.Avro));
        int id = await _writer.RegisterSchemaAsync("shop/cups", cup, normalize: true);

        Assert.Equal(id, await _reader.GetSchemaIdAsync("shop/cups", cup));
        Assert.Equal(AvroCup, (await _reader.GetLatestSchemaAsync("shop/cups")).SchemaString);
        Assert.Contains("shop/cups", await _reader.GetAllSubjectsAsync());
        Assert.False(await _reader.IsCompatibleAsync("shop/cups", number));
        await _writer.UpdateCompatibilityAsync(Compatibility.None, "shop/cups");
        await _writer.RegisterSchemaAsync("shop/cups", number);
        Assert.Equal(Compatibility.None, await _reader.GetCompatibilityAsync("shop/cups"));
        Assert.Equal([1, 2], await _reader.GetSubjectVersionsAsync("shop/cups"));
    }

    public void Dispose()
    {
        _writer.Dispose();
        _reader.Dispose();
        _ours.Dispose();
    }

    private static CachedSchemaRegistryClient Connect(SchemaCluster sluice) =>
        new(new SchemaRegistryConfig { Url = sluice.Registry.Url, RequestTimeoutMs = 600_000 });

    private static SchemaSerdeOptions OptionsFor(SchemaIdSerializerStrategy place, SchemaLookup lookup = SchemaLookup.Register) =>
        new() { IdInHeader = place == SchemaIdSerializerStrategy.Header, Lookup = lookup };

    public sealed record Cup([property: Newtonsoft.Json.JsonProperty("name")] string Name);
}
