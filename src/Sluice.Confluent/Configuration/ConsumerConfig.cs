#nullable disable

namespace Sluice.Confluent;

/// <summary>The settings of a consumer. A property is null until it is set.</summary>
public class ConsumerConfig : ClientConfig
{
    public ConsumerConfig() { }

    public ConsumerConfig(ClientConfig config) : base(config) { }

    public ConsumerConfig(IDictionary<string, string> config) : base(config) { }

    public int? AutoCommitIntervalMs { get => GetInt("auto.commit.interval.ms"); set => SetObject("auto.commit.interval.ms", value); }
    public AutoOffsetReset? AutoOffsetReset
    { get => GetChoice<AutoOffsetReset>("auto.offset.reset"); set => SetObject("auto.offset.reset", value); }
    public bool? CheckCrcs { get => GetBool("check.crcs"); set => SetObject("check.crcs", value); }
    public int? CoordinatorQueryIntervalMs
    { get => GetInt("coordinator.query.interval.ms"); set => SetObject("coordinator.query.interval.ms", value); }
    public bool? EnableAutoCommit { get => GetBool("enable.auto.commit"); set => SetObject("enable.auto.commit", value); }
    public bool? EnableAutoOffsetStore { get => GetBool("enable.auto.offset.store"); set => SetObject("enable.auto.offset.store", value); }
    public bool? EnablePartitionEof { get => GetBool("enable.partition.eof"); set => SetObject("enable.partition.eof", value); }
    public int? FetchErrorBackoffMs { get => GetInt("fetch.error.backoff.ms"); set => SetObject("fetch.error.backoff.ms", value); }
    public int? FetchMaxBytes { get => GetInt("fetch.max.bytes"); set => SetObject("fetch.max.bytes", value); }
    public int? FetchMinBytes { get => GetInt("fetch.min.bytes"); set => SetObject("fetch.min.bytes", value); }
    public int? FetchQueueBackoffMs { get => GetInt("fetch.queue.backoff.ms"); set => SetObject("fetch.queue.backoff.ms", value); }
    public int? FetchWaitMaxMs { get => GetInt("fetch.wait.max.ms"); set => SetObject("fetch.wait.max.ms", value); }
    public string GroupId { get => Get("group.id"); set => SetObject("group.id", value); }
    public string GroupInstanceId { get => Get("group.instance.id"); set => SetObject("group.instance.id", value); }
    public GroupProtocol? GroupProtocol { get => GetChoice<GroupProtocol>("group.protocol"); set => SetObject("group.protocol", value); }
    public string GroupProtocolType { get => Get("group.protocol.type"); set => SetObject("group.protocol.type", value); }
    public string GroupRemoteAssignor { get => Get("group.remote.assignor"); set => SetObject("group.remote.assignor", value); }
    public int? HeartbeatIntervalMs { get => GetInt("heartbeat.interval.ms"); set => SetObject("heartbeat.interval.ms", value); }
    public IsolationLevel? IsolationLevel
    { get => GetChoice<IsolationLevel>("isolation.level"); set => SetObject("isolation.level", value); }
    public int? MaxPartitionFetchBytes { get => GetInt("max.partition.fetch.bytes"); set => SetObject("max.partition.fetch.bytes", value); }
    public int? MaxPollIntervalMs { get => GetInt("max.poll.interval.ms"); set => SetObject("max.poll.interval.ms", value); }
    public int? MaxPollRecords { get => GetInt("max.poll.records"); set => SetObject("max.poll.records", value); }
    public PartitionAssignmentStrategy? PartitionAssignmentStrategy
    {
        get => GetChoice<PartitionAssignmentStrategy>("partition.assignment.strategy");
        set => SetObject("partition.assignment.strategy", value);
    }
    public int? QueuedMaxMessagesKbytes
    { get => GetInt("queued.max.messages.kbytes"); set => SetObject("queued.max.messages.kbytes", value); }
    public int? QueuedMinMessages { get => GetInt("queued.min.messages"); set => SetObject("queued.min.messages", value); }
    public int? SessionTimeoutMs { get => GetInt("session.timeout.ms"); set => SetObject("session.timeout.ms", value); }
    public string ShareAcknowledgementMode
    { get => Get("share.acknowledgement.mode"); set => SetObject("share.acknowledgement.mode", value); }
    public string ConsumeResultFields { set => SetObject(ConfigPropertyNames.Consumer.ConsumeResultFields, value); }

    /// <summary>Refuses the settings on which the code of an application depends, so that they can't come from a file.</summary>
    public ConsumerConfig ThrowIfContainsNonUserConfigurable()
    {
        string[] names = ["enable.auto.commit", "enable.auto.offset.store", "enable.partition.eof", "partition.assignment.strategy"];
        return Array.Find(names, properties.ContainsKey) is { } name
            ? throw new ArgumentException($"The code of the application depends on {name}. Remove it from the configuration.")
            : this;
    }
}

public enum AutoOffsetReset { Latest, Earliest, Error }

public enum PartitionAssignmentStrategy { Range, RoundRobin, CooperativeSticky }

public enum GroupProtocol { Classic, Consumer }

public enum IsolationLevel { ReadUncommitted, ReadCommitted }
