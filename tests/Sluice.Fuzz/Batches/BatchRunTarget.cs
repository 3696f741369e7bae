using Sluice.Fuzz.Engine;
using Sluice.Fuzz.Files;
using Sluice.Protocol.Records;

namespace Sluice.Fuzz.Batches;

/// <summary>A target whose inputs are several batches in a row, as a log has them.</summary>
internal abstract class BatchRunTarget(string name) : FuzzTarget(name)
{
    private readonly BatchMaker _maker = new();

    public override void Generate(FuzzRandom random, CaseBytes into)
    {
        long offset = 0;
        for (int count = 1 + random.Size(8); count > 0; count--, offset += 32 + random.Below(5))
        {
            int at = into.Length;
            _maker.Make(random, LogImages.NowMs, into);
            RecordBatchEdit.SetOffsetAndEpoch(into.Span[at..], random.OneIn(20) ? random.InterestingLong() : offset, 0);
        }
        Repair(random, into);
    }

    public override void Repair(FuzzRandom random, CaseBytes bytes)
    {
        for (Span<byte> rest = bytes.Span; RecordBatchView.TryRead(rest, out RecordBatchView batch); rest = rest[batch.Bytes.Length..])
            RecordBatchEdit.SetChecksum(rest[..batch.Bytes.Length]);
    }
}
