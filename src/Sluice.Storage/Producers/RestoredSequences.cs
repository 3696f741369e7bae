namespace Sluice.Storage.Producers;

/// <summary>
/// Decides whether the batches that a producer wrote before its topic was deleted and restored still bind its sequence. They don't if it
/// has written to another topic of that name meanwhile. And librdkafka forgets the partitions of a deleted topic, and begins at 0 again
/// in the same epoch. It would end after a refusal, or have its new batch taken for a duplicate.
/// </summary>
internal static class RestoredSequences
{
    /// <summary>Returns the state against which a batch is checked. Earlier epochs stay fenced.</summary>
    public static ProducerData Select(in ProducerData data, in ProducerBatch batch)
    {
        if (!batch.FollowsReplacedTopic && !BeginsAgain(in data, in batch)) return data;
        ProducerData recent = data.Since(batch.RestoredEnd);
        if (recent.BatchCount == 0 && !recent.InTransaction && batch.Epoch > recent.Epoch) recent.Epoch = batch.Epoch;
        return recent;
    }

    private static bool BeginsAgain(in ProducerData data, in ProducerBatch batch)
    {
        // A late retry of the producer's very first batch is not newer than all that it wrote before the deletion.
        bool isNewFirstBatch = batch.FirstSequence == 0;
        for (int i = 0; i < data.BatchCount; i++)
        {
            BatchMetadata known = data.BatchAt(i);
            if (known.LastOffset >= batch.RestoredEnd) return known.FirstSequence == 0;
            isNewFirstBatch &= batch.MaxTimestampMs > known.TimestampMs;
        }

        return isNewFirstBatch;
    }
}
