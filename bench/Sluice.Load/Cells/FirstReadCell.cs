using Sluice.Load.Loops;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;

namespace Sluice.Load.Cells;

/// <summary>
/// What it costs to check the records of an earlier process. A node restarts, and a log is read twice. Only the first read checks it.
/// </summary>
internal sealed record FirstReadCell(string Name, bool IsCold) : Cell(Name)
{
    public override string Unit => "× the CPU time of the second read";

    public override string Mode => "first-read";

    public override bool Includes(ServerKind kind) => kind == ServerKind.Sluice;

    public override IWorkload Open(Server server, RunPlace place) => server.Source.IsRunning
        ? throw new NotSupportedException("a server that runs already cannot be started")
        : new Workload(this, server, new Topic(server, place, partitions: 1));

    private sealed class Workload(FirstReadCell cell, Server server, Topic topic) : IWorkload
    {
        private const int BatchBytes = 16 << 10;
        private const int FetchBytes = 1 << 20;
        private const int BatchesPerFetch = FetchBytes / BatchBytes;
        private const int Fetches = 1000; // they stay within one segment

        public void Warm(double seconds) =>
            topic.Fill(0, Requests.Batch(BatchBytes, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()), Fetches * BatchesPerFetch);

        public void Prepare()
        {
            if (!cell.IsCold) Read();
            server.Node.StopInOrder();
            server.Node.Launch(isProbed: false);
            server.AwaitReady();
            server.Topics.CountRecords([topic.Name], partitions: 1);
        }

        public Sample Run()
        {
            (double seconds, double first) = Read();
            double second = Read().CpuSecondsPerGib;
            return new Sample { Seconds = seconds, Count = Fetches, Cost = first / second, Also = second };
        }

        public void Dispose() => topic.Dispose();

        private (double Seconds, double CpuSecondsPerGib) Read()
        {
            if (cell.IsCold) LogCache.Drop(server, topic.Name);
            long records = (long)BatchesPerFetch * Requests.RecordCount(BatchBytes);
            byte[][] frames = [.. Enumerable.Range(0, Fetches).Select(i => Requests.Fetch(topic.Name, 0, 1 + (i * records), FetchBytes))];
            var ring = FrameRing.Of(frames, ResponseCheck.ForFetch(topic.Name, FetchBytes / 2));
            using var loop = new LoadLoop(_ => server.Endpoint, 1, 1);
            loop.Use(_ => ring);
            double before = CpuClock.Seconds(server.Node.ProcessId);
            double seconds = loop.RunEvenly(Fetches);
            return (seconds, (CpuClock.Seconds(server.Node.ProcessId) - before) * (1 << 30) / loop.ResponseBytes);
        }
    }
}
