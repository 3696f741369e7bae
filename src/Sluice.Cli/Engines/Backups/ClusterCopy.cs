using System.Diagnostics;
using Sluice.Inspection;
using Sluice.Metadata.Images;
using Sluice.Metadata.Snapshots;

namespace Sluice.Cli.Engines.Backups;

/// <summary>
/// Makes one backup of a running cluster. It catches up with the logs, and then tries a <see cref="TransactionCut"/>. Whatever changes in
/// between, it begins these steps again, and keeps what it has copied. Groups get the offsets that they had at the cut, and the logs end
/// later, so no group is ahead of the records, or of what it has produced from them.
/// </summary>
internal sealed class ClusterCopy(IAdminClient admin, MetadataCopy metadata, LogCopies logs, BackupFolder folder)
{
    private const int MaxFailures = 120;
    private const int FailuresUntilWarning = 4; // leaders change in ordinary use
    private const int MinCuts = 10;
    private const int MaxSamples = 512;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxSampling = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    /// <param name="clusterId">The id of the cluster.</param>
    /// <param name="warn">Tells the user what the backup waits for.</param>
    public async Task<Manifest> RunAsync(string clusterId, Action<string> warn)
    {
        TopicRoles roles = await TopicRoles.ReadAsync(admin, TopicRoles.Patience);
        var cutting = new Stopwatch();
        for (int failures = 0, cuts = 0; ;)
        {
            try
            {
                // The first pass may take hours. The second leaves little to do behind the cut.
                if (!cutting.IsRunning) await logs.CatchUpAsync(await metadata.ReadAsync());
                cutting.Start();
                await logs.CatchUpAsync(await metadata.ReadAsync());
                (TransactionCut cut, DateTimeOffset time) = await CutAsync((int)Math.Min(Math.Pow(8, cuts), MaxSamples), roles);

                // This comes last, so that it knows all producer ids and leader epochs in the logs.
                MetadataImage image = await metadata.ReadAsync();
                string? doubt = cut.ChooseSamples(logs.All);
                if (!logs.Covers(image)) doubt = "partitions were being created, and are saved as empty";
                if (doubt is not null && (++cuts < MinCuts || cutting.Elapsed < Patience)) continue;
                SavedSettings settings = await logs.ReadSettingsAsync(warn);
                SavedLog[] saved = [.. await logs.FinishAsync(cut), .. logs.Inherited];
                return new Manifest(clusterId, time, Save(image), saved, DescribeOffline() ?? doubt) { Settings = settings };
            }
            catch (Exception e) when (MayPass(e))
            {
                // The client has tried for a minute already before it reports a timeout.
                failures += e is KafkaTimeoutException ? MaxFailures / 2 : 1;
                if (failures >= MaxFailures)
                    throw new CommandFailedException($"No backup was made.\n{e.Message}\nLook at 'sluice cluster health'.");
                if (IsWorthSaying(e, failures)) warn($"The backup is waiting, and tries again.\n{e.Message}");
                await Task.Delay(e is ClusterChangedException { NeedsBroker: true } ? 2 * RetryDelay : RetryDelay);
            }
        }
    }

    private static bool IsWorthSaying(Exception e, int failures) =>
        failures >= FailuresUntilWarning ? int.IsPow2(failures) : failures == 1 && e is ClusterChangedException { NeedsBroker: true };

    private static bool MayPass(Exception e) =>
        e is ClusterChangedException or KafkaTimeoutException or KafkaException { IsRetriable: true }
        or KafkaException { Error.Code: ErrorCode.UnknownTopicOrPartition or ErrorCode.TransactionalIdNotFound };

    private string? DescribeOffline() => logs.Offline.Count == 0
        ? null
        : $"it lacks the newest records of {OfflinePartitions.Name([.. logs.Offline.Select(static log => log.Partition)])}, "
            + "which had no leader";

    private async Task<(TransactionCut Cut, DateTimeOffset Time)> CutAsync(int sampleCount, TopicRoles roles)
    {
        string[] ids = [.. (await admin.ListTransactionsAsync()).Select(static one => one.TransactionalId)];
        List<CutSample> samples = [await SampleAsync(ids, await DescribeTransactionsAsync(ids), logs.All)];
        foreach (LogCopy log in logs.All) log.MoveCut(samples[0].Ends[log.Partition]);

        // The fewer partitions a sample has, the more likely it fits between two commits.
        LogCopy[] transactional = [.. logs.All.Where(static log => log.HasMarkers)];
        for (var sampling = Stopwatch.StartNew(); samples.Count < sampleCount && sampling.Elapsed < MaxSampling;)
            samples.Add(await SampleAsync(ids, samples[^1].After, transactional));

        List<TransactionDescription> committing =
            [.. samples[^1].After.Values.Where(static one => one.State == TransactionalIdState.PrepareCommit)];
        for (var waiting = Stopwatch.StartNew(); committing.Count > 0;)
        {
            if (waiting.Elapsed > Patience)
                throw new CommandFailedException($"No backup was made, because the commit of \"{committing[0].TransactionalId}\" hangs.");
            await Task.Delay(10);
            Dictionary<long, TransactionDescription> now = await DescribeTransactionsAsync(ids);
            committing.RemoveAll(one => !TransactionCut.IsUnchanged(one, now.GetValueOrDefault(one.ProducerId)));
        }
        Dictionary<TopicPartition, long> ends = await logs.ListOffsetsAsync(logs.All, OffsetSpec.Latest);

        // The schemas end last. Otherwise a saved record could have an id that the restored registry lacks.
        foreach (LogCopy schemas in logs.All.Where(log => roles.HoldsSchemas(log.Partition.Topic)))
            ends[schemas.Partition] = (await logs.ListOffsetsAsync([schemas], OffsetSpec.Latest))[schemas.Partition];
        DateTimeOffset time = DateTimeOffset.UtcNow;
        await logs.CopyAsync(ends);
        return (new TransactionCut(samples), time);
    }

    private async Task<CutSample> SampleAsync(string[] ids, Dictionary<long, TransactionDescription> before, IEnumerable<LogCopy> some) =>
        new(before, await logs.ListOffsetsAsync(some, OffsetSpec.Latest), await DescribeTransactionsAsync(ids));

    private async Task<Dictionary<long, TransactionDescription>> DescribeTransactionsAsync(string[] ids) =>
        (await admin.DescribeTransactionsAsync(ids)).Select(static one => one.EnsureSuccess())
        .DistinctBy(static one => one.ProducerId).ToDictionary(static one => one.ProducerId);

    private Chunk Save(MetadataImage image)
    {
        string? part = null;
        foreach (byte[] batch in SnapshotFormat.Write(new SnapshotContent(0, null, [.. ImageWriter.Write(image)]), 0, 0))
            part = folder.Append(part, batch);
        return folder.Finish(part!, 0);
    }
}
