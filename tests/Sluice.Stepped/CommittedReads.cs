using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;

namespace Sluice.Stepped;

/// <summary>Reads as a consumer with <c>isolation.level=read_committed</c> does.</summary>
internal static class CommittedReads
{
    public static FetchRequest Fetch(string topic, int partition, long offset)
    {
        FetchRequest request = SteppedRequests.FetchOf(topic, (partition, offset));
        request.IsolationLevel = 1;
        return request;
    }

    public static OffsetFetchRequest FetchOffset(string group, string topic) =>
        new() { RequireStable = true, Groups = [new() { GroupId = group, Topics = [new() { Name = topic, PartitionIndexes = [0] }] }] };

    /// <summary>Returns the values that were not aborted, and moves the position behind the last sound batch.</summary>
    public static List<string> Read(FetchResponsePartition fetched, ref long position)
    {
        List<string> values = [];
        var aborted = (fetched.AbortedTransactions ?? []).ToList();
        for (ReadOnlySpan<byte> rest = fetched.Records; RecordBatchView.TryRead(rest, out RecordBatchView batch) && batch.ChecksumIsValid;)
        {
            RecordBatchHeader header = batch.Header;
            int open = aborted.FindIndex(one => one.ProducerId == header.ProducerId && one.FirstOffset <= header.BaseOffset);
            if (header.IsControl && open >= 0) aborted.RemoveAt(open);
            if (!header.IsControl && open < 0) values.AddRange(Batches.Read(batch.Bytes.ToArray()).Select(static one => one.Value));
            position = header.NextOffset;
            rest = rest[batch.Bytes.Length..];
        }
        return values;
    }
}
