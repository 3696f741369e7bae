using Sluice.Hosting;
using Sluice.Hosting.Listeners;
using Xunit;

namespace Sluice.ApplicationTests.Listeners;

/// <summary>Plays consumer, workers, application and group for a dispatcher in a random order, and checks it after every step.</summary>
internal sealed class RandomSchedule
{
    private const int Partitions = 3;
    private const int Records = 40;
    private const int Gap = 3; // between offsets, as in a compacted topic
    private const int End = Records * Gap;
    private const int Bad = 7 * Gap; // this record of partition 0 always fails

    private static readonly InvalidOperationException Failure = new();

    private readonly Random _random;
    private readonly ListenerOptions _options;
    private readonly bool _isBatch;
    private readonly Dispatcher _dispatcher;
    private readonly List<Job> _taken = [];
    private readonly List<(Job Job, bool IsBad)> _deferred = [];
    private readonly long[] _positions = new long[Partitions];
    private readonly long[] _committed = new long[Partitions];
    private readonly bool[,] _isDone = new bool[Partitions, End];
    private TimeSpan _now = TimeSpan.FromSeconds(1);
    private bool _isCalm;

    public RandomSchedule(int seed)
    {
        _random = new Random(seed);
        _isBatch = _random.Next(2) == 0;
        _options = new ListenerOptions
        {
            Ordering = (Ordering)_random.Next(3),
            AckMode = (AckMode)_random.Next(2),
            MaxInFlight = _random.Next(6, 40),
            MaxInFlightBytes = _random.Next(1, 2000),
            Batch = new BatchOptions { MaxRecords = _random.Next(1, 9), PerPartition = _random.Next(3) == 0 },
            Retry = { InPlaceAttempts = _random.Next(1, 4), WhenExhausted = (ExhaustedAction)_random.Next(2) },
        };
        _dispatcher = new Dispatcher(_options, _isBatch) { IsHandlerQuick = true };
        for (int i = 0; i < Partitions; i++) Assign(i);
    }

    public void Run()
    {
        for (int i = 0; i < 400; i++) Step();
        (_isCalm, _dispatcher.Concurrency) = (true, 1);
        long[] expected = [_options.HasDeadLetters ? End : Bad, End, End];
        for (int i = 0; i < 50_000 && !_committed.SequenceEqual(expected); i++) Step();
        Assert.Equal(expected, _committed);
        if (_options.HasDeadLetters) Assert.Equal(0, _dispatcher.InFlight);
    }

    private static IEnumerable<(int Partition, long Offset)> RecordsOf(Job job) => Enumerable.Range(job.Start, job.Size)
        .Select(i => (job.Partition.Id.Partition, job.Run[i].Offset)).Concat(job.Companions.SelectMany(RecordsOf));

    private static int KeyOf(long offset) => (int)(offset * offset % 7);

    private bool AreOrdered(long one, long other) =>
        _options.Ordering != Ordering.None && (_isBatch || _options.Ordering == Ordering.PerPartition || KeyOf(one) == KeyOf(other));

    private void Step()
    {
        OwnedPartition partition = _dispatcher.Partitions[new TopicPartition("t", _random.Next(Partitions))];
        switch (_random.Next(48))
        {
            case 40: _dispatcher.IsHandlerQuick = _random.Next(4) > 0; break;
            case 41: _dispatcher.SplitSweep(); break;
            case > 41: ContinueSweep(); break;
            case < 8: Read(partition); break;
            case < 18: Take(); break;
            case < 28 when _taken.Count > 0: Finish(Pick(_taken)); break;
            case < 33 when _deferred.Count > 0: Settle(Pick(_deferred)); break;
            case < 37: _dispatcher.OnTime(_now += TimeSpan.FromMilliseconds(_random.Next(300))); break;
            case 37 when !_isCalm: _dispatcher.Concurrency = _random.Next(1, 6); break;
            case 38 when !_isCalm: _dispatcher.Halt([partition]); break;
            case 39 when partition.IsHalted:
                _dispatcher.Remove(partition);
                Assign(partition.Id.Partition);
                return;
        }
        Assert.True(_dispatcher.InFlight <= (2 * _options.MaxInFlight) + (_isBatch ? 2 * Partitions * _dispatcher.RunSize : 0));
        if (partition.FindCommittable() is not { } next) return;
        Assert.True(next.Offset >= _committed[next.Partition]);
        for (int offset = 0; offset < next.Offset; offset += Gap) Assert.True(_isDone[next.Partition, offset], "A record was lost.");
        _committed[next.Partition] = next.Offset;
    }

    private void Assign(int index)
    {
        var id = new TopicPartition("t", index);
        _dispatcher.Partitions[id] = new OwnedPartition(id, new TopicRoute("t", "t", TimeSpan.Zero, null, null));
        _positions[index] = (_committed[index] + Gap - 1) / Gap * Gap;
    }

    private void Read(OwnedPartition partition)
    {
        int index = partition.Id.Partition;
        if (partition.IsHalted || _dispatcher.IsFull(partition)) return;
        List<ConsumeResult<int, int>> records = [];
        for (int left = _random.Next(_dispatcher.Room) + 1; left > 0 && _positions[index] < End; left--, _positions[index] += Gap)
            records.Add(new() { Topic = "t", Partition = index, Offset = _positions[index], SerializedSize = _random.Next(100) });
        RecordBytes[] bytes = [.. records.Select(static one => new RecordBytes(KeyOf(one.Offset), null, null))];
        if (records.Count == 0) partition.OnRead(End);
        else _dispatcher.Add<int, int>([.. records], bytes, null, _now, default);
    }

    private void Take()
    {
        if (_dispatcher.Take() is not { } job) return;
        Assert.True(_taken.Count < _dispatcher.Concurrency && !job.Partition.IsHalted && RecordsOf(job).Count() <= _dispatcher.RunSize);
        foreach ((int partition, long offset) in RecordsOf(job).DistinctBy(static one => one.Partition))
        {
            Assert.DoesNotContain(_taken.SelectMany(RecordsOf), other => other.Partition == partition && AreOrdered(offset, other.Offset));
            for (int earlier = 0; earlier < offset && _options.AckMode == AckMode.OnSuccess; earlier += Gap)
                Assert.True(_isDone[partition, earlier] || !AreOrdered(earlier, offset), "A record was overtaken.");
        }
        _taken.Add(job);
    }

    private void ContinueSweep()
    {
        if (_taken.Find(static one => one.IsSweep && one.Start + 1 < one.End) is not { } job || RecordsOf(job).Contains((0, Bad))) return;
        MarkDone(job);
        job.Complete(1);
    }

    private void Finish(Job job)
    {
        bool isBad = RecordsOf(job).Contains((0, Bad)) || (!_isCalm && !_options.HasDeadLetters && _random.Next(6) == 0);
        bool isLate = _options.AckMode == AckMode.Manual && _random.Next(2) == 0;
        if (job.Failure is null)
        {
            if (!isLate && !isBad) MarkDone(job);
            foreach (Job one in job.Companions.Append(job))
            {
                if (isLate) _deferred.Add((Dispatcher.Defer(one), isBad));
                else if (isBad) one.Fail(Failure);
                else one.Complete(one.Size);
            }
        }
        if (job.Failure is not null && RetryPolicy.Apply(_options.Retry, job, mayRetry: true, _now) == FailureStep.DeadLetter)
            WriteDeadLetter(job);
        _dispatcher.FreeSlot();
        _dispatcher.Return(job);
    }

    private void WriteDeadLetter(Job job)
    {
        Assert.Equal((0, Bad), Assert.Single(RecordsOf(job)));
        if (_random.Next(3) == 0)
        {
            RetryPolicy.Block(_options.Retry, job, Failure, _now);
            return;
        }
        MarkDone(job);
        job.Complete(1);
    }

    private void Settle((Job Job, bool IsBad) late)
    {
        if (!late.IsBad) MarkDone(late.Job);
        _dispatcher.Settle(late.Job, late.IsBad ? Failure : null);
    }

    private void MarkDone(Job job)
    {
        foreach ((int partition, long offset) in RecordsOf(job)) _isDone[partition, offset] = true;
    }

    private T Pick<T>(List<T> items)
    {
        T item = items[_random.Next(items.Count)];
        items.Remove(item);
        return item;
    }
}
