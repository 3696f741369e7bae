using System.Diagnostics;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;

namespace Sluice.Load.Cells;

/// <summary>Runs a <see cref="ProducerProgramCell"/> with a new topic each time, and checks what the server has stored.</summary>
internal abstract class ProducerProgramWorkload(ProducerProgramCell cell, Server server, RunPlace place) : IWorkload
{
    protected const int Partitions = 8;

    private Topic? _topic;
    private int _records;

    /// <summary>The CPU time that the program has used so far.</summary>
    protected abstract double ProgramSeconds { get; }

    private string Address => $"{server.Endpoint.Host}:{server.Endpoint.Port}";

    public virtual void Warm(double seconds)
    {
        for (double done = 0; done < seconds;) done += WarmOnce(cell.Records);
    }

    public void Prepare()
    {
        Begin(cell.Records);
        MemoryBacking.Back(place.Directory, (long)cell.Records * cell.RecordBytes);
    }

    public Sample Run()
    {
        double before = ProgramSeconds;
        long start = Stopwatch.GetTimestamp();
        Send(Address, _topic!.Name, _records);
        return new Sample
        {
            Seconds = Stopwatch.GetElapsedTime(start).TotalSeconds,
            Count = _records,
            Bytes = (double)_records * cell.RecordBytes,
            LoadSeconds = ProgramSeconds - before,
        };
    }

    public void Clean()
    {
        if (!server.Endpoint.IsFloor) CheckStored(_topic!.Name);
        Dispose();
    }

    public void Dispose()
    {
        Disconnect();
        _topic?.Dispose();
        _topic = null;
    }

    /// <summary>Does what the program can do before the measurement.</summary>
    protected virtual void Connect(string address, string topic)
    {
    }

    /// <summary>Returns when all records are acknowledged, or throws.</summary>
    protected abstract void Send(string address, string topic, int records);

    protected virtual void Disconnect()
    {
    }

    /// <summary>Returns the seconds that sending took.</summary>
    protected double WarmOnce(int records)
    {
        Begin(records);
        double seconds = Run().Seconds;
        Clean();
        return seconds;
    }

    private void Begin(int records)
    {
        _records = records;
        _topic = new Topic(server, place, Partitions);
        Connect(Address, _topic.Name);
    }

    // If a server lacks certain versions of requests, librdkafka sends uncompressed batches and does not fail.
    private void CheckStored(string topic)
    {
        long stored = server.Topics.CountRecords([topic], Partitions) - Partitions;
        if (stored != _records) throw new InvalidDataException($"{stored} of {_records} records were stored");
        using var admin = new AdminConnection(server.Endpoint);
        List<FetchRequestPartition> asked = [];
        for (int i = 0; i < Partitions; i++) asked.Add(new() { Partition = i, FetchOffset = 1, PartitionMaxBytes = 1 << 20 });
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
