using Sluice.Base;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Records;
using Sluice.Simulation.Runs;

namespace Sluice.Simulation.Workloads;

/// <summary>Makes the batches of one writer, with values that no other batch has, timestamps around now and random codecs.</summary>
internal sealed class BatchMaker(World world, Prng random)
{
    private const int JitterMs = 2_000;
    private readonly int _writer = world.NewWriter();
    private readonly bool _jumpsAbout = random.NextInt(3) == 0;
    private readonly bool _compresses = random.NextInt(2) == 0;
    private readonly bool _hasKeys = random.NextInt(2) == 0 || world.Options.Topics.Any(static topic => topic.IsCompact);
    private int _written;

    /// <summary>True if the client's version of Produce may use zstd.</summary>
    public bool KnowsZstd { get; init; }

    public SentBatch Next(long producerId = -1, short producerEpoch = -1, int baseSequence = -1)
    {
        bool isLarge = world is { HasLargeValue: false, Options.LargeFill: > 0 } && random.NextInt(4) == 0;
        world.HasLargeValue |= isLarge;
        int count = isLarge ? 1 : 1 + random.NextInt(world.Options.MostRecords);
        long[] ids = new long[count];
        long[] timestamps = new long[count];
        world.Builder.Reset(new RecordBatchSettings
        {
            ProducerId = producerId,
            ProducerEpoch = producerEpoch,
            BaseSequence = baseSequence,
            Codec = _compresses && !isLarge ? (CompressionType)random.NextInt(KnowsZstd ? 5 : 4) : CompressionType.None,
        });
        for (int i = 0; i < count; i++)
        {
            ids[i] = Values.Id(_writer, _written++);
            timestamps[i] = world.Node.NowMs + (_jumpsAbout ? random.NextInt(2 * JitterMs) - JitterMs : 0);
            byte[] value = Values.Make(ids[i], isLarge ? world.Options.LargeFill : random.NextInt(world.Options.MostFill));
            world.Builder.Append(timestamps[i], _hasKeys ? BitConverter.GetBytes(Values.Key(ids[i])) : null, value);
        }
        return new SentBatch(world.Builder.Build(), ids, timestamps, world.Node.Life) { BaseSequence = baseSequence };
    }
}
