using System.Diagnostics;
using Sluice.Metadata.Images;
using Sluice.Metadata.Keeping;

namespace Sluice.Inspection.Restoring;

/// <summary>
/// Restores a deleted topic while its applications run. If a new topic has taken its name, it is restored under a staging name first,
/// gets the records of the new topic, and then replaces that. All state is in the cluster, so a call that was ended can be repeated.
/// </summary>
/// <param name="client">The connection to the cluster.</param>
/// <param name="say">Gets a sentence whenever the restore waits, or does something that applications notice.</param>
internal sealed class TopicRestorer(KafkaClient client, Action<string> say)
{
    /// <summary>Returns when the topic has the name, and serves all its records. Only a topic of its own name is ever replaced.</summary>
    /// <exception cref="RestoreException">The user must decide something.</exception>
    /// <exception cref="KafkaException">The cluster has refused it, or was not ready for 90 s.</exception>
    public async Task<RestoreResult> RestoreAsync(Uuid id, string name, bool acceptLoss, CancellationToken cancellation = default)
    {
        RestorableTopic? topic = Array.Find(await RestorableTopic.ListAsync(client.Admin, cancellation), found => found.Id == id);

        // The controller says why an unknown topic can't be restored, or that it was restored already.
        return await RestoreAsync(topic ?? new RestorableTopic("", id, Partitions: 0, Deleted: null), name, acceptLoss, cancellation);
    }

    /// <inheritdoc cref="RestoreAsync(Uuid, string, bool, CancellationToken)"/>
    public async Task<RestoreResult> RestoreAsync(
        RestorableTopic topic, string name, bool acceptLoss, CancellationToken cancellation = default)
    {
        var calls = new RestoreCalls(client, say, cancellation);
        var result = new RestoreResult(ReplacedNewTopic: false, CopiedRecords: 0);
        var failing = new Stopwatch();
        while (true)
        {
            try
            {
                TopicDescription? successor = await calls.FindTopicAsync(name);
                if (successor is null || successor.Id == topic.Id) await RestoreUnderFreeNameAsync(calls, topic, name, acceptLoss);
                else if (name != topic.Name) throw new RestoreException($"Another topic has the name \"{name}\". Choose another name.");
                else await ReplaceAsync(calls, topic, successor, acceptLoss, OnCopied);
                return result;
            }
            catch (KafkaException failure) when (MayPass(failure) && failing.Elapsed < RestoreCalls.Patience)
            {
                failing.Start();
                calls.SayWaiting(failure);
                await calls.PauseAsync(500);
            }
        }

        void OnCopied(long records) => result = new RestoreResult(ReplacedNewTopic: true, result.CopiedRecords + records);
    }

    /// <summary>A client may take the name at any time, or delete the new topic. The next attempt looks again.</summary>
    private static bool MayPass(KafkaException failure) => failure switch
    {
        { Error.Code: PartitionRestore.NotYet, Error.BrokerMessage: not null } => false, // The restore has waited for that already.
        KafkaTimeoutException or TransactionOutcomeUnknownException => true,
        TransactionAbortedException { InnerException: KafkaException cause } => MayPass(cause),
        _ => failure.IsRetriable || failure.Error.Code is ErrorCode.TopicAlreadyExists or TopicHolds.Lapsed,
    };

    private static async Task RestoreUnderFreeNameAsync(RestoreCalls calls, RestorableTopic topic, string name, bool acceptLoss)
    {
        if (topic.Name.Length > 0 && NewTopic.FindNameProblem(topic.StagingName) is null
            && (await calls.FindTopicAsync(topic.StagingName))?.Id == topic.Id && name != topic.StagingName)
        {
            await calls.DeleteAsync(topic.Id);
        }
        await calls.RestoreAsync(topic.Id, name, acceptLoss);
    }

    private static async Task ReplaceAsync(
        RestoreCalls calls, RestorableTopic topic, TopicDescription successor, bool acceptLoss, Action<long> onCopied)
    {
        await BeginAsync(calls, topic, successor, acceptLoss);
        int firstPartitions = await PartitionGrowth.RunAsync(calls, successor, topic.Partitions);
        await calls.RestoreAsync(topic.Id, topic.StagingName, acceptLoss);
        TopicDescription staged = await calls.FindTopicAsync(topic.StagingName)
            ?? throw RestoreCalls.Interruption(ErrorCode.UnknownTopicId, $"The topic \"{topic.StagingName}\" was deleted meanwhile.");
        await using var copier = new RecordCopier(calls, successor, staged, firstPartitions);
        try
        {
            await new TopicReplacement(calls, successor, staged, copier).RunAsync();
        }
        catch (KafkaException failure) when (failure is TransactionAbortedException or ProduceException && !MayPass(failure))
        {
            throw new RestoreException($"The records of the new topic \"{topic.Name}\" could not be copied. {failure.Message}\n"
                + $"The old topic has the name \"{topic.StagingName}\" for now. Change the setting that refuses them there, and restore "
                + $"\"{topic.Name}\" again. Or restore it under another name.");
        }
        finally
        {
            onCopied(copier.CopiedRecords);
        }

        // If this fails, the groups expire.
        _ = await calls.Admin.DeleteGroupsAsync([copier.Group, PartitionGrowth.GroupOf(successor)], calls.Cancellation);
    }

    /// <summary>Fails before the new topic is changed, if it must not be replaced or the old one can't be restored.</summary>
    private static async Task BeginAsync(RestoreCalls calls, RestorableTopic topic, TopicDescription successor, bool acceptLoss)
    {
        if (NewTopic.FindNameProblem(topic.StagingName) is not null)
            throw new RestoreException($"A new topic has the name \"{topic.Name}\", which is too long to replace it. Choose another name.");
        if (await calls.FindTopicAsync(topic.StagingName) is { } other && other.Id != topic.Id)
            throw new RestoreException($"The restore of another topic \"{topic.Name}\", with the id {other.Id}, must be finished first.");

        // This also ends the hold of an attempt that was killed.
        await calls.HoldAsync(successor.Id, HoldScope.None, token: 0);
        await calls.TryRestoreAsync(topic.Id, topic.StagingName, acceptLoss);
        calls.Say($"A new topic has the name \"{topic.Name}\". Its records are copied to the end of the old one, which then replaces it.");
        if (successor.Partitions.Count > topic.Partitions)
            calls.Say("The new topic has more partitions. Records that producers still have for those will fail, unacknowledged.");
        if (TopicRoles.Usual.HoldsSchemas(topic.Name))
        {
            calls.Say("If a subject has got a version in the new topic that the old one has too, the old one counts, and records with "
                + "the new id can't be read. The registry's log names each such id. Import its schema under a free version.");
        }
    }
}
