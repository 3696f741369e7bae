using Sluice.Base;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// A member of a group on the cluster. It commits offsets for the partitions that it believes to own. That must fail if another member got
/// the partition before the commit was sent, whichever broker coordinates the group by then. Each offset says who the member is and since
/// when it owns the partition, so that a late commit of a former owner can be found in the end.
/// </summary>
internal abstract class ClusterMember(ClusterWorld world, string name, string group, string topic, OwnerModel owners)
    : CoordinatorClient(world, name, group)
{
    private const int Commits = 8;

    private Claim? _earlier; // sent again later, as if the first request had been on its way for long
    private bool _hasRead;

    /// <summary>The generation or epoch in which the member owns its partitions.</summary>
    public abstract int Epoch { get; }

    /// <summary>The partitions that the member believes to own.</summary>
    public abstract IReadOnlyList<int> Owned { get; }

    /// <summary>True if the coordinator has confirmed all this since <see cref="BeginLast"/>.</summary>
    public abstract bool IsConfirmed { get; }

    protected abstract string MemberId { get; }

    /// <summary>Who owns partitions. That is the member id, unless the member keeps its partitions when that changes.</summary>
    protected virtual string Owner => MemberId;

    /// <summary>
    /// True if the member keeps its epoch when it has given up a partition and is told to give up another one. Until it has done that, the
    /// coordinator accepts its commits for the first one too, although others may own it. Apache Kafka does the same.
    /// </summary>
    protected virtual bool CanKeepEpoch => false;

    /// <summary>True if the member stays in the group.</summary>
    protected bool IsEnding { get; private set; }

    /// <summary>True if the coordinator has confirmed the membership in the newest generation, and the offsets were read.</summary>
    private bool IsSettled => IsConfirmed && _hasRead && Epoch >= owners.Newest;

    /// <summary>True if all members are in the same generation, the newest one, and together own each partition once.</summary>
    public static bool AreStable(IReadOnlyList<ClusterMember> members, int partitions) =>
        members.All(member => member.IsSettled && member.Epoch == members[0].Epoch)
        && members.SelectMany(static member => member.Owned).Order().SequenceEqual(Enumerable.Range(0, partitions));

    /// <summary>Stays in the group from now on, and reads the offsets of its partitions.</summary>
    public virtual void BeginLast() => IsEnding = true;

    public override string ToString() =>
        $"{Name} {(IsConfirmed ? "surely" : "perhaps")} owns [{string.Join(' ', Owned)}] in {Epoch}, asks {Coordinator?.Id}";

    protected sealed override void Act(SteppedMember coordinator)
    {
        if (IsEnding && IsConfirmed && !_hasRead) Fetch(coordinator);
        else if (Owned.Count > 0 && World.Random.NextInt(Commits) == 0) Commit(coordinator, Owned[World.Random.NextInt(Owned.Count)]);
        else TakePart(coordinator);
    }

    /// <summary>Sends the next request that the group's protocol needs, if there is one.</summary>
    protected abstract void TakePart(SteppedMember coordinator);

    /// <summary>Returns the generation or epoch since which the member owns a partition.</summary>
    protected abstract int OwnedSince(int partition);

    /// <summary>Does what a member does for an error. Returns true if there is none.</summary>
    protected abstract bool Check(short code);

    private void Commit(SteppedMember coordinator, int partition)
    {
        bool isLate = _earlier is not null && World.Random.NextInt(3) == 0;
        Claim claim = isLate ? _earlier!.Value : new Claim(partition, OwnedSince(partition), Epoch, MemberId, Owner);
        if (!isLate && World.Random.NextInt(3) == 0) _earlier = claim;
        string? owner = owners.OwnerOf(claim.Partition);
        bool isReplaced = claim.Owner == Owner && claim.MemberId != MemberId && Epoch > 0; // it has joined with another id since
        bool isUnfenced = CanKeepEpoch && claim.Epoch == Epoch && claim.MemberId == MemberId && !Owned.Contains(claim.Partition);
        string author = isUnfenced ? OwnerModel.Unfenced : claim.Owner;
        var asked = new OffsetCommitRequestTopic { Name = topic };
        asked.Partitions.Add(new() { PartitionIndex = claim.Partition, CommittedOffset = claim.Since, CommittedMetadata = author });
        var request = new OffsetCommitRequest
        {
            GroupId = Group, MemberId = claim.MemberId, GenerationIdOrMemberEpoch = claim.Epoch, Topics = [asked],
        };
        Ask<OffsetCommitResponse>(coordinator, ApiKey.OffsetCommit, 9, request, response =>
        {
            short error = response.Topics[0].Partitions[0].ErrorCode;
            if (isLate ? error != 0 : !Check(error)) return;
            World.Tally.Count(Counter.CommittedOffsets);
            owners.Committed(claim.Partition, author, claim.Since);
            if (isUnfenced || (owner == claim.Owner && !isReplaced)) return;
            throw new ViolationException("former-owner",
                $"{Name} commits an offset for {claim} on {coordinator.Id}, but the partition belonged to {owner} already");
        });
    }

    private void Fetch(SteppedMember coordinator)
    {
        var asked = new OffsetFetchRequestGroup { GroupId = Group, Topics = [] };
        asked.Topics.Add(new() { Name = topic, PartitionIndexes = [.. Owned] });
        Ask<OffsetFetchResponse>(coordinator, ApiKey.OffsetFetch, 9, new OffsetFetchRequest { Groups = [asked] }, response =>
        {
            OffsetFetchResponseGroup group = response.Groups[0];
            if (IsElsewhere(group.ErrorCode)) return;
            foreach (OffsetFetchResponseGroupTopicPartition told in group.Topics.SelectMany(static one => one.Partitions))
                owners.CheckCommitted(told.PartitionIndex, told.Metadata ?? "", told.CommittedOffset);
            _hasRead = true;
        });
    }

    /// <summary>What a member believes when it commits the offset of a partition.</summary>
    private readonly record struct Claim(int Partition, int Since, int Epoch, string MemberId, string Owner);
}
