using Sluice.Configuration;
using Sluice.Connections;
using Sluice.Consuming.Groups;
using Sluice.Metadata;
using Sluice.Telemetry;

namespace Sluice.Consuming;

/// <summary>
/// The parts of a consumer that don't depend on the types of its records: what it reads, how that is fetched, and its group.
/// </summary>
internal sealed class ConsumerCore : IAsyncDisposable
{
    private readonly ConsumerSettings _settings;
    private readonly ClusterMetadata _metadata;
    private readonly ClientTelemetry _telemetry;
    private readonly Fetcher _fetcher;
    private readonly GroupLink? _group;
    private readonly TimeSpan _callbackLimit; // while closing; the commit before a callback can take the time of one request

    public ConsumerCore(
        ConsumerSettings settings, ClientRuntime runtime, ClusterMetadata metadata, BrokerConnections shared, RebalanceCallbacks callbacks)
    {
        Time = runtime.Time;
        _callbackLimit = settings.RequestTimeout * 2;
        runtime = runtime with { Settings = settings };
        (_settings, _metadata) = (settings, metadata);
        Metrics = new ConsumerMetrics(settings, runtime);
        var topics = new SeenTopics { KeepsNotes = settings.StartTimestamp is not (null or OffsetReset.Beginning) };
        Assignment = new Assignment(settings.FetchMaxBytes) { Metrics = Metrics, Topics = topics };
        _telemetry = runtime.Telemetry;
        _telemetry.Add(Assignment, Metrics);
        Work = new LoopWork(Assignment);
        if (settings.GroupId is not null) _group = new GroupLink(settings, runtime, metadata, shared, this, callbacks);
        _fetcher = new Fetcher(settings, runtime, metadata, Assignment, _group is null ? null : _group.FindStartsAsync);
    }

    public TimeProvider Time { get; }

    public ConsumerMetrics Metrics { get; }

    public Assignment Assignment { get; }

    public LoopWork Work { get; }

    /// <exception cref="InvalidOperationException">The consumer has no group.</exception>
    public GroupLink Group => _group ?? throw new InvalidOperationException("The consumer has no group. Set group.id.");

    /// <summary>The subscribed topics that did not exist at the last look.</summary>
    public IEnumerable<string> MissingTopics => (_group?.Topics ?? []).Where(Assignment.Topics.IsMissing);

    /// <summary>Waits until a topic exists, and returns the number of its partitions.</summary>
    /// <exception cref="KafkaException">The topic can't be used, or doesn't appear within <c>default.api.timeout.ms</c>.</exception>
    public async Task<int> CountPartitionsAsync(string topic, CancellationToken cancellationToken)
    {
        return (await _metadata.FindTopicAsync(topic, _settings.ApiTimeout, null, LookAsync, cancellationToken).Stay()).Partitions.Count;

        async Task LookAsync()
        {
            await _metadata.RefreshAsync([topic], _settings.CreatesTopics).Stay();
            if (_metadata.View.Topics.GetValueOrDefault(topic) is { Error: ErrorCode.None or ErrorCode.UnknownTopicOrPartition } seen)
                Assignment.Topics.OnSeen(topic, seen.Partitions.Count);
        }
    }

    /// <summary>Reads fixed partitions from now on.</summary>
    /// <exception cref="InvalidOperationException">The consumer is a member of its group.</exception>
    public void Assign(TopicPartitionOffset[] positions)
    {
        if (Assignment.IsLeaving)
            throw new InvalidOperationException("The consumer is closed or still unsubscribes. Await UnsubscribeAsync first.");
        if (_group is { HasSubscription: true })
            throw new InvalidOperationException("The consumer has a subscription. End its loop, and await UnsubscribeAsync first.");
        HashSet<TopicPartition> named = [.. positions.Select(static one => one.TopicPartition)];
        _group?.CommitInBackground(Assignment.FindProcessed().FindAll(one => !named.Contains(one.TopicPartition)));
        Assignment.Change(all =>
        {
            foreach (TopicPartition id in all.Keys.Except(named).ToArray()) all.Remove(id);
            foreach (TopicPartitionOffset position in positions)
            {
                TopicPartition id = position.TopicPartition;
                if (!all.TryGetValue(id, out AssignedPartition? known))
                    all[id] = new(id, position.Offset, position.LeaderEpoch, timestamp: null);
                else if (position.Offset != Offset.Stored) all[id] = known.Seek(position.Offset, position.LeaderEpoch, timestamp: null);
            }
        });
    }

    /// <summary>Reads topics as a member of the group from now on.</summary>
    public void Subscribe(GroupSubscription subscription, bool joinsNow)
    {
        if (!Group.HasSubscription) Assign([]);
        Assignment.Topics.KeepOnly(Group.Topics.Intersect(subscription.Topics));
        Group.Subscribe(subscription);
        if (!joinsNow || Assignment.IsLeaving) return;
        Work.Activity.OnPoll(); // max.poll.interval.ms counts from here
        Group.Join();
    }

    /// <summary>Leaves the group, or stops reading fixed partitions. A loop is running, and revokes them between two records.</summary>
    public void UnsubscribeInLoop()
    {
        if (Assignment.IsLeaving) return; // an earlier call is still at work, and needs the partitions for its commit
        if (_group is { HasSubscription: true }) _group.Subscribe(new GroupSubscription([]));
        else Assign([]);
    }

    /// <summary>Leaves the group, or stops reading fixed partitions. No loop is running, so this does its work.</summary>
    public async Task UnsubscribeAsync()
    {
        Work.Enter();
        Assignment.IsLeaving = true;
        try
        {
            if (_group is null) return;
            await Work.DoUntilAsync(_group.LeaveAsync(), CancellationToken.None).Stay();
            await _group.CommitProcessedAsync(CancellationToken.None).Stay(); // of fixed partitions
        }
        finally
        {
            Assignment.Change(static all => all.Clear());
            Assignment.IsLeaving = false;
            Work.Leave();
        }
    }

    /// <summary>The application's loop begins.</summary>
    public void OnLoopBegins() => _group?.Join();

    /// <exception cref="InvalidOperationException">A loop would wait for ever.</exception>
    public void ThrowIfNothingToRead()
    {
        if (_group is not { WantsTopics: true } && Assignment.Read(static all => all.Count == 0))
            throw new InvalidOperationException("The consumer has nothing to read. Call Subscribe or Assign first.");
    }

    public void Seek(TopicPartitionOffset position) => Assignment.Change(all =>
        all[position.TopicPartition] = Find(all, position.TopicPartition).Seek(position.Offset, position.LeaderEpoch, timestamp: null));

    public void Seek(StartFrom start) => Assignment.Change(all =>
    {
        long? timestamp = start.ToTimestamp();
        foreach (AssignedPartition partition in all.Values.ToArray()) all[partition.Id] = partition.Seek(Offset.Stored, -1, timestamp);
    });

    public Offset GetPosition(TopicPartition partition)
    {
        long position = Assignment.Read(all => Find(all, partition).Position);
        return position >= 0 ? position : Offset.Unset;
    }

    public int GetPositionEpoch(TopicPartition partition) => Assignment.Read(all => Find(all, partition).PositionEpoch);

    public PartitionProgress? GetProgress(TopicPartition id) => Assignment.Read(all => all.GetValueOrDefault(id)?.Progress);

    public void SetPaused(TopicPartition[] partitions, bool isPaused) => Assignment.Change(all =>
    {
        foreach (TopicPartition id in partitions) Find(all, id).IsPaused = isPaused;
    });

    /// <summary>Ends the application's loop, commits what was processed, if that is automatic, and leaves the group.</summary>
    /// <param name="cancellationToken">Ends the waiting. The coordinator then notices later that the member is gone.</param>
    public async Task LeaveAsync(CancellationToken cancellationToken)
    {
        Assignment.IsLeaving = true;
        Task loopEnds = Work.Close();
        if (_group is null) return;
        _group.OnClosing();
        using var limit = new CancellationTokenSource(_callbackLimit, Time);
        using CancellationTokenRegistration atLimit = limit.Token.Register(Work.Abandon);
        Task leaving = _group.LeaveAsync();
        await Task.WhenAny(loopEnds, leaving).WaitAsync(cancellationToken).Stay();
        await Work.DoUntilAsync(leaving, cancellationToken).Stay();
        await _group.CommitProcessedAsync(cancellationToken).Stay(); // of fixed partitions
    }

    public async ValueTask DisposeAsync()
    {
        _telemetry.Remove(Assignment);
        Work.Abandon();
        try
        {
            if (_group is not null) await _group.DisposeAsync().Stay();
        }
        finally
        {
            await _fetcher.DisposeAsync().Stay();
            Assignment.Change(static all => all.Clear()); // gives the memory of the records back
        }
    }

    private static AssignedPartition Find(Dictionary<TopicPartition, AssignedPartition> all, TopicPartition id) =>
        all.GetValueOrDefault(id) ?? throw new InvalidOperationException($"The consumer doesn't read {id} now.");
}
