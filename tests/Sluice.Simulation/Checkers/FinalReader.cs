using Sluice.Base;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Runs;
using Sluice.Simulation.Workloads;
using Sluice.Stepped;

namespace Sluice.Simulation.Checkers;

/// <summary>
/// Reads each partition from its beginning to its end, once all faults have ended and no request is on its way. Every acknowledged record
/// must be there, once, at the offset that was acknowledged; and the sequence numbers of an idempotent producer must have no gap.
/// </summary>
internal sealed class FinalReader(World world)
{
    private readonly Prng _random = world.Stream("final-reader");
    private readonly Dictionary<long, int> _sequences = [];
    private readonly Dictionary<int, long> _newest = []; // the offset of the newest record of each key

    public void ReadAll()
    {
        SteppedClient client = world.Node.Connect("final-reader");
        foreach (TopicModel topic in world.Topics)
        {
            for (int i = 0; i < topic.Partitions.Count; i++) ReadPartition(client, topic, i);
        }
        client.Close();
    }

    private void ReadPartition(SteppedClient client, TopicModel topic, int partition)
    {
        PartitionModel model = topic.Partitions[partition];
        _sequences.Clear();
        _newest.Clear();
        FetchResponsePartition told = Fetch(client, topic, partition, offset: 0, out long start);
        model.ShowStart(start, "at the end");
        long next = start;
        while (true)
        {
            told = Fetch(client, topic, partition, next, out start);
            if ((ErrorCode)told.ErrorCode == ErrorCode.OffsetOutOfRange && topic.Plan.HasRetention && start > next)
            {
                next = start; // retention went on meanwhile
                _sequences.Clear();
                continue;
            }
            if (told.ErrorCode != 0)
            {
                throw new ViolationException("unseen", $"{model.Name} at {next}: {(ErrorCode)told.ErrorCode} at the end");
            }
            world.Records.Read(model.Name, next, told.Records, topic.Plan.IsCompact);
            if (world.Records.NextOffset == next)
            {
                FetchProgressCheck.CheckEmpty(model, next, told.HighWatermark);
                break;
            }
            foreach (FoundRecord record in world.Records.Found)
            {
                if (record.Offset < next) continue;
                model.Read(record.Offset, record.Id, record.TimestampMs);
                if (!topic.Plan.IsCompact) CheckSequence(model, record, start);
                _newest[Values.Key(record.Id)] = record.Offset;
            }
            next = Math.Max(next, world.Records.NextOffset);
        }
        // After a power cut, a compacted log may end with a gap: an empty segment can outlive the records before it.
        long end = topic.Plan.IsCompact ? model.LastKnownEnd : Math.Max(told.HighWatermark, model.End);
        if (next < end) throw new ViolationException("unseen", $"{model.Name} shows up to {next} of {end}");
        if (topic.Plan.IsCompact) model.CheckNewest(_newest, start);
        if (world.Node.Node!.View.Topics.Find(topic.Name)?[partition]?.Log?.CleanerOffset > 0) world.Tally.Count(Counter.CompactedLogs);
    }

    private FetchResponsePartition Fetch(SteppedClient client, TopicModel topic, int partition, long offset, out long start)
    {
        FetchRequest fetch = SteppedRequests.FetchOf(topic.Name, (partition, offset));
        fetch.Topics[0].Partitions[0].PartitionMaxBytes = Sizes.DrawLimit(_random);
        FetchResponsePartition told = client.Fetch(fetch).Responses[0].Partitions[0];
        start = told.LogStartOffset;
        if ((ErrorCode)told.ErrorCode != ErrorCode.OffsetOutOfRange) return told;
        const long earliest = -2;
        var asked = new ListOffsetsRequestTopic { Name = topic.Name };
        asked.Partitions.Add(new ListOffsetsRequestPartition { PartitionIndex = partition, Timestamp = earliest });
        var request = new ListOffsetsRequest { ReplicaId = -1, Topics = [asked] };
        start = client.Call<ListOffsetsResponse>(Protocol.ApiKey.ListOffsets, 5, request).Topics[0].Partitions[0].Offset;
        return told;
    }

    private void CheckSequence(PartitionModel model, in FoundRecord record, long start)
    {
        if (record.ProducerId < 0) return;
        bool isKnown = _sequences.TryGetValue(record.ProducerId, out int last);
        bool follows = isKnown ? record.Sequence == last + 1 : record.Sequence == 0 || start > 0 || world.Losses > 0;
        if (!follows && !model.MayRepeat)
        {
            throw new ViolationException("sequence-gap",
                $"{model.Name} at {record.Offset}: producer {record.ProducerId} wrote {record.Sequence} after {(isKnown ? last : -1)}");
        }
        _sequences[record.ProducerId] = record.Sequence;
    }
}
