using System.Text;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;

namespace Sluice.Load.Wire;

/// <summary>Lets a topic of a single node demand a schema. It is written to <c>_schemas</c>, so that no registry has to listen.</summary>
internal static class DemandedSchema
{
    private const sbyte TopicResource = 2;
    private const int MostAttempts = 600;

    /// <summary>What each value must begin with.</summary>
    public static ReadOnlySpan<byte> Id => [0, 0, 0, 0, 1];

    /// <summary>Returns when the node takes the batch, and refuses one without the id.</summary>
    public static void DemandSchema(this AdminConnection admin, string topic, byte[] batch)
    {
        long nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        Register(admin, $"{topic}-value", nowMs);
        var validation = new IncrementalAlterConfigsRequestConfig { Name = "confluent.value.schema.validation", Value = "true" };
        var alter = new IncrementalAlterConfigsRequest
        {
            Resources = [new() { ResourceType = TopicResource, ResourceName = topic, Configs = [validation] }],
        };
        admin.Ask<IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1, alter, static done => done.Responses[0].ErrorCode);
        byte[] wrong = Requests.Produce(topic, 0, Requests.BatchOfRecords(1, 1, nowMs));
        for (int attempt = 0; Responses.Produce(admin.Ask(wrong)) != ErrorCode.InvalidRecord; Thread.Sleep(50))
        {
            if (++attempt == MostAttempts) throw new InvalidOperationException($"{topic} takes records without a schema");
        }
        admin.Produce(topic, 0, batch);
    }

    private static void Register(AdminConnection admin, string subject, long nowMs)
    {
        var create = new CreateTopicsRequest { Topics = [new() { Name = "_schemas", NumPartitions = 1, ReplicationFactor = 1 }] };
        create.Topics[0].Configs = [new() { Name = "cleanup.policy", Value = "compact" }];
        admin.Ask<CreateTopicsResponse>(ApiKey.CreateTopics, 7, create); // After the first run, it exists.
        using var builder = new RecordBatchBuilder(new RecordBatchSettings());
        builder.Append(
            nowMs,
            Encoding.UTF8.GetBytes($$"""{"keytype":"SCHEMA","subject":"{{subject}}","version":1,"magic":1}"""),
            Encoding.UTF8.GetBytes($$"""{"subject":"{{subject}}","version":1,"id":1,"schema":"\"bytes\"","deleted":false}"""));
        admin.Produce("_schemas", 0, builder.Build(), acks: -1);
    }
}
