using System.Diagnostics;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.TestKit;

namespace Sluice.Load.Cells;

/// <summary>Runs a <see cref="ProducerProgramCell"/> with a new topic each time, and checks what the server has stored.</summary>
internal sealed class ProducerProgramWorkload(ProducerProgramCell cell, Server server, RunPlace place) : IWorkload
{
    private readonly string _file = cell.WriteInput(place.Directory);
    private Topic? _topic;

    public void Warm(double seconds)
    {
        for (double done = 0; done < seconds;)
        {
            _topic = new Topic(server, place, cell.Partitions);
            done += Run().Seconds;
            Clean();
        }
    }

    public void Prepare()
    {
        _topic = new Topic(server, place, cell.Partitions);
        MemoryBacking.Back(place.Directory, ((long)cell.Records * cell.RecordBytes) + cell.ProgramBytes);
    }

    public Sample Run()
    {
        ProcessReading before = ProcessReading.OfEndedChildren();
        long start = Stopwatch.GetTimestamp();
        ProgramResult sent = cell.Send($"{server.Endpoint.Host}:{server.Endpoint.Port}", _topic!.Name, _file);
        if (sent.ExitCode != 0) throw new InvalidOperationException($"the producer: {sent.Error[..Math.Min(sent.Error.Length, 500)]}");
        return new Sample
        {
            Seconds = Stopwatch.GetElapsedTime(start).TotalSeconds,
            Count = cell.Records,
            Bytes = (double)cell.Records * cell.RecordBytes,
            LoadSeconds = (ProcessReading.OfEndedChildren() - before).Seconds,
        };
    }

    public void Clean()
    {
        if (!server.Endpoint.IsFloor) CheckStored(_topic!.Name);
        Dispose();
    }

    public void Dispose()
    {
        _topic?.Dispose();
        _topic = null;
    }

    // If a server lacks certain versions of requests, librdkafka sends uncompressed batches and does not fail.
    private void CheckStored(string topic)
    {
        long stored = server.Topics.CountRecords([topic], cell.Partitions) - cell.Partitions;
        if (stored != cell.Records) throw new InvalidDataException($"{stored} of {cell.Records} records were stored");
        using var admin = new AdminConnection(server.Endpoint);
        List<FetchRequestPartition> asked = [];
        for (int i = 0; i < cell.Partitions; i++) asked.Add(new() { Partition = i, FetchOffset = 1, PartitionMaxBytes = 1 << 20 });
        var fetched = Responses.Read<FetchResponse>(admin.Ask(Requests.Fetch(topic, asked, 0)), ApiKey.Fetch, Requests.FetchVersion);
        if (!fetched.Responses[0].Partitions.Exists(partition => HasFullBatch(partition.Records)))
            throw new InvalidDataException($"no idempotent batch of about {cell.BatchRecords} records with {cell.Codec} was stored");
    }

    private bool HasFullBatch(ReadOnlySpan<byte> batches)
    {
        for (; RecordBatchView.TryRead(batches, out RecordBatchView batch); batches = batches[batch.Bytes.Length..])
        {
            bool isFull = batch.Header.RecordCount > 0.9 * cell.BatchRecords;
            if (isFull && batch.Header.Codec == cell.Codec && batch.Header.HasProducerId) return true;
        }
        return false;
    }
}
