using Sluice.Mirroring.Rules;

namespace Sluice.Mirroring;

/// <summary>
/// Looks at both clusters before each round: it creates topics and partitions, and verifies each partition. A dry run takes the same steps,
/// but only has the target validate each change.
/// </summary>
internal sealed class TopicSurvey(MirrorContext context)
{
    private const int MaxMisses = 10;

    private static readonly ParallelOptions Comparisons = new() { MaxDegreeOfParallelism = 8 };

    private readonly Dictionary<string, MirroredTopic> _topics = [];
    private readonly bool _isDryRun = context.Options.IsDryRun;
    private bool? _takesCopies;

    /// <summary>The partitions of all topics. They may be listed while a survey runs.</summary>
    public MirroredPartition[] Logs { get; private set; } = [];

    /// <summary>The topics that may be changed on the target, because none of their partitions there belongs to somebody else.</summary>
    public MirroredTopic[] Owned =>
        [.. Present.Where(topic => topic.Logs.All(log => log.State is not null || context.Target.Find(log.Partition) is null))];

    private IEnumerable<MirroredTopic> Live =>
        _topics.Values.Where(static topic => topic is { Misses: 0, IsStopped: false, Logs.Length: > 0 });

    private IEnumerable<MirroredTopic> Present => Live.Where(topic => context.Target.Topics.ContainsKey(topic.Name));

    public async Task RunAsync()
    {
        await RefreshAsync();
        await CreateTopicsAsync();
        _takesCopies ??= !_isDryRun && await context.Target.TakesCopiesAsync(MirrorNotes.Partition);
        var settings = new SettingsCopy(context);
        await settings.RunAsync(Present.Where(static topic => !topic.IsDescribed), changes: false);
        IEnumerable<MirroredPartition> described = Present.Where(static topic => topic.IsDescribed).SelectMany(static topic => topic.Logs);
        await CompareAsync([.. described.Where(log => !_isDryRun || context.Target.Find(log.Partition) is not null)]);

        // A copy can't grow any more once its settings mark it as a schedule topic.
        MirroredTopic[] schedules = Array.FindAll(Owned, static topic => topic.IsSchedule);
        foreach (MirroredTopic topic in schedules) await AddPartitionsAsync(topic);
        await settings.RunAsync(Owned.Where(static topic => !topic.IsConfigured), changes: true);
        foreach (MirroredTopic topic in Owned.Except(schedules)) await AddPartitionsAsync(topic);
    }

    /// <summary>
    /// Two clusters may have the same id from an example, and one cluster has other addresses on each listener. So the ids of topics
    /// decide. Clusters that are too old for those have made up their own ids.
    /// </summary>
    private static void ThrowIfSame(MirrorSide source, MirrorSide target)
    {
        if (source.Id != target.Id) return;
        if (source.Brokers.Intersect(target.Brokers).Any()) throw CommandFailedException.Usage("--from and --to are the same cluster.");
        if (source.Topics.Keys.Intersect(target.Topics.Keys).All(name => source.FindId(name) != target.FindId(name))) return;
        throw CommandFailedException.Usage($"--from and --to are two listeners of the same cluster, {source.Id}, or clones of it.\n"
            + "If one comes from a backup of the other, restore it with another cluster id.");
    }

    private async Task RefreshAsync()
    {
        await Task.WhenAll(context.Source.RefreshAsync(), context.Target.RefreshAsync());
        ThrowIfSame(context.Source, context.Target);
        await context.Schemas.SurveyAsync();
        FindTopics();
    }

    private void FindTopics()
    {
        context.Options.Topics.ReportUnmatched("topic", context.Source.Topics.Keys, context);
        if (context.Source.Topics.Count == 0) context.Report.Warn("The source has no topics, or the mirror may not describe them.");
        foreach (MirroredTopic topic in _topics.Values) topic.Misses++;
        foreach ((string name, TopicDescription found) in context.Source.Topics)
        {
            if (!IsCopied(found)) continue;
            if (!_topics.TryGetValue(name, out MirroredTopic? topic)) _topics[name] = topic = new MirroredTopic(name, context.Report);
            topic.Misses = 0;
            var added = Enumerable.Range(0, found.Partitions.Count).Skip(topic.Logs.Length);
            topic.Logs = [.. topic.Logs, .. added.Select(i => new MirroredPartition(new(name, i), topic, context.Report, context.Time))];
        }
        foreach (MirroredTopic topic in _topics.Values.Where(static topic => topic.Misses > MaxMisses))
        {
            context.Report.Warn($"The source no longer has the topic {topic.Name}. Its copy stays.");
            _topics.Remove(topic.Name);
        }
        Logs = [.. _topics.Values.SelectMany(static topic => topic.Logs)];
    }

    private bool IsCopied(TopicDescription topic)
    {
        if (!context.Options.Topics.Matches(topic.Name) || context.Schemas.Covers(topic.Name)) return false;
        TopicRule rule = MirrorTable.FindTopic(topic.Name);
        if (!rule.IsOfProvider) return !topic.IsInternal && rule.Treatment == Treatment.Copied;
        if (!topic.IsInternal && context.Options.Topics.AsksFor(topic.Name)) return true;
        context.Report.Note(Finding.Difference(
            "topics", $"The topic {topic.Name} is skipped, because it belongs to {rule.Owner}.",
            "If you need its records, name it in --topics."));
        return false;
    }

    private async Task CreateTopicsAsync()
    {
        bool hasNotes = context.Target.Topics.ContainsKey(MirrorNotes.Topic);
        if (!hasNotes) await (_isDryRun ? context.Report.TryAsync("anything", CreateNotesAsync) : CreateNotesAsync());
        MirroredTopic[] missing = [.. Live.Except(Present)];
        await new TopicCreation(context).RunAsync(missing);
        if (!_isDryRun && (!hasNotes || missing.Length > 0)) await context.Target.RefreshAsync();

        Task CreateNotesAsync() => context.Notes.CreateAsync(context.ChooseReplicationFactor(MirrorNotes.Replicas), _isDryRun);
    }

    private async Task AddPartitionsAsync(MirroredTopic topic)
    {
        int count = context.Target.Topics[topic.Name].Partitions.Count;
        bool hasOwnKeys = topic.Logs.Any(static log => log.State?.Map.Syncs.Any(static sync => sync.TargetHasMore) == true);
        bool movesKeys = count > topic.Logs.Length || (count < topic.Logs.Length && hasOwnKeys);
        if (movesKeys && topic.IsCompacted && !context.Options.InsistsOnPartitions)
        {
            topic.Stop($"It is compacted, and its partitions differ: {topic.Logs.Length} on the source and {count} on the target. "
                + "So keys would get a second value in another partition.\nDelete the topic on the target, or add --keep-partitions.");
            return;
        }
        if (count > topic.Logs.Length)
        {
            context.Report.Warn(
                $"{topic.Name} has more partitions on the target, so producers will put keys into other ones there.", topic.Name);
        }
        if (count >= topic.Logs.Length) return;

        // A broker may still describe the old count. The controller then refuses the repeated request with the same error code.
        bool wasAccepted = topic.AcceptedPartitions == topic.Logs.Length;
        try
        {
            await context.Target.Admin.CreatePartitionsAsync(topic.Name, topic.Logs.Length, validateOnly: _isDryRun);
            topic.AcceptedPartitions = topic.Logs.Length;
        }
        catch (KafkaException e) when (e.Error.Code == ErrorCode.InvalidPartitions && topic.IsSchedule && !wasAccepted)
        {
            topic.Stop($"Its partitions differ: {topic.Logs.Length} on the source and {count} on the target, where the copy is a schedule "
                + "topic and can't grow.\nDelete the topic on the target, and start the mirror again.");
        }
        catch (KafkaException e) when (_isDryRun && !e.IsRetriable)
        {
            topic.Stop(e.Error.Reason);
        }
        catch (KafkaException e)
        {
            context.Report.OnRetry(e.Error.Reason);
        }
    }

    private async Task CompareAsync(MirroredPartition[] logs)
    {
        (MirrorSide source, MirrorSide target) = (context.Source, context.Target);
        TopicPartition[] all = [.. logs.Select(static log => log.Partition)];

        // The schedule topics end first, so the other topics end behind all records whose delivery the copied bookkeeping calls done.
        var schedules = new ScheduleSurvey(context);
        await schedules.ListBoundsAsync(logs);
        var offsets = await Task.WhenAll(
            source.ListOffsetsAsync(all, MirrorSide.Earliest), source.ListOffsetsAsync(all, MirrorSide.Latest),
            target.ListOffsetsAsync(all, MirrorSide.Earliest), target.ListOffsetsAsync(all, MirrorSide.Latest));
        await Task.WhenAll(context.Notes.RefreshAsync(), context.OppositeNotes.RefreshAsync());
        await Parallel.ForEachAsync(logs, Comparisons, async (log, _) =>
        {
            try
            {
                bool isSchedule = schedules.Covers(log);
                (long start, log.SourceEnd) = isSchedule ? schedules.TakeBounds(log) : (Take(0, source), Take(1, source));
                if (isSchedule || schedules.HasAllBounds) log.InitialSourceEnd ??= log.SourceEnd;
                log.TargetStart = Take(2, target);
                bool isUnchanged = IsUnchanged(log, Take(3, target));
                if (isSchedule || !isUnchanged) log.SourceStart = start;
                if (!isUnchanged) await new LogComparison(context, log, _takesCopies == true).RunAsync(log.TargetStart, Take(3, target));
                if (isSchedule) schedules.OnCompared(log);
            }
            catch (Exception e) when (log.TryHandle(e))
            {
                // The other partitions go on.
            }

            long Take(int i, MirrorSide side) =>
                offsets[i].TryGetValue(log.Partition, out long at) ? at : throw side.Unavailable(log.Partition);
        });
    }

    private bool IsUnchanged(MirroredPartition log, long targetEnd) =>
        log is { IsVerified: true, State: { } state } && state.Map.Last.Target == targetEnd
        && state.SourceId == context.Source.FindId(log.Topic.Name) && state.TargetId == context.Target.FindId(log.Topic.Name)
        && state.TargetEpoch == context.Target.FindEpoch(log.Partition)
        && log.LeaderEpoch == context.Source.Find(log.Partition)?.LeaderEpoch;
}
