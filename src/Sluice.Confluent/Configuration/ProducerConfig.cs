#nullable disable

namespace Sluice.Confluent;

/// <summary>The settings of a producer. A property is null until it is set.</summary>
public class ProducerConfig : ClientConfig
{
    public ProducerConfig() { }

    public ProducerConfig(ClientConfig config) : base(config) { }

    public ProducerConfig(IDictionary<string, string> config) : base(config) { }

    public int? BatchNumMessages { get => GetInt("batch.num.messages"); set => SetObject("batch.num.messages", value); }
    public int? BatchSize { get => GetInt("batch.size"); set => SetObject("batch.size", value); }
    public int? CompressionLevel { get => GetInt("compression.level"); set => SetObject("compression.level", value); }
    public CompressionType? CompressionType
    { get => GetChoice<CompressionType>("compression.type"); set => SetObject("compression.type", value); }
    public string DeliveryReportFields
    { get => Get("dotnet.producer.delivery.report.fields"); set => SetObject("dotnet.producer.delivery.report.fields", value); }
    public bool? EnableBackgroundPoll
    { get => GetBool("dotnet.producer.enable.background.poll"); set => SetObject("dotnet.producer.enable.background.poll", value); }
    public bool? EnableDeliveryReports
    { get => GetBool("dotnet.producer.enable.delivery.reports"); set => SetObject("dotnet.producer.enable.delivery.reports", value); }
    public bool? EnableGaplessGuarantee { get => GetBool("enable.gapless.guarantee"); set => SetObject("enable.gapless.guarantee", value); }
    public bool? EnableIdempotence { get => GetBool("enable.idempotence"); set => SetObject("enable.idempotence", value); }
    public double? LingerMs { get => GetDouble("linger.ms"); set => SetObject("linger.ms", value); }
    public int? MessageSendMaxRetries { get => GetInt("message.send.max.retries"); set => SetObject("message.send.max.retries", value); }
    public int? MessageTimeoutMs { get => GetInt("message.timeout.ms"); set => SetObject("message.timeout.ms", value); }
    public Partitioner? Partitioner { get => GetChoice<Partitioner>("partitioner"); set => SetObject("partitioner", value); }
    public int? QueueBufferingBackpressureThreshold
    { get => GetInt("queue.buffering.backpressure.threshold"); set => SetObject("queue.buffering.backpressure.threshold", value); }
    public int? QueueBufferingMaxKbytes
    { get => GetInt("queue.buffering.max.kbytes"); set => SetObject("queue.buffering.max.kbytes", value); }
    public int? QueueBufferingMaxMessages
    { get => GetInt("queue.buffering.max.messages"); set => SetObject("queue.buffering.max.messages", value); }
    public int? RequestTimeoutMs { get => GetInt("request.timeout.ms"); set => SetObject("request.timeout.ms", value); }
    public int? StickyPartitioningLingerMs
    { get => GetInt("sticky.partitioning.linger.ms"); set => SetObject("sticky.partitioning.linger.ms", value); }
    public int? TransactionTimeoutMs { get => GetInt("transaction.timeout.ms"); set => SetObject("transaction.timeout.ms", value); }
    public string TransactionalId { get => Get("transactional.id"); set => SetObject("transactional.id", value); }

    /// <summary>Never throws: only consumers have such settings.</summary>
    public ProducerConfig ThrowIfContainsNonUserConfigurable() => this;
}

public enum Partitioner { Random, Consistent, ConsistentRandom, Murmur2, Murmur2Random }

public enum CompressionType { None, Gzip, Snappy, Lz4, Zstd }
