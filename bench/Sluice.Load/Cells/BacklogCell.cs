using System.Diagnostics;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;

namespace Sluice.Load.Cells;

/// <summary>Counts the bytes that a consumer receives while it reads a backlog with the default limit of 1 MiB for a partition.</summary>
internal sealed record BacklogCell(string Name, int BatchBytes) : Cell(Name)
{
    public override string Unit => "bytes sent/byte";

    public override IWorkload Open(Server server, RunPlace place) => new Workload(server, new Topic(server, place, 1), BatchBytes);

    private sealed class Workload(Server server, Topic topic, int batchBytes) : IWorkload
    {
        private const int Batches = 100;

        public void Warm(double seconds) =>
            topic.Fill(0, Requests.Batch(batchBytes, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()), Batches);

        public Sample Run()
        {
            using var consumer = new AdminConnection(server.Endpoint);
            var watch = Stopwatch.StartNew();
            (double bytes, int fetches) = (0, 0);

            // A new topic already has one record.
            for (long offset = 1; offset <= Batches * Requests.RecordCount(batchBytes); fetches++)
            {
                if (fetches == Batches) throw new InvalidOperationException("a response had no whole batch");
                byte[] response = consumer.Ask(Requests.Fetch(topic.Name, 0, offset, 1 << 20));
                offset = FetchResponses.NextOffset(response, topic.Name, offset);
                bytes += response.Length;
            }
            return new Sample { Seconds = watch.Elapsed.TotalSeconds, Count = fetches, Bytes = bytes, Cost = bytes / Batches / batchBytes };
        }

        public void Dispose() => topic.Dispose();
    }
}
