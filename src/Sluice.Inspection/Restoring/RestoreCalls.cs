using System.Diagnostics;
using Sluice.Metadata.Images;
using Sluice.Metadata.Keeping;
using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;

namespace Sluice.Inspection.Restoring;

/// <summary>The requests of a restore, and its waiting. The client has no calls for holds, which only a restore may use.</summary>
internal sealed class RestoreCalls(KafkaClient client, Action<string> say, CancellationToken cancellation)
{
    /// <summary>Longer than a transaction stays open by default.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private const short DeleteTopicsVersion = 6;
    private const int ControllerTimeoutMs = 5_000;

    private string? _lastReason;

    public KafkaClient Client => client;

    public IAdminClient Admin => client.Admin;

    public CancellationToken Cancellation => cancellation;

    public static TopicPartition[] PartitionsOf(TopicDescription topic) =>
        [.. Enumerable.Range(0, topic.Partitions.Count).Select(index => new TopicPartition(topic.Name, index))];

    /// <summary>Returns a failure after which the restore begins again, from what it has copied.</summary>
    public static KafkaException Interruption(ErrorCode code, string reason) => new(new Error(code, "", reason, IsRetriable: true));

    public void Say(string text) => say(text);

    public Task PauseAsync(int milliseconds = 100) => Task.Delay(milliseconds, cancellation);

    public void SayWaiting(KafkaException failure)
    {
        string reason = failure.Error.BrokerMessage ?? failure.Error.Reason;
        if (reason != _lastReason) say($"Waiting. {reason}");
        _lastReason = reason;
    }

    /// <summary>Repeats an attempt for as long as it fails for a reason that passes.</summary>
    public async Task RepeatAsync(TimeSpan patience, Func<Task> attempt)
    {
        var waited = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                await attempt();
                return;
            }
            catch (KafkaException failure) when (failure.IsRetriable && waited.Elapsed < patience)
            {
                if (waited.Elapsed.TotalSeconds > 1) SayWaiting(failure);
                await PauseAsync();
            }
        }
    }

    /// <summary>Returns when the topic has this name and serves all its records, also if it had that name before.</summary>
    public Task RestoreAsync(Uuid id, string name, bool acceptLoss = false) =>
        RepeatAsync(Patience, () => Admin.WithPatience(TimeSpan.FromSeconds(5)).RestoreTopicAsync(id, name, acceptLoss, cancellation));

    /// <summary>Asks for a restore once. Fails only if it is refused for good.</summary>
    public async Task TryRestoreAsync(Uuid id, string name, bool acceptLoss)
    {
        try
        {
            await AskControllerAsync(new() { RestoreId = id, RestoreName = name, AcceptsLoss = acceptLoss });
        }
        catch (KafkaException failure) when (failure.Error.Code == PartitionRestore.NotYet)
        {
            // It must wait for a broker or a transaction.
        }
    }

    public async Task<TopicDescription?> FindTopicAsync(string name)
    {
        AdminResult<string, TopicDescription> found = (await Admin.DescribeTopicsAsync([name], cancellation))[0];
        return found.Error?.Code == ErrorCode.UnknownTopicOrPartition ? null : found.EnsureSuccess();
    }

    /// <summary>Describes a topic again, which must still have its name.</summary>
    public async Task<TopicDescription> RefreshAsync(TopicDescription topic) =>
        await FindTopicAsync(topic.Name) is { } found && found.Id == topic.Id
            ? found
            : throw Interruption(ErrorCode.UnknownTopicId, $"The topic \"{topic.Name}\" was deleted meanwhile.");

    public async Task<long[]> ListOffsetsAsync(TopicDescription topic, OffsetSpec at, IsolationLevel isolation = default)
    {
        var found = await Admin.ListOffsetsAsync(PartitionsOf(topic), at, isolation, cancellation);
        return [.. found.OrderBy(static result => result.Item.Partition).Select(static result => result.EnsureSuccess().Offset.Value)];
    }

    /// <summary>Deletes by id, because another topic may have the name by now.</summary>
    public async Task DeleteAsync(Uuid id)
    {
        try
        {
            await AskControllerAsync(new() { Topics = [new() { TopicId = id }] });
        }
        catch (KafkaException failure) when (failure.Error.Code == ErrorCode.UnknownTopicId)
        {
            // An earlier attempt has deleted it.
        }
    }

    /// <summary>Begins a hold if the token is 0, and otherwise renews or widens it. No scope ends it. Returns its token.</summary>
    public async Task<long> HoldAsync(Uuid id, HoldScope scope, long token) =>
        (await AskControllerAsync(new() { HeldId = id, HoldScope = (sbyte)scope, HoldToken = token })).HoldToken;

    public Task ReplaceAsync(TopicDescription held, long token, Uuid restoredId) => AskControllerAsync(new()
    {
        RestoreId = restoredId,
        RestoreName = held.Name,
        HeldId = held.Id,
        HoldToken = token,
        HeldPartitions = held.Partitions.Count,
    });

    /// <summary>Returns where the partitions of a topic end for as long as the hold of its records lasts.</summary>
    public async Task<long[]> FindHeldEndsAsync(TopicDescription topic, long token)
    {
        long[] ends = [.. topic.Partitions.Select(static _ => -1L)];
        foreach (BrokerDescription broker in (await Admin.DescribeClusterAsync(cancellation)).Brokers)
        {
            List<int> led = [.. from partition in topic.Partitions where partition.Leader == broker.Id select partition.Id];
            if (led.Count == 0) continue;
            var request = new DescribeProducersRequest { HoldToken = token };
            request.Topics.Add(new() { Name = topic.Name, PartitionIndexes = led });
            var response = await SendAsync<DescribeProducersResponse>(broker, ApiKey.DescribeProducers, 0, request);
            foreach (DescribeProducersResponsePartition found in response.Topics.SelectMany(static result => result.Partitions))
            {
                if (led.Contains(found.PartitionIndex)) ends[found.PartitionIndex] = found.HeldEnd;
            }
        }
        return Array.IndexOf(ends, -1L) is >= 0 and int open
            ? throw Interruption(ErrorCode.ReplicaNotAvailable, $"Partition {open} of the new topic has records that are not committed.")
            : ends;
    }

    private async Task<DeleteTopicsResponse> AskControllerAsync(DeleteTopicsRequest request)
    {
        request.TimeoutMs = ControllerTimeoutMs;
        BrokerDescription[] brokers = [.. (await Admin.DescribeClusterAsync(cancellation)).Brokers.Where(static one => !one.IsFenced)];
        if (brokers.Length == 0) throw Interruption(ErrorCode.BrokerNotAvailable, "No broker is active.");
        var response = await SendAsync<DeleteTopicsResponse>(
            brokers[Random.Shared.Next(brokers.Length)], ApiKey.DeleteTopics, DeleteTopicsVersion, request);
        if (response.Responses is not [var result])
            throw new RestoreException("A new topic has the name, and the cluster's release can't replace it. Choose another name.");
        var code = (ErrorCode)result.ErrorCode;
        if (code == ErrorCode.None) return response;

        // If the topic to hold is gone, the next attempt finds out what has its name.
        bool mayPass = code is PartitionRestore.NotYet or ErrorCode.NotController or ErrorCode.RequestTimedOut
            or ErrorCode.ThrottlingQuotaExceeded || (code == ErrorCode.UnknownTopicId && request.RestoreId.IsZero);
        throw new KafkaException(new Error(code, "", result.ErrorMessage ?? code.Message(), mayPass));
    }

    private async Task<TResponse> SendAsync<TResponse>(BrokerDescription broker, ApiKey api, short version, IMessage request)
        where TResponse : IMessage, new()
    {
        var writer = new WireWriter();
        request.Write(writer, version);
        byte[] bytes = await client.SendRequestAsync(broker.Host, broker.Port, api, version, writer.Written.ToArray(), cancellation);
        var reader = new WireReader(bytes, int.MaxValue);
        var response = new TResponse();
        response.Read(ref reader, version);
        return response;
    }
}
