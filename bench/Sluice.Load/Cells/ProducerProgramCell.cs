using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.TestKit;

namespace Sluice.Load.Cells;

/// <summary>Another program sends records as an idempotent producer. The bytes of their values are counted, before compression.</summary>
internal abstract record ProducerProgramCell(string Name, CompressionType Codec, int Records, int RecordBytes, int BatchRecords)
    : Cell(Name)
{
    public abstract int Partitions { get; }

    /// <summary>How much of the memory that was backed for a run the program takes for itself.</summary>
    public virtual long ProgramBytes => 0;

    public override string Unit => BatchRecords == 1 ? base.Unit : "CPU-s/GiB";

    public override IWorkload Open(Server server, RunPlace place) => new ProducerProgramWorkload(this, server, place);

    public override double Cost(double serverSeconds, Sample sample) =>
        BatchRecords == 1 ? base.Cost(serverSeconds, sample) : serverSeconds / (sample.Bytes / (1 << 30));

    /// <summary>Writes what the program reads, and returns the path of the values. Throws if the program is missing.</summary>
    public abstract string WriteInput(string directory);

    /// <summary>Runs the program until it has sent all records.</summary>
    public abstract ProgramResult Send(string address, string topic, string input);
}
