using System.Diagnostics;
using Sluice.Load.Loops;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.TestKit;

namespace Sluice.Load.Cells;

/// <summary>Many short connections, each with a full TLS handshake, a SCRAM login and one Metadata request.</summary>
internal sealed record LoginCell(string Name, int Connections, int AtATime) : Cell(Name)
{
    public override string Mode => Name;

    public override bool Includes(ServerKind kind) => true;

    public override string[] Settings(ServerKind kind) =>
    [
        .. SecureListener.Settings(hasLogins: true, ScramVisitor.Mechanism),
        "listener.name.secure.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;",
    ];

    public override IWorkload Open(Server server, RunPlace place) => new Workload(this, server);

    private sealed class Workload(LoginCell cell, Server server) : IWorkload
    {
        private const int WarmConnections = 100;

        private readonly ScramVisitor _visitor = new(server.Node.SecureEndpoint);

        public void Warm(double seconds)
        {
            if (!server.Endpoint.IsFloor) CreateUserAsync().GetAwaiter().GetResult();

            // The broker learns of the user a moment after the controller has stored it.
            if (!Until.Holds(_visitor.TryVisit, TimeSpan.FromSeconds(30))) throw new IOException("the login is refused");
            for (double done = 0; done < seconds;) done += Visit(WarmConnections).Seconds;
            JavaCompilers.RepeatUntilWarm(server, seconds, () => Visit(WarmConnections));
        }

        public Sample Run() => Visit(cell.Connections);

        public void Dispose()
        {
        }

        private async Task CreateUserAsync()
        {
            var config = new ClientConfig { BootstrapServers = $"{server.Endpoint.Host}:{server.Endpoint.Port}" };
            await using var client = new KafkaClient(config);
            await client.Admin.SetScramCredentialAsync(SecureListener.User, SaslMechanism.ScramSha512, SecureListener.Password);
        }

        private Sample Visit(int connections)
        {
            int each = connections / cell.AtATime;
            long start = Stopwatch.GetTimestamp();
            Task<LatencyHistogram>[] visitors =
            [
                .. Enumerable.Range(0, cell.AtATime).Select(_ => Task.Factory.StartNew(
                    () => VisitInTurn(each), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)),
            ];
            var latencies = new LatencyHistogram();
            foreach (LatencyHistogram some in Task.WhenAll(visitors).GetAwaiter().GetResult()) latencies.Add(some);
            double seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
            return new Sample { Seconds = seconds, Count = each * cell.AtATime, Latencies = latencies };
        }

        private LatencyHistogram VisitInTurn(int connections)
        {
            var latencies = new LatencyHistogram();
            for (int i = 0; i < connections; i++)
            {
                long start = Stopwatch.GetTimestamp();
                if (!_visitor.TryVisit()) throw new IOException("a login was refused");
                latencies.Add((long)Stopwatch.GetElapsedTime(start).TotalMicroseconds);
            }
            return latencies;
        }
    }
}
