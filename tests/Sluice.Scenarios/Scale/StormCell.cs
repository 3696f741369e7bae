using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;

namespace Sluice.Scenarios.Scale;

/// <summary>Many clients ask one broker for all topics at once, while a producer writes to it.</summary>
internal static class StormCell
{
    private const int ProducerPauseMs = 10;

    /// <summary>A few steps of each loop. A wait is counted in the broker's CPU time, which other programs don't stretch.</summary>
    private const double MostWaitCpuMs = 200;

    /// <summary>A partition with three replicas takes more bytes of a response.</summary>
    private const int LeastBytesPerPartition = 30;

    public static IEnumerable<Measurement> Measure(ScaleCluster cluster)
    {
        NodeProcess broker = cluster.Brokers[0];
        using var builder = new RecordBatchBuilder(new RecordBatchSettings());
        builder.AppendSpans(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), default, "record"u8);
        byte[] batch = builder.Build();
        using var producer = new RawConnection(broker.Bootstrap) { TimeoutMs = (int)cluster.Options.Patience.TotalMilliseconds };
        cluster.Await("the broker takes records", () => TryProduce(producer, batch));
        byte[] request = CreateRequest(broker);
        NetworkStream[] clients = [.. Enumerable.Range(0, cluster.Options.Clients).Select(_ => Connect(broker))];
        ScaleCluster.AwaitRest(broker);

        using var patience = new CancellationTokenSource(cluster.Options.Patience);
        double startCpuMs = ScaleCluster.CpuMsOf(broker);
        Task<int[]> storm = Task.Run(() =>
        {
            foreach (NetworkStream client in clients) client.Socket.Send(request, SocketFlags.None, out _);
            return Task.WhenAll(clients.Select(client => Task.Run(() => ReceiveAsync(client, patience.Token))));
        });
        (int served, int failed, double longestWaitCpuMs) = (0, 0, 0);
        do
        {
            double cpuMs = ScaleCluster.CpuMsOf(broker);
            if (TryProduce(producer, batch)) served++;
            else failed++;
            longestWaitCpuMs = Math.Max(longestWaitCpuMs, ScaleCluster.CpuMsOf(broker) - cpuMs);
        }
        while (!storm.Wait(ProducerPauseMs));

        double stormCpuMs = ScaleCluster.CpuMsOf(broker) - startCpuMs;
        foreach (NetworkStream client in clients) client.Dispose();
        failed += storm.Result.Count(bytes => bytes < cluster.Pretended.Topics.PartitionCount * LeastBytesPerPartition);
        yield return new($"CPU ms for each of {clients.Length} requests", stormCpuMs / clients.Length) { Most = 1 };
        yield return new("failed requests", failed) { Most = 0 };
        yield return new("writes served meanwhile", served);
        yield return new("CPU ms during the slowest write", longestWaitCpuMs) { Most = MostWaitCpuMs };
    }

    private static byte[] CreateRequest(NodeProcess broker)
    {
        using var connection = new RawConnection(broker.Bootstrap, "storm");
        byte[] frame = [0, 0, 0, 0, .. connection.Frame(ApiKey.Metadata, 12, new MetadataRequest { Topics = null })];
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - sizeof(int));
        return frame;
    }

    private static NetworkStream Connect(NodeProcess broker)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        socket.Connect(IPAddress.Loopback, broker.Port);

        // A connection that finds the listener's backlog full would wait for a second.
        Thread.Sleep(1);
        return new NetworkStream(socket, ownsSocket: true);
    }

    private static bool TryProduce(RawConnection producer, byte[] batch)
    {
        try
        {
            return producer.Produce(ScaleCluster.RealTopic, 0, batch, acks: 1).ErrorCode == 0;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Returns the size of the response, or 0 if it doesn't arrive in full.</summary>
    private static async Task<int> ReceiveAsync(NetworkStream client, CancellationToken patience)
    {
        byte[] buffer = new byte[64 << 10];
        try
        {
            await client.ReadExactlyAsync(buffer.AsMemory(0, sizeof(int)), patience);
            int size = BinaryPrimitives.ReadInt32BigEndian(buffer);
            for (int left = size; left > 0; left -= buffer.Length)
                await client.ReadExactlyAsync(buffer.AsMemory(0, Math.Min(left, buffer.Length)), patience);
            return size;
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            return 0;
        }
    }
}
