using Sluice.Load.Loops;
using Sluice.Load.Reports;
using Sluice.Load.Servers;

namespace Sluice.Load.Cells;

/// <summary>Runs a <see cref="JavaProducerCell"/>. Each run has new producers, which are created before the measurement.</summary>
internal sealed class JavaProducerWorkload(JavaProducerCell cell, Server server, RunPlace place)
    : ProducerProgramWorkload(cell, server, place)
{
    private const double WarmShare = 0.1;
    private const double MostExtraWarmSeconds = 30;

    private readonly JavaProducerCell _cell = cell;
    private readonly JavaProducers _java = place.Java;

    protected override double ProgramSeconds => _java.CpuSeconds;

    // Cold producers send too little to warm a server, and it finds fewer of their requests at once. So their time does not count.
    public override void Warm(double seconds)
    {
        for (double done = 0, extra = 0; done < seconds;)
        {
            (double all, double compiling) = (_java.CpuSeconds, _java.CompilingSeconds);
            double took = WarmOnce(_cell.WarmBatches * _cell.BatchRecords);
            double share = (_java.CompilingSeconds - compiling) / (_java.CpuSeconds - all);
            Progress.Say($"the producers warm, compiling {Figures.Percent(share)}");
            if (share >= WarmShare && extra < MostExtraWarmSeconds) extra += took;
            else done += took;
        }
    }

    protected override void Connect(string address, string topic) =>
        _java.Open(address, topic, Partitions, _cell.RecordBytes, _cell.BatchRecords);

    protected override void Send(string address, string topic, int records) => _java.Send(records / Partitions);

    protected override void Disconnect() => _java.Close();
}
