using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.TestKit;

namespace Sluice.Load.Cells;

/// <summary>The p99 of the cell <c>latency</c> while the scrubber reads from the disk, divided by the p99 just before.</summary>
internal sealed record ScrubCell(string Name, int MiBPerSecond) : Cell(Name)
{
    public override string Unit => "× p99";

    public override string Mode => Name;

    public override bool Includes(ServerKind kind) => kind == ServerKind.Sluice;

    public override string[] Settings(ServerKind kind) => [$"sluice.log.scrub.max.bytes.per.second={MiBPerSecond << 20}"];

    public override IWorkload Open(Server server, RunPlace place) => new Workload(this, server, place);

    private sealed class Workload(ScrubCell cell, Server server, RunPlace place) : IWorkload
    {
        private const int MeasuredSeconds = 3;
        private const int BatchBytes = 16 << 10;
        private const int CommandStartMs = 500;

        private readonly Topic _old = new(server, place, partitions: 1);
        private readonly TailWorkload _latency = new(new TailCell(cell.Name, MeasuredSeconds * place.Rate / 4, Depth: 0), server, place);

        public void Warm(double seconds)
        {
            int batches = (MeasuredSeconds + 1) * (cell.MiBPerSecond << 20) / BatchBytes;
            _old.Fill(0, Requests.Batch(BatchBytes, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()), batches);
            _latency.Warm(seconds);
        }

        public void Prepare() => LogCache.Drop(server, _old.Name);

        public Sample Run()
        {
            double quiet = _latency.Run().Latencies!.Percentile(0.99);
            string[] command = ["cluster", "scrub", "--topic", _old.Name, "-b", $"{server.Endpoint.Host}:{server.Endpoint.Port}"];
            Task<ProgramResult> scrub = Task.Run(() => SluiceProgram.RunAs(Path.Combine(server.Source.Place, "sluice"), null, command));
            Thread.Sleep(CommandStartMs);
            Sample beside = _latency.Run();
            if (scrub.IsCompleted || scrub.Result.ExitCode != 0)
                throw new InvalidOperationException($"the scrub has failed or ended too early: {scrub.Result}");
            return beside with { Cost = beside.Latencies!.Percentile(0.99) / quiet, Also = quiet / 1000 };
        }

        public void Dispose()
        {
            _latency.Dispose();
            _old.Dispose();
        }
    }
}
