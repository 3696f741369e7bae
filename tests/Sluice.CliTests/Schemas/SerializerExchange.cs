using System.Text.Json.Nodes;
using Xunit;
using Real = Confluent.Kafka;

namespace Sluice.CliTests.Schemas;

internal static class SerializerExchange
{
    /// <summary>Both serializers write the value. The commands decode both records and encode them again. Both sides read all.</summary>
    public static async Task ExchangeAsync<T>(
        this SchemaCluster sluice, T value, Real.IAsyncSerializer<T> writer, Real.IAsyncDeserializer<T> reader, ISerde<T> ours)
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        await using var kafka = new KafkaClient(sluice.Cluster.CreateClientConfig(), new() { Serdes = new SerdeRegistry().Add(ours) });
        Real.Headers headers = [];
        byte[] bytes = await writer.SerializeAsync(value, new(Real.MessageComponentType.Value, topic, headers));
        await kafka.ProduceAsync(topic, "theirs", bytes, [.. headers.Select(header => new Header(header.Key, header.GetValueBytes()))]);
        await kafka.ProduceAsync(topic, "ours", value, new Headers());

        string lines = sluice.Run($"consume {topic} --decode --json").Out;
        Assert.Equal(["커피", "커피"], lines.TrimEnd().Split('\n').Select(line => (string?)JsonNode.Parse(line)!["value"]!["name"]));
        sluice.Run($"produce {topic} --json", lines);

        await using var typed = kafka.CreateConsumer<string, T>(new ConsumerConfig());
        await using var raw = kafka.CreateConsumer<string, byte[]>(new ConsumerConfig());
        typed.Assign([new TopicPartitionOffset(topic, 0, 0)]);
        raw.Assign([new TopicPartitionOffset(topic, 0, 0)]);
        for (int i = 0; i < 4; i++)
        {
            Assert.Equal(value, (await typed.ConsumeOneAsync(TimeSpan.FromMinutes(10)))!.Value.Value);
            ConsumeResult<string, byte[]> record = (await raw.ConsumeOneAsync(TimeSpan.FromMinutes(10)))!.Value;
            headers = [.. record.Headers.Select(header => new Real.Header(header.Key, header.Value.ToArray()))];
            Assert.Equal(value, await reader.DeserializeAsync(record.Value, false, new(Real.MessageComponentType.Value, topic, headers)));
        }
    }
}
