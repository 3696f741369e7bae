using Sluice.Load.Loops;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.Protocol.Records;

namespace Sluice.Load.Cells;

/// <summary>
/// How many threads share the work of a server that is told of many cores, and has no settings for threads. As many producers each send
/// gzip batches to a partition of their own. The busiest thread would limit a machine that really has these cores.
/// </summary>
internal sealed record ThreadsCell(string Name, int Cores) : Cell(Name)
{
    public override string Unit => "% in the busiest thread";

    public override string Mode => Name;

    public override IWorkload Open(Server server, RunPlace place)
    {
        if (server.Source.IsRunning) throw new NotSupportedException("a server that runs already cannot be started");
        server.Node.StopInOrder();
        server.Node.Launch(isProbed: false, cores: Cores);
        server.AwaitReady();
        return new Workload(server, new Topic(server, place, Cores), Cores);
    }

    private sealed class Workload : IWorkload
    {
        private const int RecordsPerBatch = 60;
        private const int RequestsPerProducer = 400;

        private readonly Server _server;
        private readonly Topic _topic;
        private readonly LoadLoop _loop;
        private readonly int _requests;

        public Workload(Server server, Topic topic, int producers)
        {
            (_server, _topic, _requests) = (server, topic, producers * RequestsPerProducer);
            using var builder = new RecordBatchBuilder(new RecordBatchSettings { Codec = CompressionType.Gzip });
            long nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            foreach (byte[] value in JsonRecords.Create(RecordsPerBatch)) builder.AppendSpans(nowMs, default, value);
            byte[] batch = builder.Build();
            _loop = new LoadLoop(_ => server.Endpoint, producers, depth: 1);
            _loop.Use(index => FrameRing.Repeat(Requests.Produce(topic.Name, index, batch), 1, ResponseCheck.ForProduce(topic.Name)));
        }

        public void Warm(double seconds)
        {
            for (double done = 0; done < seconds;) done += _loop.RunEvenly(_requests / 4);
        }

        public Sample Run()
        {
            Dictionary<string, double> before = ThreadTimes.Read(_server.Node.ProcessId);
            double seconds = _loop.RunEvenly(_requests);
            double[] used = [.. ThreadTimes.Read(_server.Node.ProcessId).Select(now => now.Value - before.GetValueOrDefault(now.Key))];
            double threads = used.Sum() / used.Max();
            return new Sample { Seconds = seconds, Count = _requests, Cost = 100 / threads, Also = threads };
        }

        public void Dispose()
        {
            _loop.Dispose();
            _topic.Dispose();
        }
    }
}
