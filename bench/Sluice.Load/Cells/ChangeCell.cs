using System.Diagnostics;
using System.Globalization;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.TestKit;

namespace Sluice.Load.Cells;

/// <summary>
/// One change of metadata after the other, beside many topics and quotas. A controller answers before the broker has done its part, so a
/// run lasts until the broker shows the result.
/// </summary>
internal sealed record ChangeCell(string Name, ChangeKind Kind) : Cell(Name)
{
    private const int Few = 1_000;

    private static readonly (ChangeKind Kind, string Name, string Title)[] Kinds =
    [
        (ChangeKind.Quota, "quota", "change a quota"), (ChangeKind.Alter, "alter", "alter a topic"),
        (ChangeKind.Create, "create", "create a topic"), (ChangeKind.Delete, "delete", "delete a topic"),
    ];

    public static IEnumerable<ChangeCell> All =>
        from size in (int[])[Few, 10 * Few]
        from kind in Kinds
        select new ChangeCell($"change-{kind.Name}-{size / Few}k", kind.Kind)
        {
            Title = string.Create(CultureInfo.InvariantCulture, $"{kind.Title} beside {size:N0}"),
            Beside = new IdleSize(size, 1, size),
            ComparedWith = size == Few ? null : $"change-{kind.Name}-1k",
        };

    public override string Unit => "CPU-ms/change";

    // Apache Kafka makes 35 such changes a second, so it would need many minutes to compile their code.
    public override bool Includes(ServerKind kind) => kind == ServerKind.Sluice;

    public override IWorkload Open(Server server, RunPlace place) => new Workload(this, server, place);

    public override double Cost(double serverSeconds, Sample sample) => serverSeconds * 1000 / sample.Count;

    private sealed class Workload(ChangeCell cell, Server server, RunPlace place) : IWorkload
    {
        private readonly AdminConnection _admin = new(server.Endpoint);
        private readonly string[] _idle = server.Idle.Topics;
        private string[] _names = [];
        private long _value = 1_000_000_000;

        private bool UsesNewTopics => cell.Kind is ChangeKind.Create or ChangeKind.Delete;

        // New topics must be few, because they add to those that exist.
        private int Changes => UsesNewTopics ? 50 : 200;

        public void Warm(double seconds)
        {
            for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start).TotalSeconds < seconds;)
            {
                Prepare();
                Run();
                Clean();
            }
        }

        // The idle quotas have the names of the idle topics.
        public void Prepare()
        {
            _value++;
            _names = [.. Enumerable.Range(0, Changes).Select(i => UsesNewTopics ? place.NextTopic() : _idle[i * _idle.Length / Changes])];
            if (cell.Kind == ChangeKind.Delete) server.Topics.Create(_names, 1);
        }

        public Sample Run()
        {
            var latencies = new LatencyHistogram();
            long start = Stopwatch.GetTimestamp();
            foreach (string name in _names)
            {
                long begun = Stopwatch.GetTimestamp();
                Change(name);
                latencies.Add((long)Stopwatch.GetElapsedTime(begun).TotalMicroseconds);
            }
            double seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
            if (!AwaitEffect()) throw new TimeoutException($"the change of {_names[^1]} had no effect");
            return new Sample { Seconds = seconds, Count = Changes, Latencies = latencies };
        }

        public void Clean()
        {
            if (cell.Kind == ChangeKind.Create) server.Topics.Delete(_names);
        }

        public void Dispose() => _admin.Dispose();

        private void Change(string name)
        {
            switch (cell.Kind)
            {
                case ChangeKind.Quota: _admin.SetQuotas([name], _value); break;
                case ChangeKind.Alter: _admin.SetRetention(name, _value); break;
                case ChangeKind.Create: _admin.CreateTopics([name], 1, 1); break;
                default: _admin.DeleteTopics([name]); break;
            }
        }

        private bool AwaitEffect() => cell.Kind switch
        {
            ChangeKind.Quota => Until.Holds(() => _admin.HasQuota(_names[^1], _value), TimeSpan.FromMinutes(1)),
            ChangeKind.Alter => Until.Holds(() => _admin.HasRetention(_names[^1], _value), TimeSpan.FromMinutes(1)),
            ChangeKind.Create => server.Topics.CountRecords(_names, 1) == 0,
            _ => server.Topics.AwaitGone(_names),
        };
    }
}
