using Sluice.Load.Measuring;
using Sluice.Load.Servers;

namespace Sluice.Load.Cells;

/// <summary>Another program sends records as an idempotent producer. The bytes of their values are counted, before compression.</summary>
internal abstract record ProducerProgramCell(string Name, CompressionType Codec, int Records, int RecordBytes, int BatchRecords)
    : Cell(Name)
{
    public override string Unit => BatchRecords == 1 ? base.Unit : "CPU-s/GiB";

    public override bool Includes(ServerKind kind) => true;

    public override double Cost(double serverSeconds, Sample sample) =>
        BatchRecords == 1 ? base.Cost(serverSeconds, sample) : serverSeconds / (sample.Bytes / (1 << 30));
}
