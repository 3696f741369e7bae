using Sluice.Hosting.Listeners;
using Sluice.Streams.State;
using Sluice.Streams.Topologies;

namespace Sluice.Streams.Runtime;

/// <summary>Creates the changelogs and repartition topics, and verifies them and the inputs: at the start, and again and again.</summary>
internal sealed class InternalTopics(StreamsContext context)
{
    private const string Cleanup = "cleanup.policy";
    private const string TimestampType = "message.timestamp.type";
    private const string Retention = "retention.ms";
    private const string SegmentBytes = "segment.bytes";

    private readonly Topology _topology = context.Topology;
    private readonly IAdminClient _admin = context.Admin;
    private int _deletionsSeen; // in a row

    private IEnumerable<string> Names => _topology.RepartitionTopics.Select(static topic => topic.Name)
        .Concat(_topology.Subtopologies.SelectMany(static part => part.Stores, (_, store) => store.ChangelogTopic(context.Id)));

    /// <summary>A partition has more replicas while it is moved.</summary>
    public static short CountReplicas(TopicDescription topic) => (short)topic.Partitions.Min(static partition => partition.Replicas.Count);

    /// <summary>Sets <see cref="StreamsContext.PartitionCounts"/>. Only one call may be under way.</summary>
    /// <exception cref="StreamsFailedException">The application must not run on these topics.</exception>
    /// <exception cref="KafkaException">Another attempt may succeed.</exception>
    public async Task VerifyAsync(CancellationToken cancellationToken)
    {
        foreach (string name in Names) context.Host.ReserveTopic(name);
        Dictionary<string, TopicDescription> found = await DescribeAsync(cancellationToken).ConfigureAwait(false);
        ThrowIfDeleted(found);
        if (_topology.InputTopics.FirstOrDefault(name => !found.ContainsKey(name)) is { } input)
            throw RuntimeErrors.TopicMissing(input, "Create it, for example with AddTopic. The application waits for it.");

        Dictionary<string, int> counts = CountPartitions(found);
        short replicas = context.Options.ReplicationFactor ?? _topology.InputTopics.Max(name => CountReplicas(found[name]));
        NewTopic[] wanted = [.. Plan(counts, replicas)];
        foreach (NewTopic topic in wanted)
        {
            int has = found.GetValueOrDefault(topic.Name)?.Partitions.Count ?? topic.Partitions;
            if (has != topic.Partitions) throw RuntimeErrors.PartitionsChanged(topic.Name, has, topic.Partitions);
        }
        if (context.TopicIds.Count == 0)
        {
            ILookup<bool, NewTopic> byExistence = wanted.ToLookup(topic => found.ContainsKey(topic.Name));
            await VerifySettingsAsync([.. byExistence[true]], cancellationToken).ConfigureAwait(false);
            await CheckStartAsync(found, counts, cancellationToken).ConfigureAwait(false);
            await CreateAsync([.. byExistence[false]], cancellationToken).ConfigureAwait(false);
            if (byExistence.Contains(false)) found = await DescribeAsync(cancellationToken).ConfigureAwait(false);
            if (Names.FirstOrDefault(name => !found.ContainsKey(name)) is { } late)
                throw RuntimeErrors.TopicMissing(late, "It was just created, and not all brokers know it yet.");
            context.TopicIds = found.ToDictionary(static topic => topic.Key, static topic => topic.Value.Id);
        }
        context.PartitionCounts = counts;
    }

    private static bool IsHarmless(string name, string has, string needs) => name switch
    {
        // To remove fewer records than planned loses nothing.
        Cleanup => has.Split(',', StringSplitOptions.TrimEntries).All(needs.Split(',').Contains),
        TimestampType => has == needs,
        Retention or "retention.bytes" => has.StartsWith('-') || has == $"{long.MaxValue}",
        _ => true,
    };

    private async Task<Dictionary<string, TopicDescription>> DescribeAsync(CancellationToken cancellationToken)
    {
        var results = await _admin.DescribeTopicsAsync(_topology.InputTopics.Union(Names), cancellationToken).ConfigureAwait(false);
        return results.Where(static result => result.Error?.Code != ErrorCode.UnknownTopicOrPartition)
            .ToDictionary(static result => result.Item, static result => result.EnsureSuccess());
    }

    /// <summary>One answer can come from a broker whose metadata is behind, so only the third in a row is believed.</summary>
    private void ThrowIfDeleted(Dictionary<string, TopicDescription> found)
    {
        string? deleted = context.TopicIds.FirstOrDefault(topic => found.GetValueOrDefault(topic.Key)?.Id != topic.Value).Key;
        _deletionsSeen = deleted is null ? 0 : _deletionsSeen + 1;
        if (deleted is null) return;
        throw _deletionsSeen < 3 ? RuntimeErrors.TopicMissing(deleted, "It seems to be deleted.") : RuntimeErrors.TopicDeleted(deleted);
    }

    private Dictionary<string, int> CountPartitions(Dictionary<string, TopicDescription> found)
    {
        try
        {
            return _topology.CountPartitions(found.ToDictionary(static topic => topic.Key, static topic => topic.Value.Partitions.Count));
        }
        catch (InvalidOperationException mismatch)
        {
            throw RuntimeErrors.NotCopartitioned(mismatch);
        }
    }

    private IEnumerable<NewTopic> Plan(Dictionary<string, int> counts, short replicas)
    {
        foreach (RepartitionTopic topic in _topology.RepartitionTopics)
            yield return new NewTopic(topic.Name, counts[topic.Name], replicas) { Configs = RepartitionTopic.Settings };
        foreach (Subtopology part in _topology.Subtopologies)
        {
            int tasks = part.Sources.Max(source => counts[source.Name]);
            foreach (StoreDescription store in part.Stores)
                yield return new NewTopic(store.ChangelogTopic(context.Id), tasks, replicas) { Configs = store.ChangelogSettings() };
        }
    }

    private async Task VerifySettingsAsync(NewTopic[] topics, CancellationToken cancellationToken)
    {
        foreach (NewTopic topic in topics)
        {
            var settings = await _admin.DescribeConfigAsync(ConfigTarget.Topic(topic.Name), cancellationToken).ConfigureAwait(false);
            foreach ((string name, string needs) in topic.Configs!)
            {
                if (settings.GetValueOrDefault(name)?.Value is { } has && !IsHarmless(name, has, needs))
                    throw RuntimeErrors.WrongSetting(topic.Name, name, has, needs);
            }
        }
    }

    private async Task CreateAsync(NewTopic[] missing, CancellationToken cancellationToken)
    {
        foreach (NewTopic topic in missing)
        {
            if (!context.Host.AutoCreateTopics)
            {
                string settings = string.Join(", ", topic.Configs!.Select(static setting => $"{setting.Key}={setting.Value}"));
                string remedy = $"AutoCreateTopics is false. Create it with {topic.Partitions} partitions and {settings}.";
                throw RuntimeErrors.TopicMissing(topic.Name, remedy);
            }
            Dictionary<string, string> configs = topic.Configs!.ToDictionary();
            try
            {
                await EnsureAsync(topic, configs, cancellationToken).ConfigureAwait(false);
            }
            catch (KafkaException refusal) when (FailureTopicSettings.RefusesSettings(refusal.Error) && configs.ContainsKey(SegmentBytes))
            {
                // Hosted clusters refuse this setting, which only frees the disk sooner.
                configs.Remove(SegmentBytes);
                await EnsureAsync(topic, configs, cancellationToken).ConfigureAwait(false);
                context.Log.SettingsWereRefused(SegmentBytes, topic.Name, refusal.Message);
            }
        }
    }

    private async Task EnsureAsync(NewTopic topic, Dictionary<string, string> configs, CancellationToken cancellationToken)
    {
        (string name, int partitions, short replicas) = topic;
        if (await _admin.EnsureTopicAsync(name, partitions, replicas, configs, cancellationToken).ConfigureAwait(false))
            context.Log.InternalTopicWasCreated(name, partitions);
    }

    /// <summary>Runs before any topic is created, so that a refused version leaves nothing behind.</summary>
    private async Task CheckStartAsync(
        Dictionary<string, TopicDescription> found, Dictionary<string, int> counts, CancellationToken cancellationToken)
    {
        var committed = await _admin.ListGroupOffsetsAsync(context.Id, null, cancellationToken).ConfigureAwait(false);
        string[] missing = [.. Names.Where(name => !found.ContainsKey(name))];
        if (missing.Length > 0 && committed.Count > 0)
        {
            // Another instance may have created them and committed since the first look.
            Dictionary<string, TopicDescription> now = await DescribeAsync(cancellationToken).ConfigureAwait(false);
            if (Array.Find(missing, now.ContainsKey) is { } created)
                throw RuntimeErrors.TopicMissing(created, "Another instance has just created it.");

            // Unlike that of a new step, a deleted changelog must not be replaced by an empty topic.
            if (Array.Find(missing, name => TaskStart.FindChangelogEnd(committed, name) > 0) is { } used)
                throw RuntimeErrors.ChangelogLost(context.Id, used, "was deleted");
        }
        await new OffsetChecks(context, found, committed).RunAsync(cancellationToken).ConfigureAwait(false);
        await new StepChecks(context, found, committed).RunAsync(cancellationToken).ConfigureAwait(false);
        await InputSampler.RunAsync(context, counts, committed, cancellationToken).ConfigureAwait(false);
    }
}
