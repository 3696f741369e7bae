using System.Diagnostics;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;

namespace Sluice.Load.Cells;

/// <summary>Measures the time from the start of a program until it accepts a connection, and until its first response.</summary>
internal sealed record StartCell(string Name) : Cell(Name)
{
    public override string Unit => "s to accept";

    public override IWorkload Open(Server server, RunPlace place) => new Workload(server, place);

    private sealed class Workload(Server shared, RunPlace place) : IWorkload
    {
        private readonly Server _server = shared.Source.IsRunning
            ? throw new NotSupportedException("a server that runs already cannot be started")
            : new Server(shared.Source, place.Directory, place.Settings(shared.Source));

        public void Warm(double seconds)
        {
            Run();
            Clean();
        }

        public Sample Run()
        {
            long start = Stopwatch.GetTimestamp();
            _server.Node.Launch(isProbed: false);
            using AdminConnection first = _server.Node.AwaitAdmin();
            double accepted = Stopwatch.GetElapsedTime(start).TotalSeconds;
            first.AskApiVersions();
            double answered = Stopwatch.GetElapsedTime(start).TotalSeconds;
            return new Sample
            {
                Seconds = answered,
                Count = 1,
                Cost = accepted,
                Also = answered,
                Server = ServerReading.SinceStart(_server.Nodes),
            };
        }

        public void Clean() => _server.Node.Stop();

        public void Dispose() => _server.Dispose();
    }
}
