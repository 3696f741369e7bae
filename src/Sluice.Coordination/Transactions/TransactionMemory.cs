using Sluice.Coordination.Shards;

namespace Sluice.Coordination.Transactions;

/// <summary>
/// Limits the memory of the transaction shards of one lane. Ids and partitions have separate limits, so that running producers can go on
/// while there is no room for new ones.
/// </summary>
public sealed class TransactionMemory(long limitBytes)
{
    private const int BytesOfId = 600;

    /// <summary>This includes the memory for sending its marker.</summary>
    private const int BytesOfPartition = 200;

    private readonly FairShare _ids = new(limitBytes / 4 * 3);
    private readonly FairShare _partitions = new(limitBytes / 4);

    public long UsedBytes => _ids.UsedBytes + _partitions.UsedBytes;

    internal bool HasRoomForId(string user, string id) => _ids.HasRoom(user, BytesOf(user, id));

    /// <summary>True if there would be no room for the id even if the user had no others.</summary>
    internal bool IsFullFor(string user, string id) => _ids.IsFull(BytesOf(user, id));

    internal bool HasRoomForPartitions(string user, int count) => _partitions.HasRoom(user, (long)count * BytesOfPartition);

    internal void Add(Transaction transaction) => Count(transaction, 1);

    internal void Remove(Transaction transaction) => Count(transaction, -1);

    private static long BytesOf(string user, string id) => BytesOfId + (sizeof(char) * (user.Length + id.Length));

    private void Count(Transaction transaction, long sign)
    {
        _ids.Add(transaction.Owner, sign * BytesOf(transaction.Owner, transaction.Id));
        _partitions.Add(transaction.Owner, sign * transaction.State.Partitions.Length * BytesOfPartition);
    }
}
