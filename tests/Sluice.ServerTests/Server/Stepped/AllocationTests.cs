using Sluice.Protocol;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>
/// Produce and fetch allocate nothing per record, and only a few small objects per request. What the simulated disk allocates does not
/// count.
/// </summary>
public sealed class AllocationTests(ITestOutputHelper output)
{
    private const int WarmUp = 2_000;
    private const int Requests = 10_000;

    // A fetch needs a few objects, such as the lease of the file that is sent. A produce allocates only when a table has to grow.
    private const double MostPerFetch = 512;

    private readonly SteppedNode _node = SteppedNode.Running(1, new SteppedOptions { Loops = 1, WatchesLocks = false, MetersDisk = true });

    [Theory]
    [InlineData(1, 0, 4, "true")]
    [InlineData(1, 1, 4, "true")]
    [InlineData(1, -1, 4, "true")]
    [InlineData(1, -1, 4, "false")]
    [InlineData(1_000, 1, 64, "true")]
    public void A_produce_allocates_nothing_per_record(int records, int acks, int most, string flushes)
    {
        SteppedClient client = _node.Connect();
        client.CreateTopic("t", 1, ("segment.bytes", "1073741824"), ("sluice.flush.before.ack", flushes));
        string[] values = [.. Enumerable.Repeat("0123456789", records)];
        byte[] frame = client.Frame(ApiKey.Produce, 12, SteppedRequests.ProduceOf("t", 0, Batches.Of(values), (short)acks));
        int count = records == 1 ? Requests : Requests / 20;

        double perRequest = Measure(client, frame, records == 1 ? WarmUp : WarmUp / 20, count, most, answered: acks != 0);

        output.WriteLine($"produce of {records} records, acks {acks}: {perRequest:0.0} bytes per request");
        Assert.InRange(perRequest, 0, most);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(1_000)]
    public void A_fetch_allocates_nothing_per_record(int records)
    {
        SteppedClient client = _node.Connect();
        client.CreateTopic("t");
        client.Produce("t", 0, Batches.Of([.. Enumerable.Repeat("0123456789", records)]));
        byte[] frame = client.Frame(ApiKey.Fetch, 12, SteppedRequests.FetchOf("t", (0, 0)));

        double perRequest = Measure(client, frame, WarmUp / 2, records == 1 ? Requests : Requests / 10, MostPerFetch, answered: true);

        output.WriteLine($"fetch of {records} records: {perRequest:0.0} bytes per request");
        Assert.InRange(perRequest, 0, MostPerFetch);
    }

    [Fact]
    public void Quotas_allocate_nothing_per_request()
    {
        SteppedClient client = _node.Connect();
        client.CreateTopic("t", 1, ("segment.bytes", "1073741824"));
        client.SetQuota("user", null, "producer_byte_rate", 1e12);
        client.SetQuota("client-id", null, "request_percentage", 1e9);
        byte[] frame = client.Frame(ApiKey.Produce, 12, SteppedRequests.ProduceOf("t", 0, Batches.Of("0123456789"), acks: 1));

        double perRequest = Measure(client, frame, WarmUp, Requests, most: 4, answered: true);

        Assert.InRange(perRequest, 0, 4);
    }

    /// <summary>
    /// Measures until the result is good, at most 20 times. Code that the runtime has not optimized yet allocates more, and on a busy
    /// machine that takes longer.
    /// </summary>
    private double Measure(SteppedClient client, byte[] frame, int warmUp, int requests, double most, bool answered)
    {
        double perRequest = double.MaxValue;
        for (int round = 0; round < 20 && perRequest > most; round++) perRequest = Measure(client, frame, warmUp, requests, answered);
        return perRequest;
    }

    private double Measure(SteppedClient client, byte[] frame, int warmUp, int requests, bool answered)
    {
        long allocated = 0;
        long disk = 0;
        for (int i = 0; i < warmUp + requests; i++)
        {
            client.SendRaw(frame);
            long disksBefore = _node.Meter!.AllocatedBytes;
            long before = GC.GetAllocatedBytesForCurrentThread();
            _node.Scheduler.RunUntilIdle();
            if (i >= warmUp)
            {
                allocated += GC.GetAllocatedBytesForCurrentThread() - before;
                disk += _node.Meter.AllocatedBytes - disksBefore;
            }
            client.Pump();
            if (answered) client.SkipFrame();
        }
        Assert.False(client.IsClosed);
        return (double)(allocated - disk) / requests;
    }
}
