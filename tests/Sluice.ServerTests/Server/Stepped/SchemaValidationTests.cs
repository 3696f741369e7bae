using Sluice.Protocol;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Protocol.Validation;
using Sluice.Server.Produce.Schemas;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>Topics that demand a schema, with a registry that answers when the test says so.</summary>
public sealed class SchemaValidationTests
{
    private const string Values = "confluent.value.schema.validation";
    private const string Keys = "confluent.key.schema.validation";
    private const string ValueStrategy = "confluent.value.subject.name.strategy";
    private const string KeyStrategy = "confluent.key.subject.name.strategy";

    private readonly FakeRegistry _registry = new() { Versions = { ("t-value", new SchemaId(1)) } };
    private readonly SteppedNode _node;
    private readonly SteppedClient _client;

    public SchemaValidationTests()
    {
        _node = SteppedNode.Running(options: new SteppedOptions { Schemas = _registry });
        _client = _node.Connect();
        _client.CreateTopic("t", 2, (Values, "true"));
    }

    [Theory]
    [InlineData(CompressionType.None, 0)]
    [InlineData(CompressionType.Zstd, 0)]
    [InlineData(CompressionType.Lz4, 3 << 20)]
    public void A_batch_with_a_foreign_id_is_refused_with_its_records_topic_id_and_subject(CompressionType codec, int padding)
    {
        const string Message =
            "Topic t takes only values with a schema of the subject t-value, but the schema with id 17 is not registered there.";
        var settings = new RecordBatchSettings { Codec = codec };
        _client.AlterTopic("t", ("compression.type", "lz4"));

        var refused = _client.Produce("t", 0, Batch(settings, [.. Id(1), .. new byte[padding]], Id(17), null, Id(17)));

        Assert.Equal(((short)ErrorCode.InvalidRecord, Message), (refused.ErrorCode, refused.ErrorMessage));
        Assert.Equal([(1, Message), (3, Message)], refused.RecordErrors.Select(error => (error.BatchIndex, error.BatchIndexErrorMessage!)));
        _registry.Versions.Add(("t-value", new SchemaId(17)));
        Assert.Equal(0, _client.Produce("t", 0, Batch(settings, [.. Id(1), .. new byte[padding]], Id(17), null)).BaseOffset);
        Assert.Equal([1, 17, 17], _registry.Asked.Select(question => question.Id.Number));
    }

    [Theory]
    [InlineData("")]
    [InlineData("\0\0\0\0")]
    [InlineData("\u0001\0\0\0\u0001")]
    [InlineData("plain text")]
    public void A_value_without_an_id_is_refused_without_a_question(string value)
    {
        Assert.Contains("but the value has no schema id", _client.Produce("t", 0, Batches.Of("\0\0\0\0\u0001", value)).ErrorMessage);
        Assert.Empty(_registry.Asked);
    }

    [Fact]
    public void The_last_header_with_a_GUID_counts_in_place_of_the_value()
    {
        var guid = Guid.Parse("01020304-0506-0708-090a-0b0c0d0e0f10");
        _registry.Versions.Add(("t-value", new SchemaId(0, guid)));
        var known = new RecordHeader("__value_schema_id", [1, .. guid.ToByteArray(bigEndian: true), 0]);
        var other = known with { Value = [.. known.Value![..16], 0] };

        Assert.Equal(ErrorCode.None, Produce(null, [42], other, known, new("trace", [])));
        Assert.Equal(ErrorCode.InvalidRecord, Produce(null, Id(1), known, other));
        Assert.Equal(ErrorCode.None, Produce(null, Id(1), other with { Key = "__key_schema_id" }));
    }

    [Fact]
    [TakesEffect(Values, Keys, ValueStrategy, KeyStrategy)]
    public void The_settings_choose_what_is_checked_and_against_which_subject()
    {
        const string Package = "io.confluent.kafka.serializers.subject";
        _registry.Versions.UnionWith([("t-key", new SchemaId(2)), ("shop.Order", new SchemaId(3)), ("t-shop.Order", new SchemaId(4))]);
        Assert.Equal(("1234", "1"), Accepted());

        _client.AlterTopic("t", (Keys, "true"), (Values, "false"));
        Assert.Equal(("2", "1234"), Accepted());

        _client.AlterTopic(
            "t", (Values, "true"), (KeyStrategy, $"{Package}.RecordNameStrategy"), (ValueStrategy, $"{Package}.TopicRecordNameStrategy"));
        Assert.Equal(("3", "4"), Accepted());
        Assert.Equal(ErrorCode.InvalidConfig, _client.AlterTopic("t", (KeyStrategy, "com.example.Own")));

        (string Keys, string Values) Accepted() => (Passing(id => Produce(id, null)), Passing(id => Produce(null, id)));

        static string Passing(Func<byte[], ErrorCode> produce) =>
            string.Concat(Enumerable.Range(1, 4).Where(id => produce(Id(id)) == ErrorCode.None));
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    public void While_a_batch_waits_other_connections_are_served_but_its_own_stays_in_order(short acks)
    {
        Produce(null, Id(1));
        _registry.Versions.Add(("t-value", new SchemaId(2)));
        _registry.IsSilent = true;

        Send(Batch(new(), Id(2)), acks);
        Send(Batch(new(), Id(1)), acks);
        _client.Settle();
        if (acks == 0) _client.Close();
        SteppedClient other = _node.Connect();
        Assert.Equal(1, other.Produce("t", 0, Batch(new(), Id(1))).BaseOffset);
        _registry.AnswerAll();
        _node.RunUntilIdle();

        Assert.Equal([1, 1, 2, 1], other.ReadAll("t").Select(record => (int)record.Value[4]));
    }

    [Fact]
    public void Without_an_answer_a_batch_can_be_retried_and_the_next_one_does_not_overtake_it()
    {
        _registry.IsSilent = true;
        var producer = new RecordBatchSettings { ProducerId = 7, ProducerEpoch = 0, BaseSequence = 0 };
        byte[][] batches = [Batch(producer, Id(1)), Batch(producer with { BaseSequence = 1 }, [null])];

        foreach (byte[] batch in batches) Send(batch);
        ProduceResponsePartitionResponse[] refused = [Receive()[0], Receive()[0]];

        Assert.All(refused, response => Assert.Equal(ErrorCode.NotEnoughReplicas, (ErrorCode)response.ErrorCode));
        Assert.Contains("subject t-value, and the schema registry can't be asked about id 1 now", refused[0].ErrorMessage);
        _registry.AnswerAll();
        Assert.Equal([0L, 1], batches.Select(batch => _client.Produce("t", 0, batch).BaseOffset));
    }

    [Fact]
    public void A_known_schema_outlasts_a_failed_registry_but_not_its_deletion()
    {
        Produce(null, Id(1));
        _registry.Problem = "It is down.";
        _node.RunFor(AllowedSchemas.RefreshMs);
        ProduceRequest request = SteppedRequests.ProduceOf("t", 0, Batch(new(), Id(2)));
        request.TopicData[0].PartitionData.Add(new() { Index = 1, Records = Batch(new(), Id(1)) });

        _client.Send(ApiKey.Produce, SteppedRequests.ProduceVersion, request);
        Assert.Equal([ErrorCode.NotEnoughReplicas, ErrorCode.None], Receive().Select(response => (ErrorCode)response.ErrorCode));

        _registry.Problem = null;
        _registry.Versions.Clear();
        _node.RunFor(AllowedSchemas.RefreshMs);
        Assert.Equal([ErrorCode.None, ErrorCode.InvalidRecord], [Produce(null, Id(1)), Produce(null, Id(1))]);
    }

    [Fact]
    public void Many_wrong_ids_cause_few_questions_and_many_right_ones_pass_at_the_first_try()
    {
        byte[] batch = Batch(new(), [.. Enumerable.Range(2, 500).Select(Id)]);

        Assert.Equal(ErrorCode.InvalidRecord, (ErrorCode)_client.Produce("t", 0, batch).ErrorCode);
        Assert.Equal(8, _registry.Asked.Count);

        _registry.Versions.UnionWith(Enumerable.Range(2, 500).Select(id => ("t-value", new SchemaId(id))));
        Assert.Equal(0, _client.Produce("t", 0, batch).BaseOffset);
    }

    [Fact]
    public void Many_batches_with_wrong_ids_cost_few_questions_each_and_do_not_keep_a_right_one_out()
    {
        const int Wrong = 40;
        _client.CreateTopic("wide", Wrong + 1, (Values, "true"));
        _registry.Versions.Add(("wide-value", new SchemaId(1)));
        ProduceRequest request = SteppedRequests.ProduceOf("wide", Wrong, Batch(new(), Id(1)));
        for (int partition = 0; partition < Wrong; partition++)
        {
            byte[] batch = Batch(new(), [.. Enumerable.Range(2 + (partition * 600), 600).Select(Id)]);
            request.TopicData[0].PartitionData.Insert(partition, new() { Index = partition, Records = batch });
        }

        _client.Send(ApiKey.Produce, SteppedRequests.ProduceVersion, request);
        ErrorCode[] errors = [.. Receive().Select(response => (ErrorCode)response.ErrorCode)];

        Assert.Equal((ErrorCode.None, (Wrong * 8) + 1), (errors[Wrong], _registry.Asked.Count));
        Assert.All(errors[..Wrong], error => Assert.Equal(ErrorCode.InvalidRecord, error));
    }

    [Fact]
    public void A_node_stops_while_a_batch_of_a_lost_connection_waits()
    {
        _registry.IsSilent = true;
        Send(Batch(new(), Id(1)));
        _client.Settle();
        _client.Reset();

        _node.Stop();
        _registry.AnswerAll();
        _node.Start();

        Assert.Empty(_node.Connect().ReadAll("t"));
    }

    [Fact]
    public void Records_with_known_schemas_cost_no_allocation()
    {
        _registry.Versions.Add(("t-value", new SchemaId(17)));
        var allowed = new AllowedSchemas(new(_node.Disk, null!, _node.Scheduler, null!, null!) { Schemas = _registry });
        foreach (int id in (int[])[1, 17]) allowed.Ask(new("t", false, SubjectStrategy.TopicName, new SchemaId(id)), 0, static _ => { });
        var schemas = new RequestSchemas(allowed);
        byte[] batch = Batch(new(), [.. Enumerable.Range(0, 1000).Select(i => Id(i % 3 == 0 ? 17 : 1))]);
        using var scratch = new BoundedBuffer(0);
        Assert.True(Passes());

        long before = GC.GetAllocatedBytesForCurrentThread();
        Passes();
        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);

        bool Passes()
        {
            schemas.BeginBatch("t", SubjectStrategy.None, SubjectStrategy.TopicName, nowMs: 0);
            var rules = new BatchRules { NowMs = Batches.NowMs, Schemas = schemas };
            return BatchValidator.Validate(batch, rules, scratch).IsAccepted && schemas.Unknown is null;
        }
    }

    private static byte[] Id(int id) => [0, 0, 0, (byte)(id >> 8), (byte)id];

    private static byte[] Batch(RecordBatchSettings settings, params byte[]?[] values)
    {
        using var builder = new RecordBatchBuilder(settings);
        foreach (byte[]? value in values) builder.Append(Batches.NowMs, null, value);
        return builder.Build();
    }

    private ErrorCode Produce(byte[]? key, byte[]? value, params RecordHeader[] headers)
    {
        using var builder = new RecordBatchBuilder(new RecordBatchSettings());
        builder.Append(Batches.NowMs, key, value, headers);
        return (ErrorCode)_client.Produce("t", 0, builder.Build()).ErrorCode;
    }

    private void Send(byte[] batch, short acks = -1) =>
        _client.Send(ApiKey.Produce, SteppedRequests.ProduceVersion, SteppedRequests.ProduceOf("t", 0, batch, acks));

    private ProduceResponsePartitionResponse[] Receive() =>
        [.. _client.Receive<ProduceResponse>(ApiKey.Produce, SteppedRequests.ProduceVersion).Responses[0].PartitionResponses];
}
