using System.Text;
using Sluice.Coordination.Scheduling;
using Sluice.Metadata.Acls;
using Sluice.Metadata.Scheduling;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Protocol.Validation;
using Sluice.Server.Runtime;
using Sluice.Server.Settings;
using Sluice.Tests.Server.Stepped;
using Xunit;

namespace Sluice.Tests.Server.Scheduling;

/// <summary>What the schedule topic "later" accepts for its target "due". No record becomes due during a test.</summary>
public sealed class ScheduleAdmissionTests
{
    private const string Later = "sluice-deliver-at=2100-01-01T00:00:00Z";
    private const string Cancel = "sluice-schedule-cancel=a";
    private const string ValueValidation = "confluent.value.schema.validation";

    private readonly FakeRegistry _registry = new();
    private SteppedNode _node = null!;
    private SteppedClient _client = null!;

    [Theory]
    [InlineData("k", "sluice-deliver-at=tomorrow", "is unreadable")]
    [InlineData("k", "sluice-deliver-at=1800000000", "and not seconds")]
    [InlineData(null, $"{Later} sluice-schedule-id=a", "needs a key")]
    [InlineData(null, Cancel, "needs a key")]
    [InlineData("k", "sluice-schedule-note=a", "Only the broker may write")]
    [InlineData("k", $"sluice-schedule-copy=a {Cancel}", "Only the broker may write")]
    public void A_record_with_wrong_headers_is_named_and_its_batch_is_not_written(string? key, string headers, string reason)
    {
        Start();

        foreach (CompressionType codec in (CompressionType[])[CompressionType.None, CompressionType.Lz4])
        {
            var response = _client.Produce("later", 0, Batch(new() { Codec = codec }, ("k", "v", Later), (key, "v", headers)));

            Assert.Equal((ErrorCode.InvalidRecord, 1), ((ErrorCode)response.ErrorCode, Assert.Single(response.RecordErrors).BatchIndex));
            Assert.Contains(reason, response.ErrorMessage, StringComparison.Ordinal);
        }
        Assert.Empty(_client.ReadAll("later"));
    }

    [Fact]
    [TakesEffect(ScheduleSettings.Target)]
    public void A_paused_schedule_topic_is_an_ordinary_topic()
    {
        Start();
        Assert.Equal(ErrorCode.InvalidRecord, Produce("k", "v", "sluice-deliver-at=tomorrow"));

        _client.AlterTopic("later", (ScheduleSettings.Target, null));

        Assert.Equal(ErrorCode.None, Produce("k", "v", "sluice-deliver-at=tomorrow"));
    }

    [Fact]
    [TakesEffect(ScheduleSettings.Delay)]
    public void A_record_without_a_due_time_is_judged_by_its_stored_timestamp_and_the_delay()
    {
        Start();
        byte[] old = Batches.Of(new RecordBatchSettings(), timestampMs: 1, "v");
        _client.AlterTopic("later", (ScheduleSettings.Delay, "86400000"));
        Assert.Contains("before the year 2000", _client.Produce("later", 0, old).ErrorMessage, StringComparison.Ordinal);

        _client.AlterTopic("later", ("message.timestamp.type", "LogAppendTime"));
        Assert.Equal(0, _client.Produce("later", 0, old).BaseOffset);

        _client.AlterTopic("later", (ScheduleSettings.Delay, $"{long.MaxValue}"));
        Assert.Contains("after the year 9999", _client.Produce("later", 0, old).ErrorMessage, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Later)]
    [InlineData(Cancel)]
    public void An_accepted_batch_is_stored_with_the_codec_of_the_schedule_topic(string headers)
    {
        Start();
        _client.AlterTopic("later", ("compression.type", "gzip"));

        Assert.Equal(ErrorCode.None, Produce("k", "v", headers));

        Assert.True(RecordBatchHeader.TryRead(_client.Fetch("later", 0, 0).Records, out RecordBatchHeader stored));
        Assert.Equal(CompressionType.Gzip, stored.Codec);
    }

    [Fact]
    public void Records_but_not_cancellations_must_have_the_size_and_the_key_that_the_target_demands()
    {
        Start();
        string large = new('x', 1000);
        Assert.Equal(ErrorCode.None, Produce(null, large, Later));
        using var delivered = new RecordBatchBuilder(new RecordBatchSettings());
        delivered.Append(Batches.NowMs, "k"u8.ToArray(), new byte[large.Length]);
        int deliveredBytes = delivered.Build().Length + ScheduleHeaders.DueAtBytes;

        _client.AlterTopic("due", ("cleanup.policy", "compact"), ("max.message.bytes", $"{deliveredBytes - 1}"));

        Assert.Contains("its target due accepts at most", Send("k", large, Later).ErrorMessage, StringComparison.Ordinal);
        Assert.Contains("its target due is compacted", Send(null, "v", Later).ErrorMessage, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.None, Produce("k", large[10..], Later));
        Assert.Equal(ErrorCode.None, Produce(null, large, "sluice-schedule-cancel-offset=0"));
    }

    [Theory]
    [InlineData("due")]
    [InlineData("later")]
    public void Records_but_not_cancellations_need_a_schema_of_the_topic_that_demands_one(string topic)
    {
        Start();
        _registry.Versions.UnionWith([("due-value", new SchemaId(1)), ("later-value", new SchemaId(2))]);
        (string right, string wrong) = topic == "due" ? ("\0\0\0\0\u0001", "\0\0\0\0\u0002") : ("\0\0\0\0\u0002", "\0\0\0\0\u0001");

        _client.AlterTopic(topic, (ValueValidation, "true"));

        Assert.Contains($"the subject {topic}-value", Send("k", wrong, Later).ErrorMessage, StringComparison.Ordinal);
        Assert.Equal(0, _client.Produce("later", 0, Batch(new(), ("k", right, Later), ("k", "no schema", Cancel))).BaseOffset);
    }

    [Theory]
    [InlineData("target", "the target partition due-0 doesn't exist")]
    [InlineData("share of memory", "no memory for more scheduled records")]
    [InlineData("ledger", "no memory for more scheduled records")]
    public void Without_a_target_or_memory_new_records_fail_but_cancellations_and_retries_succeed(string lacking, string reason)
    {
        Start();
        MemoryShares memory = _node.Node!.Parts.Seams.Memory;
        var producer = new RecordBatchSettings { ProducerId = 7, ProducerEpoch = 0, BaseSequence = 0 };
        byte[] accepted = Batch(producer, ("k", "v", Later));
        Assert.Equal(0, _client.Produce("later", 0, accepted).BaseOffset);

        if (lacking == "target") _client.DeleteTopic("due");
        else if (lacking == "ledger") memory.Groups.Add(memory.Groups.LimitBytes());
        else memory.ScheduledRecords.Add(memory.NewScheduledRecords);

        foreach (RecordBatchSettings settings in (RecordBatchSettings[])[new(), producer with { BaseSequence = 1 }])
        {
            var refused = _client.Produce("later", 0, Batch(settings, ("k", "", Cancel), ("k", "v", Later)));
            Assert.Equal((ErrorCode.PolicyViolation, 1), ((ErrorCode)refused.ErrorCode, Assert.Single(refused.RecordErrors).BatchIndex));
            Assert.Contains(reason, refused.ErrorMessage, StringComparison.Ordinal);
        }
        Assert.Equal(lacking == "target" ? 0 : 2, memory.ScheduledRecords.Refusals);
        ProduceResponsePartitionResponse retried = _client.Produce("later", 0, accepted);
        Assert.Equal((ErrorCode.None, 0L, 0), ((ErrorCode)retried.ErrorCode, retried.BaseOffset, retried.RecordErrors.Count));
        Assert.Equal(1, _client.Produce("later", 0, Batch(producer with { ProducerEpoch = 1 }, ("k", "", Cancel))).BaseOffset);
    }

    [Fact]
    public void Producing_copying_and_setting_a_target_need_Write_on_the_target()
    {
        (string, string) authorizer = ("authorizer.class.name", AuthorizerSettings.StandardClass);
        Start([.. SteppedLogins.Plain("shop"), authorizer, ("super.users", "User:node;User:ANONYMOUS")]);
        _client.CreateTopic("own");
        _client.CreateAcls(SteppedAcls.Of("shop", AclOperation.All, "later"), SteppedAcls.Of("shop", AclOperation.All, "own"));
        SteppedClient shop = _node.Connect().LogIn("shop");
        Assert.All(Try(), static error => Assert.Equal(ErrorCode.TopicAuthorizationFailed, error));

        _client.CreateAcls(SteppedAcls.Of("shop", AclOperation.Write, "due"));

        Assert.All(Try(), static error => Assert.Equal(ErrorCode.None, error));

        ErrorCode[] Try() =>
        [
            (ErrorCode)shop.Produce("later", 0, Batch(new(), ("k", "v", "sluice-schedule-note=a")), CopiedBatches.Acks).ErrorCode,
            (ErrorCode)shop.Produce("later", 0, Batch(new(), ("k", "v", Later))).ErrorCode,
            (ErrorCode)shop.Produce("later", 0, Batch(new(), ("k", "", Cancel))).ErrorCode,
            shop.AlterTopic("own", (ScheduleSettings.Target, "due")),
        ];
    }

    [Theory]
    [InlineData("broker-2-schedules", SteppedLogins.NodeUser, false)]
    [InlineData("broker-2-share-states", SteppedLogins.NodeUser, false)]
    [InlineData("broker-2-schedules", "shop", true)]
    [InlineData("tool", SteppedLogins.NodeUser, true)]
    [InlineData("broker-fee-schedules", SteppedLogins.NodeUser, true)]
    [InlineData("broker-schedules", SteppedLogins.NodeUser, true)]
    public void Only_deliveries_and_dead_letters_of_brokers_are_exempt_from_quotas(string clientId, string user, bool isThrottled)
    {
        (string, string) authorizer = ("authorizer.class.name", AuthorizerSettings.StandardClass);
        Start([.. SteppedLogins.Plain("shop"), authorizer, ("super.users", "User:node;User:ANONYMOUS")]);
        _client.CreateAcls(SteppedAcls.Of("shop", AclOperation.Write, "due"));
        _client.SetQuota("client-id", null, "producer_byte_rate", 1_000);
        var request = new ProduceRequest { Acks = 1, TopicData = [new() { Name = "due" }] };
        request.TopicData[0].PartitionData.Add(new() { Records = Batches.Of(new string('x', 100_000)) });

        var response = _node.Connect(clientId).LogIn(user).Call<ProduceResponse>(ApiKey.Produce, 9, request);

        Assert.Equal((0, isThrottled), (response.Responses[0].PartitionResponses[0].ErrorCode, response.ThrottleTimeMs > 0));
    }

    [Fact]
    public void Checking_a_sound_batch_allocates_nothing()
    {
        byte[] bytes = Batch(new(), [.. Enumerable.Repeat<(string?, string, string)>(("k", "v", $"{Later} sluice-schedule-id=a"), 100)]);
        Assert.True(Passes());

        long before = GC.GetAllocatedBytesForCurrentThread();
        Passes();
        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);

        bool Passes() => RecordBatchView.TryRead(bytes, out RecordBatchView batch)
            && new ProducedBatch(batch.Header, batch.Payload, 0, null).FindProblems(("due", 1000, true), out _) is null;
    }

    /// <summary>Headers are written as NAME=VALUE, with spaces between them.</summary>
    private static byte[] Batch(RecordBatchSettings settings, params (string? Key, string Value, string Headers)[] records)
    {
        using var builder = new RecordBatchBuilder(settings);
        foreach ((string? key, string value, string headers) in records)
        {
            RecordHeader[] parsed =
                [.. from text in headers.Split(' ') let parts = text.Split('=') select new RecordHeader(parts[0], Bytes(parts[1]))];
            builder.Append(Batches.NowMs, Bytes(key), Bytes(value), parsed);
        }
        return builder.Build();

        static byte[]? Bytes(string? text) => text is null ? null : Encoding.UTF8.GetBytes(text);
    }

    private void Start(params (string, string)[] properties)
    {
        _node = SteppedNode.Running(options: new SteppedOptions { Schemas = _registry, Properties = properties });
        _client = properties.Length == 0 ? _node.Connect() : _node.Connect().LogIn(SteppedLogins.NodeUser);
        _client.CreateTopic("due");
        _client.CreateTopic("later", 1, (ScheduleSettings.Target, "due"));
    }

    private ProduceResponsePartitionResponse Send(string? key, string value, string headers) =>
        _client.Produce("later", 0, Batch(new(), (key, value, headers)));

    private ErrorCode Produce(string? key, string value, string headers) => (ErrorCode)Send(key, value, headers).ErrorCode;
}
