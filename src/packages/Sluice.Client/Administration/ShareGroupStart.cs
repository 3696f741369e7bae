using Microsoft.Extensions.Logging;
using Sluice.Connections;
using Sluice.Sharing;

namespace Sluice.Administration;

/// <summary>
/// Makes a share group start at the beginning of the topics that are new to it, unless its <c>share.auto.offset.reset</c> is set. Left
/// alone, brokers start it where each partition ends at the first fetch, and the jobs before that are never done.
/// </summary>
/// <remarks>
/// There are two ways, and each covers what the other can't. The group's setting also holds for topics that come later, but needs
/// AlterConfigs. Start offsets need only Read and hold at once, but only a new group gets them: in any other, they could overwrite a
/// start that is not listed right now.
/// </remarks>
internal sealed class ShareGroupStart(IAdminClient admin, string group, MissedJobs missedJobs, ILogger log) : IShareGroupStart
{
    private const string Setting = "share.auto.offset.reset";

    private bool _isCreating; // A creation that fails halfway leaves a group without offsets.

    public static ShareGroupStart Create(IAdminClient admin, string group, ClientRuntime runtime)
    {
        ILogger log = runtime.CreateLogger("Sluice.Consumer");
        return new(admin, group, new MissedJobs(admin, group, runtime.Time, log), log);
    }

    public async Task<bool> TryArrangeAsync(IReadOnlyList<string> topics, MissedJobReport report, CancellationToken stop)
    {
        try
        {
            return await ArrangeAsync(topics, report, stop).Stay();
        }
        catch (KafkaException failure) when (failure is BrokerUnreachableException or KafkaTimeoutException or { IsRetriable: true })
        {
            log.StartIsDelayed(group, failure.Message);
            return false;
        }
    }

    private async Task<bool> ArrangeAsync(IReadOnlyList<string> topics, MissedJobReport report, CancellationToken stop)
    {
        AdminResult<string, GroupDescription> found = (await admin.DescribeGroupsAsync([group], stop).Stay())[0];
        bool isNew = _isCreating || found.Error?.Code == ErrorCode.GroupIdNotFound;
        if (!isNew && found.Error is { IsRetriable: true }) found.EnsureSuccess();
        if (!isNew && found.Value?.Kind != GroupKind.Share) return true; // The coordinator refuses the consumer, and says why.
        if (found.Value?.State == GroupState.Empty) await missedJobs.FindAsync(topics, report, stop).Stay();

        ConfigValue? setting = await ReadSettingAsync(stop).Stay();
        if (setting is { Origin: not ConfigOrigin.Default }) return true;
        if (!isNew && await FindUnknownAsync(topics, stop).Stay() is null) return true;

        bool isEarliest = setting is not null && await TrySetEarliestAsync(stop).Stay();
        bool hasNoTopicYet = isNew && !await TryCreateAsync(topics, stop).Stay();
        if (isEarliest) return true;
        if (hasNoTopicYet) return false; // A group that has a member can't get start offsets any more.
        if (await FindUnknownAsync(topics, stop).Stay() is not { } unknown) return true;
        if (setting is not null) throw ShareErrors.WouldSkipJobs(group, unknown);
        log.StartIsUnknown(group, unknown);
        return true;
    }

    /// <summary>Returns null if the user may not read the group's settings.</summary>
    private async Task<ConfigValue?> ReadSettingAsync(CancellationToken stop)
    {
        var settings = (await admin.DescribeNamedConfigsAsync([ConfigTarget.Group(group)], [Setting], stop).Stay())[0];
        if (settings.Error is { IsRetriable: true }) settings.EnsureSuccess();
        return settings.Value?.GetValueOrDefault(Setting);
    }

    /// <summary>Returns a topic of which the group knows no partition, or null.</summary>
    private async Task<string?> FindUnknownAsync(IReadOnlyList<string> topics, CancellationToken stop)
    {
        IReadOnlyList<ShareGroupOffset> known = await admin.ListShareGroupOffsetsAsync(group, stop).Stay();
        return topics.Except(known.Select(static one => one.Partition.Topic)).FirstOrDefault();
    }

    private async Task<bool> TrySetEarliestAsync(CancellationToken stop)
    {
        try
        {
            await admin.AlterConfigAsync(ConfigTarget.Group(group), [ConfigChange.Set(Setting, "earliest")], false, stop).Stay();
            return true;
        }
        catch (KafkaException refusal) when (refusal.Error is { IsAuthorizationFailure: true } or { Code: ErrorCode.PolicyViolation })
        {
            return false;
        }
    }

    /// <summary>Creates the group with the first offsets of the topics. Returns false if none of the topics exists.</summary>
    private async Task<bool> TryCreateAsync(IReadOnlyList<string> topics, CancellationToken stop)
    {
        TopicPartition[] partitions =
        [
            .. from topic in await admin.DescribeTopicsAsync(topics, stop).Stay()
               where topic.Error?.Code != ErrorCode.UnknownTopicOrPartition
               from partition in topic.EnsureSuccess().Partitions
               select new TopicPartition(topic.Item, partition.Id),
        ];
        if (partitions is []) return false;
        TopicPartitionOffset[] starts =
        [
            .. from first in await admin.ListOffsetsAsync(partitions, OffsetSpec.Earliest, cancellationToken: stop).Stay()
               select new TopicPartitionOffset(first.Item.Topic, first.Item.Partition, first.EnsureSuccess().Offset),
        ];
        _isCreating = true;
        try
        {
            foreach (var result in await admin.AlterShareGroupOffsetsAsync(group, starts, stop).Stay())
            {
                if (result.Error?.Code == ErrorCode.TopicAuthorizationFailed) throw ShareErrors.MayNotRead(group, result.Item.Topic);
                result.EnsureSuccess();
            }
        }
        catch (KafkaException refusal) when (refusal.Error.Code == ErrorCode.NonEmptyGroup)
        {
            // Another member was quicker, and has done the same before it joined.
        }
        _isCreating = false;
        return true;
    }
}
