using System.Diagnostics;
using Sluice.Load.Loops;
using Sluice.Load.Measuring;
using Sluice.Load.Reports;
using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.Protocol;

namespace Sluice.Load.Cells;

/// <summary>Runs a <see cref="ShareCell"/>, with a new group for every run and a thread for each member.</summary>
internal sealed class ShareWorkload : IWorkload
{
    private const int Partitions = 6;
    private const int Members = 2 * Partitions;

    /// <summary>Kafka needs about so many fetches on each node to compile its code.</summary>
    private const int WarmFetches = 40_000;

    private readonly List<ShareMember> _members = [];
    private readonly ShareCell _cell;
    private readonly Server _server;
    private readonly Topic _topic;
    private int _groups;
    private int _fetches;

    public ShareWorkload(ShareCell cell, Server server, RunPlace place)
    {
        (_cell, _server, _topic) = (cell, server, new Topic(server, place, Partitions));
        byte[] batch = Requests.Batch(cell.BatchBytes, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), cell.RecordBytes);
        for (int i = 0; i < Partitions; i++) _topic.Fill(i, batch, cell.Batches);
    }

    public void Warm(double seconds)
    {
        for (var warming = Stopwatch.StartNew(); _fetches < WarmFetches * _cell.Nodes || warming.Elapsed.TotalSeconds < seconds;)
        {
            Prepare();
            Run();
            Clean();
        }
        Progress.Say($"{_cell.Name}: {_server.Name} has served {_fetches} fetches");
    }

    public void Prepare()
    {
        string group = $"{_topic.Name}-{_groups++}";
        Uuid topic = ShareMember.CreateGroup(_server, group, _topic.Name);
        for (int i = 0; i < Members; i++) _members.Add(new ShareMember(_server, group, topic, i % Partitions, _cell.MaxRecords));
    }

    public Sample Run()
    {
        var latencies = new LatencyHistogram();
        long records = ((long)Requests.RecordCount(_cell.BatchBytes, _cell.RecordBytes) * _cell.Batches) + 1; // a new topic has one
        long[] accepted = new long[Partitions];
        long start = Stopwatch.GetTimestamp();
        Task.WaitAll(_members.ConvertAll(member =>
            Task.Factory.StartNew(() => Work(member), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
        if (accepted.Sum() != records * Partitions) throw new InvalidOperationException("records were delivered twice");
        return new Sample
        {
            Seconds = Stopwatch.GetElapsedTime(start).TotalSeconds,
            Count = records * Partitions,
            Bytes = (double)_cell.BatchBytes * _cell.Batches * Partitions,
            Latencies = latencies,
        };

        void Work(ShareMember member)
        {
            while (Volatile.Read(ref accepted[member.Partition]) < records)
            {
                if (Stopwatch.GetElapsedTime(start).TotalMinutes > 10) throw new InvalidOperationException("records were not delivered");
                long begun = Stopwatch.GetTimestamp();
                Interlocked.Add(ref accepted[member.Partition], member.AcceptAndFetch());
                Interlocked.Increment(ref _fetches);
                lock (latencies) latencies.Add((long)Stopwatch.GetElapsedTime(begun).TotalMicroseconds);
            }
        }
    }

    public void Clean()
    {
        foreach (ShareMember member in _members) member.Dispose();
        _members.Clear();
    }

    public void Dispose()
    {
        Clean();
        _topic.Dispose();
    }
}
