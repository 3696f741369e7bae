using Sluice.Operations.Waiting;

namespace Sluice.Pipes.Sinks;

/// <summary>Runs a pipe from a topic to an <see cref="ISink"/>: checks both sides, and then runs a new loop after each outage.</summary>
internal sealed class SinkPipe(PipeContext pipe, KafkaClient client, SinkOptions options)
{
    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan WatchTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Checks both sides, and changes nothing. Returns the number of partitions, and of the offsets still to store.</summary>
    public async Task<(int Partitions, long Records)> PreviewAsync()
    {
        SinkTopic topic = await FindTopicAsync();
        await using ISink sink = await options.OpenSinkAsync(topic);
        long[] next = await new StoredPositions(topic).CheckAsync(sink, pipe.Stop);
        long[] ends = await topic.ListOffsetsAsync(OffsetSpec.Latest, IsolationLevel.ReadCommitted, pipe.Stop);
        return (next.Length, ends.Zip(next).Sum(static one => Math.Max(0, one.First - one.Second)));
    }

    /// <summary>A side that can't be reached at the start is an error, because its address may be wrong. Later it is an outage.</summary>
    public async Task RunAsync()
    {
        SinkTopic topic = await FindTopicAsync();
        var positions = new StoredPositions(topic);
        await using DeadLetterWriter? deadLetters = options.HasDeadLetters ? new DeadLetterWriter(pipe, client, topic) : null;
        if (deadLetters is not null && NewTopic.FindNameProblem(deadLetters.Topic) is { } problem)
            throw CommandFailedException.Usage($"The dead letters can't go to \"{deadLetters.Topic}\".\n{problem}");
        ISink? first = await options.OpenSinkAsync(topic);
        pipe.Report.AddRecords(topic.Name, 0);
        long[]? ends = null;
        using var end = new CancellationTokenSource();
        Task watch = WatchClusterAsync(topic, end.Token);
        try
        {
            await pipe.RetryAsync(RunOnceAsync, options.DescribeOutage);
        }
        finally
        {
            await end.CancelAsync();
            await watch.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (first is not null) await first.DisposeAsync();
        }

        async Task RunOnceAsync()
        {
            await using ISink sink = Interlocked.Exchange(ref first, null) ?? await options.OpenSinkAsync(topic);
            await positions.BeginAsync(sink, pipe.Stop);
            await positions.CheckAsync(sink, pipe.Stop);
            if (pipe.EndsWhenCaughtUp) ends ??= await FindEndsAsync(topic);
            await using var loop = new SinkLoop(pipe, client, options, topic, sink, positions, deadLetters);
            await loop.RunAsync(ends);
        }
    }

    private async Task<SinkTopic> FindTopicAsync()
    {
        // A process that is refused here has not disturbed the running ones.
        if (options.Identity is { } identity) await identity.CheckAsync(client.Admin, pipe.Stop);
        return new(client.Admin, await client.Admin.DescribeTopicAsync(options.Topic, pipe.Stop));
    }

    /// <summary>A transaction that has just committed is still open for a moment, until its markers are written.</summary>
    private async Task<long[]> FindEndsAsync(SinkTopic topic)
    {
        long[] written = await topic.ListOffsetsAsync(OffsetSpec.Latest, IsolationLevel.ReadUncommitted, pipe.Stop);
        var polling = new Polling(pipe.Time, TimeSpan.FromMilliseconds(100)) { Timeout = TimeSpan.FromSeconds(3) };
        long[] stable = await polling.UntilAsync(
            () => topic.ListOffsetsAsync(OffsetSpec.Latest, IsolationLevel.ReadCommitted, pipe.Stop), HasAll, pipe.Stop);
        if (!HasAll(stable)) pipe.Report.Warn($"\"{topic.Name}\" has an open transaction. The pipe doesn't wait for the records after it.");
        return stable;

        bool HasAll(long[] offsets) => offsets.Zip(written).All(static one => one.First >= one.Second);
    }

    /// <summary>A consumer waits silently for a cluster that is away, or for a deleted topic. This tells the user.</summary>
    private async Task WatchClusterAsync(SinkTopic topic, CancellationToken end)
    {
        using var timer = new PeriodicTimer(WatchInterval, pipe.Time);
        bool isAway = false;
        while (await timer.WaitForNextTickAsync(end))
        {
            using var limit = new TimeLimit(pipe.Time, WatchTimeout, end);
            try
            {
                await topic.RefreshAsync(limit.Token);
                if (isAway) pipe.Report.OnRecovered();
                isAway = false;
            }
            catch (Exception e) when (e is KafkaException or OperationCanceledException && !end.IsCancellationRequested)
            {
                isAway = true;
                pipe.Report.OnRetry(e is KafkaException failure ? failure.Error.Reason : "Cannot reach the cluster.");
            }
        }
    }
}
