using System.Collections.Concurrent;
using System.Net;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Newtonsoft.Json;
using Sluice.Confluent;
using Sluice.Confluent.SchemaRegistry;
using Sluice.Confluent.SchemaRegistry.Serdes;
using Xunit;

namespace ConfluentApplication;

public sealed class SchemaRegistryTests : IAsyncLifetime
{
    private static readonly SerializationContext Values = new(MessageComponentType.Value, "t");

    private readonly ConcurrentDictionary<string, string> _responses = new();
    private WebApplication _server = null!;
    private CachedSchemaRegistryClient _registry = null!;

    public async ValueTask InitializeAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _server = builder.Build();
        _server.Run(http =>
        {
            string? body = _responses.GetValueOrDefault($"{http.Request.Method} {http.Request.Path}{http.Request.QueryString}");
            http.Response.StatusCode = http.Request.Headers.Authorization != "Basic YTpi" ? 401 : body is null ? 404 : 200;
            return http.Response.WriteAsync(body ?? """{"error_code":40401,"message":"Not found."}""");
        });
        await _server.StartAsync();
        _registry = new(new SchemaRegistryConfig { Url = _server.Urls.Single(), BasicAuthUserInfo = "a:b", RequestTimeoutMs = 600_000 });
    }

    public ValueTask DisposeAsync()
    {
        _registry.Dispose();
        return _server.DisposeAsync();
    }

    [Fact]
    public async Task Responses_and_refusals_are_read()
    {
        _responses["PUT /config/s"] = """{"compatibility":"FULL_TRANSITIVE"}""";
        Assert.Equal(Compatibility.FullTransitive, await _registry.UpdateCompatibilityAsync(Compatibility.FullTransitive, "s"));
        var failure = await Assert.ThrowsAsync<SchemaRegistryException>(() => _registry.GetLatestSchemaAsync("none"));
        Assert.Equal((HttpStatusCode.NotFound, 40401), (failure.Status, failure.ErrorCode));
    }

    [Fact]
    public async Task A_number_is_written_in_Avro_with_the_associated_subject()
    {
        _responses["GET /associations/resources/-/t?resourceType=topic&associationType=value"] = """[{"subject":"other"}]""";
        _responses["POST /subjects/other/versions?normalize=true"] = """{"id":7}""";
        _responses["GET /schemas/ids/7?subject=other"] = """{"schema":"\"int\""}""";
        byte[] record = await new AvroSerializer<int>(_registry, new() { NormalizeSchemas = true }).SerializeAsync(3, Values);
        Assert.Equal([0, 0, 0, 0, 7, 6], record);
        Assert.Equal(3, await new AvroDeserializer<long>(_registry).DeserializeAsync(record, isNull: false, Values));
    }

    [Fact]
    public async Task A_header_names_the_schema_by_its_GUID()
    {
        const string Guid = "00112233-4455-6677-8899-aabbccddeeff";
        _responses["POST /subjects/t-value/versions"] = $$"""{"id":7,"guid":"{{Guid}}"}""";
        _responses[$"GET /schemas/guids/{Guid}"] = """{"schemaType":"JSON","schema":"{\"properties\":{\"n\":{\"maximum\":9}}}"}""";
        var context = new SerializationContext(MessageComponentType.Value, "t", []);
        var config = new JsonSerializerConfig { SchemaIdStrategy = SchemaIdSerializerStrategy.Header };
        byte[] record = await new JsonSerializer<Order>(_registry, config).SerializeAsync(new(9), context);
        Assert.Equal("""{"n":9}"""u8.ToArray(), record);
        var deserializer = new JsonDeserializer<Order>(_registry);
        Assert.Equal(new Order(9), await deserializer.DeserializeAsync(record, isNull: false, context));
        await Assert.ThrowsAsync<InvalidDataException>(() => deserializer.DeserializeAsync("""{"n":10}"""u8.ToArray(), false, context));
    }

    [Fact]
    public async Task What_must_be_encrypted_is_not_written()
    {
        _responses["GET /subjects/t-value/versions/latest"] =
            """{"id":1,"schema":"\"string\"","ruleSet":{"domainRules":[{"type":"ENCRYPT"}]}}""";
        var serializer = new AvroSerializer<string>(_registry, new() { UseLatestVersion = true, AutoRegisterSchemas = false });
        var failure = await Assert.ThrowsAsync<HttpRequestException>(() => serializer.SerializeAsync("secret", Values));
        Assert.Contains("must be encrypted", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task JSON_follows_the_attributes_and_is_checked_against_references()
    {
        _responses["POST /subjects/t-value/versions"] = """{"id":1}""";
        _responses["GET /subjects/small/versions/2?deleted=true"] = """{"schemaType":"JSON","schema":"{\"maximum\":9}"}""";
        var schema = new Schema("""{"properties":{"n":{"$ref":"small.json"}}}""", [new("small.json", "small", 2)], SchemaType.Json);
        var serializer = new JsonSerializer<Order>(_registry, schema);
        Assert.Equal([0, 0, 0, 0, 1, .. """{"n":9}"""u8], await serializer.SerializeAsync(new(9), Values));
        await Assert.ThrowsAsync<InvalidDataException>(() => serializer.SerializeAsync(new(10), Values));
    }

    [Fact]
    public async Task Classes_from_an_old_protoc_are_written_and_read()
    {
        _responses["POST /subjects/t-value/versions"] = """{"id":1}""";
        byte[] record = await new ProtobufSerializer<OldMessage>(_registry).SerializeAsync(new() { Time = { Seconds = 5 } }, Values);
        Assert.Equal(5, (await new ProtobufDeserializer<OldMessage>().DeserializeAsync(record, isNull: false, Values)).Time.Seconds);
    }

    /// <summary>Works only with streams, and not with spans.</summary>
    private sealed record OldMessage : IMessage<OldMessage>
    {
        public Duration Time { get; } = new();

        public MessageDescriptor Descriptor => Duration.Descriptor;

        public int CalculateSize() => Time.CalculateSize();

        public void WriteTo(CodedOutputStream output) => Time.WriteTo(output);

        public void MergeFrom(CodedInputStream input) => Time.MergeFrom(input);

        public void MergeFrom(OldMessage message) => throw new NotSupportedException();

        OldMessage IDeepCloneable<OldMessage>.Clone() => throw new NotSupportedException();
    }

    private sealed record Order([property: JsonProperty("n")] int Count);
}
