namespace Sluice.Simulation.Checkers;

/// <summary>
/// Who owned the partitions of a group, in the order of the group's generations or epochs, whatever the order in which members hear of
/// them. In each of them, a partition belongs to one member only.
/// </summary>
internal sealed class OwnerModel
{
    /// <summary>Stands for a former owner whose commit the coordinator need not refuse. Its offset may replace a newer one.</summary>
    public const string Unfenced = "unfenced";

    private readonly Dictionary<(int Epoch, int Partition), string> _owners = [];
    private readonly Dictionary<int, (int Epoch, string Member)> _newest = [];
    private readonly Dictionary<(int Partition, string Member), long> _committed = []; // since when it was the owner

    /// <summary>The newest generation or epoch in which a member got a partition. A group never returns to an older one.</summary>
    public int Newest { get; private set; }

    /// <summary>A member was told that it has these partitions in a generation or epoch.</summary>
    public void Assigned(int epoch, string member, IEnumerable<int> partitions)
    {
        foreach (int partition in partitions)
        {
            if (!_owners.TryAdd((epoch, partition), member) && _owners[(epoch, partition)] is var other && other != member)
                throw new ViolationException("two-owners", $"partition {partition} belongs to {other} and {member} in generation {epoch}");
            if (epoch >= _newest.GetValueOrDefault(partition).Epoch) _newest[partition] = (epoch, member);
            Newest = Math.Max(Newest, epoch);
        }
    }

    /// <summary>The member that was the last one to get a partition, or null.</summary>
    public string? OwnerOf(int partition) => _newest.GetValueOrDefault(partition).Member;

    /// <summary>A member has committed an offset.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="member">The member.</param>
    /// <param name="since">The generation or epoch in which it heard that the partition is its own.</param>
    public void Committed(int partition, string member, long since) =>
        _committed[(partition, member)] = Math.Max(since, _committed.GetValueOrDefault((partition, member)));

    /// <summary>
    /// Checks whose offset there is now. A member that joins again without having left may keep its partitions, and then its offsets from
    /// before may also come late.
    /// </summary>
    public void CheckCommitted(int partition, string member, long since)
    {
        if (member == Unfenced) return;
        foreach (((int committed, string other), long newer) in _committed)
        {
            if (committed != partition || other == member || other == Unfenced || newer <= since) continue;
            throw new ViolationException("former-owner",
                $"the offset of partition {partition} is that of {member}, its owner since {since}, after one of {other}, since {newer}");
        }
    }

    public void Clear()
    {
        _committed.Clear();
        _owners.Clear();
        _newest.Clear();
        Newest = 0;
    }
}
