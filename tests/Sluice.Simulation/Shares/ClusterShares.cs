using Sluice.Base;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Shares;

/// <summary>The share groups of a run, the producers of their topic, and everything that checks them.</summary>
internal sealed class ClusterShares
{
    private const int MostBacklog = 300;

    private readonly ClusterWorld _world;
    private readonly ClusterProducer[] _producers;
    private readonly ClusterDeleter[] _deleters;
    private readonly SimulatedShareGroup[] _groups;
    private readonly ShareWatcher[] _watchers;
    private readonly ShareConsumer[] _members;
    private readonly LetterTopicAdmin? _letters;
    private readonly int _turnsPerMishap;
    private int _lastMember;

    /// <summary>Creates the topic. The cluster must be healthy.</summary>
    public ClusterShares(ClusterWorld world, ClusterPlan cluster, bool hasLetters = false)
    {
        _world = world;
        SharePlan plan = cluster.Shares!;
        SteppedClient admin = world.Brokers[0].Connect();
        Uuid topicId = plan.Prepare(admin);
        ClusterPartition[] partitions = [.. Enumerable.Range(0, plan.Partitions).Select(i => new ClusterPartition(SharePlan.Topic, i,
            new PartitionModel($"{SharePlan.Topic}-{i}", hasRetention: false, world.Tally)
            {
                IsCompact = plan.IsCompact,
                MayRepeat = cluster.HasWildClocks,
            }))];
        _producers = [.. partitions.Select((one, i) => new ClusterProducer(world, $"feeder-{i}", 200 + i, one, hasLargeRecords: false)
        {
            BeginsLarge = cluster.HasLargeBatches,
        })];
        _deleters = plan.DeletesRecords ? [new ClusterDeleter(world, "queue-deleter", partitions[0])] : [];
        _groups = [.. plan.Groups.Select(id => new SimulatedShareGroup(
            id, topicId, plan, [.. partitions.Select(one => new DeliveryModel(id, one.Model, plan, world.Tally))]))];
        if (hasLetters) _letters = new LetterTopicAdmin(world, _groups[0], admin);
        _watchers = [.. _groups.Select(group => new ShareWatcher(world, group))];
        _members = [.. Enumerable.Range(0, _groups.Length * (2 + world.Random.NextInt(3))).Select(CreateMember)];
        _turnsPerMishap = 100 << world.Random.NextInt(4);
    }

    /// <summary>True if all records are written, and done in all groups.</summary>
    public bool AreDone => _producers.All(static one => one.IsDone) && _watchers.All(static one => one.IsAtEnd);

    /// <summary>While this is true, records pile up.</summary>
    public bool AreMembersPaused { get; set; }

    public void Turn()
    {
        foreach ((int index, ClusterProducer producer) in _producers.Index())
        {
            DeliveryModel model = _groups[0].Models[index];
            if (model.Log.End < model.StartOffset + MostBacklog && _world.Random.NextInt(3) == 0) producer.Turn();
        }
        foreach (ShareWatcher watcher in _watchers) watcher.Turn();
        _letters?.Turn();
        if (AreMembersPaused) return;
        foreach (ShareConsumer member in _members) member.TurnAll();
        if (_groups[0].IsEnding) return;
        foreach (ClusterDeleter deleter in _deleters) deleter.Turn();
        if (_world.Random.NextInt(_turnsPerMishap) == 0) Disturb(_world.Random.NextInt(_members.Length));
    }

    public void BeginLast()
    {
        foreach (ClusterProducer producer in _producers) producer.BeginLast();
        foreach (SimulatedShareGroup group in _groups) group.IsEnding = true;
    }

    /// <summary>Checks what holds when <see cref="AreDone"/> is true.</summary>
    public void Check()
    {
        _letters?.ReadLetters();
        foreach (DeliveryModel model in _groups.SelectMany(static group => group.Models)) model.Check();
    }

    public string Describe() => string.Join("; ", _watchers.AsEnumerable());

    private ShareConsumer CreateMember(int place) => new(_world, _groups[place % _groups.Length], $"sharer-{++_lastMember}");

    private void Disturb(int place)
    {
        if (_world.Random.NextInt(2) == 0)
        {
            _members[place].PausedUntilMs = _world.Cluster.NowMs + _world.Random.NextInt(3000);
            return;
        }
        _world.Tally.Count(Counter.EndedShareMembers);
        _members[place].End();
        _members[place] = CreateMember(place);
    }
}
