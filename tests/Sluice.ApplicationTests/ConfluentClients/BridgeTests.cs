using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using Sluice.Confluent;
using Sluice.Confluent.SyncOverAsync;
using Sluice.Testing;
using Xunit;
using Real = Confluent.Kafka;

namespace ConfluentApplication;

[Collection(nameof(Broker))]
public sealed class BridgeTests(Broker broker)
{
    private const string SchemaWithRule = """
        {"schemaType":"JSON","schema":"{}",
         "ruleSet":{"domainRules":[{"name":"stamp","kind":"TRANSFORM","mode":"WRITEREAD","type":"STAMP"}]}}
        """;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_serializer_of_Confluent_runs_a_rule_that_reads_and_changes_headers(bool blocking)
    {
        await using TestRegistry server = broker.Cluster.StartSchemaRegistry();
        using var registry = new CachedSchemaRegistryClient(
            new SchemaRegistryConfig { Url = server.Url, RequestTimeoutMs = 600_000 });
        var rules = new RuleRegistry();
        rules.RegisterExecutor(new Stamp());
        var serializer = new JsonSerializer<List<string>>(
            registry, new JsonSerializerConfig { AutoRegisterSchemas = false, UseLatestVersion = true }, ruleRegistry: rules);
        var deserializer = new JsonDeserializer<List<string>>(registry, new JsonDeserializerConfig(), ruleRegistry: rules);
        string topic = await broker.Cluster.NewTopicAsync(1);
        await registry.RegisterSchemaAsync($"{topic}-value", Newtonsoft.Json.JsonConvert.DeserializeObject<Schema>(SchemaWithRule));
        var builder = new ProducerBuilder<int, List<string>>(broker.Configure("")).SetKeySerializer(Real.Serializers.Int32);
        builder = blocking ? builder.SetValueSerializer(serializer.AsSyncOverAsync()) : builder.SetValueSerializer(serializer);
        using var producer = builder.Build();
        using var consumer = new ConsumerBuilder<int, List<string>>(broker.Configure($"group.id={topic}"))
            .SetKeyDeserializer(Real.Deserializers.Int32).SetValueDeserializer(deserializer.AsSyncOverAsync()).Build();

        await producer.ProduceAsync(topic, new() { Key = 7, Value = [], Headers = new() { { "kept", null }, { "old", [1] } } });
        consumer.Assign(new TopicPartitionOffset(topic, 0, 0));
        var message = consumer.Consume(TestContext.Current.CancellationToken).Message;

        Assert.Equal(7, message.Key);
        Assert.Equal([$"{topic} False kept,old", $"{topic} False kept,Write"], message.Value);
        Assert.Equal(["kept", "Write", "Read"], message.Headers.Select(header => header.Key));
        Assert.Null(message.Headers.GetLastBytes("kept"));
        Assert.Equal([2], message.Headers.GetLastBytes("Write"));
    }

    private sealed class Stamp : IRuleExecutor
    {
        public void Configure(IEnumerable<KeyValuePair<string, string>> config, ISchemaRegistryClient? client = null) { }

        public string Type() => "STAMP";

        public Task<object> Transform(RuleContext ctx, object message)
        {
            ((List<string>)message).Add($"{ctx.Topic} {ctx.IsKey} {string.Join(',', ctx.Headers.Select(header => header.Key))}");
            ctx.Headers.Remove("old");
            ctx.Headers.Add(ctx.RuleMode.ToString(), [2]);
            return Task.FromResult(message);
        }

        public void Dispose() { }
    }
}
