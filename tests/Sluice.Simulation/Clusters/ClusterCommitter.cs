using Sluice.Base;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Commits offsets of a group through whichever broker coordinates it. In the end, the last one that was acknowledged must be there, or a
/// later one. It is not read earlier, because a broker that is cut off may not know yet that it is no longer the coordinator.
/// </summary>
internal sealed class ClusterCommitter(ClusterWorld world, string name, ClusterPartition partition)
    : CoordinatorClient(world, name, group: name)
{
    private const int Turns = 4;

    private readonly ValueRegister _register = new(world: null, "offset-register", $"offset of {name}");
    private long? _sent;
    private bool _isEnding;

    /// <summary>True if the offset was read in the end.</summary>
    public bool IsDone { get; private set; }

    /// <summary>True if the topic is deleted at times, so that commits are refused.</summary>
    public bool MayLackTopic { get; init; }

    /// <summary>How many commits were acknowledged.</summary>
    public int Commits { get; private set; }

    /// <summary>Commits no more, and reads the offset.</summary>
    public void BeginLast() => _isEnding = true;

    protected override void Act(SteppedMember coordinator)
    {
        if (IsDone || World.Random.NextInt(Turns) > 0) return;
        if (_isEnding) Fetch(coordinator);
        else Commit(coordinator);
    }

    protected override void OnNoResponse()
    {
        base.OnNoResponse();
        if (_sent is { } value) _register.Lose(value);
        _sent = null;
    }

    private void Commit(SteppedMember coordinator)
    {
        long value = _register.BeginWrite();
        _sent = value;
        var asked = new OffsetCommitRequestTopic { Name = partition.Topic };
        asked.Partitions.Add(new() { PartitionIndex = partition.Index, CommittedOffset = value, CommittedMetadata = "" });
        var request = new OffsetCommitRequest { GroupId = Group, MemberId = "", Topics = [asked] };
        Ask<OffsetCommitResponse>(coordinator, ApiKey.OffsetCommit, 9, request, response =>
        {
            _sent = null;
            short error = response.Topics[0].Partitions[0].ErrorCode;
            World.Trace.Add($"{Name} commits {value} on {coordinator.Id}: {(ErrorCode)error}");
            if ((MayLackTopic && error == (short)ErrorCode.UnknownTopicOrPartition) || IsElsewhere(error)) return;
            _register.Acknowledged(value);
            Commits++;
            World.Tally.Count(Counter.CommittedOffsets);
        });
    }

    private void Fetch(SteppedMember coordinator)
    {
        var asked = new OffsetFetchRequestGroup { GroupId = Group, Topics = [] };
        asked.Topics.Add(new() { Name = partition.Topic, PartitionIndexes = [partition.Index] });
        Ask<OffsetFetchResponse>(coordinator, ApiKey.OffsetFetch, 9, new OffsetFetchRequest { Groups = [asked] }, response =>
        {
            OffsetFetchResponseGroup group = response.Groups[0];
            if (IsElsewhere(group.ErrorCode)) return;
            _register.Read(group.Topics[0].Partitions[0].CommittedOffset);
            IsDone = true;
        });
    }
}
