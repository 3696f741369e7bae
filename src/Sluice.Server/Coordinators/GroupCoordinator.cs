using Sluice.Base.Lanes;
using Sluice.Coordination.Groups;
using Sluice.Coordination.Shards;
using Sluice.Metadata.Acls;
using Sluice.Metadata.Images;
using Sluice.Protocol.Errors;
using Sluice.Replication.Isr;
using Sluice.Server.Background;
using Sluice.Server.Network;
using Sluice.Server.Partitions;
using Sluice.Server.Requests;
using Sluice.Server.Telemetry;

namespace Sluice.Server.Coordinators;

/// <summary>
/// Hosts the groups of this node. A group belongs to a partition of <c>__consumer_offsets</c>, and the leader of that partition is its
/// coordinator. Each partition has a shard, which always runs on the same processor loop.
/// </summary>
internal sealed class GroupCoordinator
{
    public const string Topic = "__consumer_offsets";

    /// <summary>The memory of a call for one part of a request, with its decision.</summary>
    private const int BytesOfCall = 1_200;

    private readonly CoordinatorServices _services;
    private readonly Lane[] _loaders;
    private readonly Lane _background;
    private readonly WaitingRequests _requestsToMany; // so that a tool which reads all groups does not disturb their members
    private LoopShards[] _loops = [];
    private TopicsImage? _topics;
    private AclRules? _acls; // they decide which topics a regular expression finds

    public GroupCoordinator(IScheduler scheduler, int loaders, CoordinatorServices services, Action<Lane, Exception> fault)
    {
        _services = services;
        Requests = new WaitingRequests(services.MaxRequestBytes / 2);
        _requestsToMany = new WaitingRequests(services.MaxRequestBytes / 2);
        _loaders = new Lane[loaders];
        for (int i = 0; i < loaders; i++) _loaders[i] = Create($"group-loader-{i}");

        // A loop with many groups must not wait until the expressions of others are looked up.
        _background = Create("coordinator-lookups");

        Lane Create(string name) => scheduler.Create(new LaneSettings(name), PassiveLaneOwner.Instance, transport: null, fault);
    }

    /// <summary>
    /// Sets the processor loops. They run the shards, because most requests to a group are so short that passing them to another
    /// thread would cost more than the request. Must be called before this node leads a partition.
    /// </summary>
    public void UseLoops(IReadOnlyList<ProcessorLoop> loops) => _loops =
        [.. loops.Select((loop, i) => new LoopShards(loop, _loaders[i % _loaders.Length], new ShardEncoder(_services.Buffers)))];

    /// <summary>Requests to a single group that wait for its shard, and their responses. Small ones don't count.</summary>
    public WaitingRequests Requests { get; }

    /// <summary>The number of lanes that have shards.</summary>
    public int LoopCount => _loops.Length;

    /// <summary>
    /// Lets each loop read its groups for the metrics, and pass them on with the number of the loop. Can be called from any thread.
    /// </summary>
    public void Read(Action<int, CoordinatorReading> onRead)
    {
        for (int i = 0; i < _loops.Length; i++)
        {
            int index = i;
            _loops[i].Lane.Post(new GroupWalk(_loops[i].Hosts.Values, reading => onRead(index, reading)));
        }
    }

    /// <summary>Stops the background lanes, when the processor loops have stopped.</summary>
    public void Stop(IScheduler scheduler)
    {
        foreach (Lane lane in _loaders.Append(_background)) scheduler.Stop(lane);
        foreach (LoopShards shards in _loops) shards.Encoder.Dispose();
    }

    /// <summary>Returns the partition of <see cref="Topic"/> to which a group belongs.</summary>
    public static int PartitionOf(string group, int partitionCount)
    {
        int hash = 0; // that of Java's strings
        foreach (char c in group) hash = unchecked((31 * hash) + c);
        return (hash == int.MinValue ? 0 : Math.Abs(hash)) % partitionCount;
    }

    /// <summary>Returns the partition of a group, or null if <see cref="Topic"/> does not exist yet.</summary>
    public static int? PartitionOf(string group, MetadataImage image) =>
        image.Topics.Find(Topic) is { } topic ? PartitionOf(group, topic.Partitions.Length) : null;

    /// <summary>
    /// Passes work to the shard of a group, and returns its loop if there is one. Refuses the work if this node is not the coordinator. Can
    /// be called from any lane.
    /// </summary>
    public ProcessorLoop? Submit(string group, MetadataImage image, IShardWork<GroupShard> work)
    {
        if (PartitionOf(group, image) is not { } partition)
        {
            work.Refuse(ErrorCode.NotCoordinator);
            return null;
        }
        SubmitTo(partition, work);
        return ShardsOf(partition).Loop;
    }

    /// <summary>Returns the partitions of <see cref="Topic"/> that this node leads, and so coordinates.</summary>
    public static IEnumerable<int> HostedPartitions(BrokerView view)
    {
        if (view.Topics.Find(Topic) is not { } topic) yield break;
        for (int i = 0; i < topic.PartitionCount; i++)
        {
            if (topic[i] is { Role: PartitionRole.Leader }) yield return i;
        }
    }

    /// <summary>
    /// Passes the parts of a request to their shards. Refuses those for which there is no memory, and clients then ask again for them. On
    /// the loop of the request.
    /// </summary>
    /// <param name="context">The request.</param>
    /// <param name="items">What the request says about each part.</param>
    /// <param name="partitionOf">Returns the partition of the shard, or null if there is none.</param>
    /// <param name="createCall">Creates the part of the request. It must call its second argument exactly once.</param>
    /// <param name="onComplete">Receives the parts of the response.</param>
    public void SubmitAll<TItem, TPart>(
        RequestContext context, IReadOnlyList<TItem> items, Func<TItem, int?> partitionOf,
        Func<TItem, Action<TPart>, GroupCall<TPart>> createCall, Action<TPart[]> onComplete)
    {
        WaitingRequests share = items.Count > 1 ? _requestsToMany : Requests;
        long calls = Math.Min(items.Count, share.LimitBytes / BytesOfCall);
        long bytes = context.HeldBytes + (calls * BytesOfCall);
        if (share.TryHold(bytes)) context.Held = new HeldMemory(share, bytes);
        else calls = 0;
        context.CloseIfFails(all => ShardResponseCollector<TPart>.Run(all, Ask, onComplete), items);

        void Ask(TItem item, Action<TPart> onPart)
        {
            GroupCall<TPart> call = createCall(item, onPart);
            if (call.IsDenied) call.Refuse(ErrorCode.GroupAuthorizationFailed);
            else if (--calls < 0) call.Refuse(ErrorCode.CoordinatorNotAvailable);
            else if (partitionOf(item) is { } partition) SubmitTo(partition, call);
            else call.Refuse(ErrorCode.NotCoordinator);
        }
    }

    /// <summary>Loads or closes the shard of a partition. Can be called from any lane.</summary>
    public void OnLeadershipChanged(Partition partition)
    {
        if (partition.Name.Topic != Topic) return;
        LoopShards shards = ShardsOf(partition.Name.Partition);
        shards.Lane.Post(_ => OpenOrCloseShard(partition, shards));
    }

    /// <summary>Tells the shards about changed topics and ACLs. Called on the replica lane, after requests can see the image.</summary>
    public void OnImageApplied(MetadataImage image)
    {
        if (ReferenceEquals(_topics, image.Topics) && ReferenceEquals(_acls, image.Security.Rules)) return;
        (_topics, _acls) = (image.Topics, image.Security.Rules);
        foreach (LoopShards shards in _loops)
        {
            shards.Lane.Post(_ =>
            {
                // A shard that fails is replaced by a new one meanwhile.
                foreach (ShardHost<GroupShard> host in shards.Hosts.Values.ToArray()) host.OnClusterChanged();
            });
        }
    }

    private void SubmitTo(int partition, IShardWork<GroupShard> work)
    {
        LoopShards shards = ShardsOf(partition);
        var submission = new ShardSubmission(shards, partition, work);
        if (shards.Lane.IsCurrent) submission.Run(shards.Lane);
        else if (!shards.Lane.TryPost(submission)) work.Refuse(ErrorCode.CoordinatorNotAvailable);
    }

    private LoopShards ShardsOf(int partition) => _loops[partition % _loops.Length];

    private void OpenOrCloseShard(Partition partition, LoopShards shards)
    {
        int index = partition.Name.Partition;
        PartitionLeader? leadership = partition.Leader;
        if (shards.Hosts.TryGetValue(index, out ShardHost<GroupShard>? host))
        {
            if (ReferenceEquals(host.Leadership, leadership)) return;
            if (leadership is null && host.Partition != partition) return; // this is the end of a deleted topic of the same name
            shards.Hosts.Remove(index);
            host.Close(ErrorCode.NotCoordinator);
        }
        if (leadership is not null) Open(partition, leadership, shards);
    }

    private void Open(Partition partition, PartitionLeader leadership, LoopShards shards)
    {
        var host = new ShardHost<GroupShard>(partition, leadership, _services, shards.Encoder, shards.Lane, _background, broken =>
        {
            broken.Close(ErrorCode.NotCoordinator);
            shards.Hosts.Remove(partition.Name.Partition);
            Open(partition, leadership, shards);
        });
        shards.Hosts.Add(partition.Name.Partition, host);
        shards.Loader.Post(_ => Load(host, shards));
    }

    private void Load(ShardHost<GroupShard> host, LoopShards shards)
    {
        var shard = new GroupShard { IsMemoryUsedUp = () => shards.HeldBytes() > _services.MaxGroupBytes / _loops.Length };
        ErrorCode error = new ShardLoader(host.Partition, host.Leadership, shard, CoordinatorRecordCodec.Groups, _services).Run();
        shards.Lane.Post(_ =>
        {
            if (error == ErrorCode.None) host.OnLoaded(shard);
            else host.Close(WriteErrors.ToCoordinatorError(error));
        });
    }

    /// <summary>A processor loop and its shards. Another lane loads them.</summary>
    private sealed record LoopShards(ProcessorLoop Loop, Lane Loader, ShardEncoder Encoder)
    {
        public Lane Lane => Loop.Lane;

        public Dictionary<int, ShardHost<GroupShard>> Hosts { get; } = [];

        /// <summary>Returns the memory that the groups of this loop take. Only for its lane.</summary>
        public long HeldBytes()
        {
            long bytes = 0;
            foreach (ShardHost<GroupShard> host in Hosts.Values) bytes += host.Shard?.HeldBytes ?? 0;
            return bytes;
        }
    }

    private sealed class ShardSubmission(LoopShards shards, int partition, IShardWork<GroupShard> work) : ILaneWork
    {
        public void Run(Lane current)
        {
            if (shards.Hosts.TryGetValue(partition, out ShardHost<GroupShard>? host)) host.Submit(work);
            else work.Refuse(ErrorCode.NotCoordinator);
        }
    }
}
