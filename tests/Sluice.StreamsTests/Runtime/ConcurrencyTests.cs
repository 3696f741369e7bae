using System.Collections.Concurrent;
using Sluice.Hosting;
using Sluice.Streams;
using Xunit;

namespace Sluice.StreamsTests.Runtime;

public sealed class ConcurrencyTests : ShopFixture
{
    private readonly ConcurrentDictionary<string, int> _calls = [];
    private readonly TaskCompletionSource _go = new();

    public ConcurrencyTests() => Settings["Kafka:Streams:shop:Concurrency"] = "8";

    [Fact]
    public async Task As_many_calls_run_as_are_allowed_and_a_stop_repeats_none_of_them()
    {
        await SendAsync(Enumerable.Range(0, 200).Select(index => new ProducerRecord<string, string>("in", $"k{index % 50}", $"{index}")));
        (int running, bool wereTooMany) = (0, false);
        Instance first = await StartAsync(Define);
        await UntilAsync(() => running >= 8);
        Task stopping = first.StopAsync();
        await UntilAsync(() => first.Status.State == StreamsState.Stopped);
        _go.SetResult();
        await stopping;

        await (await StartAsync(Define)).IdleAsync();
        Assert.Equal((200, 200, false), (_calls.Count, _calls.Values.Sum(), wereTooMany));
        var results = (await ReadAsync<long>("out")).ToLookup(record => record.Key, record => record.Value);
        Assert.Equal(Enumerable.Repeat("1234", 50), results.Select(counts => string.Concat(counts)));

        void Define(StreamsBuilder streams) => streams.From<string, string>("in").Process<long>("counts", async (value, count) =>
        {
            NoteCall(value);
            if (Interlocked.Increment(ref running) > 8) wereTooMany = true;
            await _go.Task;
            Interlocked.Decrement(ref running);
            count.Value++;
        }).To("out");
    }

    [Fact]
    public async Task Records_are_retried_behind_a_slow_one_and_their_dead_letters_commit_only_after_it()
    {
        string[] values = ["[1]", "[2]", "no JSON", "[3]", "[4]"];
        await SendAsync(values.Select(value => new ProducerRecord<string, string>("in", null, value) { Partition = 0 }));
        Instance one = await StartAsync(
            streams => streams.From<string, int[]>("in").SelectAsync(async value =>
            {
                if ((value[0], NoteCall($"{value[0]}")) is (2, _) or (3, 1)) throw new InvalidOperationException();
                if (value[0] == 1) await _go.Task;
                return value[0];
            }).To("out"),
            configure: options => options.Retry.WhenExhausted = ExhaustedAction.DeadLetter);
        await UntilAsync(() => _calls.Values.Sum() == 7);
        await SendAsync(D, "[5]");
        await UntilAsync(() => one.Status.Processed > 0);
        Assert.Equal((1, 0), (one.Status.Processed, one.Status.DeadLettered));

        _go.SetResult();
        await one.IdleAsync();
        Assert.Equal(("5 1 3 4", 8), (await ReadOutputAsync<int>(), _calls.Values.Sum()));
        Assert.Equal(["[2]", "no JSON"], (await ReadAsync<string>("in.shop.DLT")).Select(record => record.Value).Order());
    }

    [Fact]
    public async Task Keys_that_differ_only_in_their_bytes_lose_no_update()
    {
        string[] keys = ["[1]", "[ 1]", "[1 ]"];
        await SendAsync(keys.Select(key => new ProducerRecord<string, string>("in", key, "click") { Partition = 0 }));
        Instance one = await StartAsync(streams => streams.From<int[], string>("in").Process<long>("counts", async (_, count) =>
        {
            await UntilAsync(() => Log.Any(line => line.Contains("use the same key of the store counts", StringComparison.Ordinal)));
            count.Value++;
        }).To("out"));
        await one.IdleAsync();
        Assert.Equal("1 2 3", await ReadOutputAsync<long>());
    }

    [Fact]
    public async Task Tasks_work_on_several_threads_at_once_and_merge_their_updates()
    {
        Settings["Kafka:Streams:shop:Parallelism"] = "2";
        int running = 0;
        Instance one = await StartAsync(streams =>
            streams.From<string, string>("in").Where(Meet).GroupByKey().Count("counts").MergeUpdates("merged").To("out"));
        long sent = 0;
        await one.IdleAsync();
        for (; !_go.Task.IsCompleted && sent < 20_000; sent += 100)
        {
            await SendAsync(Enumerable.Range(0, 200).Select(number => new ProducerRecord<string, string>("in", number < 100 ? A : D, "x")));
            await one.IdleAsync();
        }
        Assert.True(_go.Task.IsCompleted);
        var updates = await ReadAsync<long>("out");
        Assert.Equal([sent, sent], updates.GroupBy(record => record.Key).Select(ofKey => ofKey.Last().Value));
        Assert.InRange(updates.Count, 2, 2 * one.Status.Commits);

        bool Meet(string value)
        {
            if (Interlocked.Increment(ref running) == 2) _go.TrySetResult();
            SpinWait.SpinUntil(() => _go.Task.IsCompleted, millisecondsTimeout: 5);
            Interlocked.Decrement(ref running);
            return true;
        }
    }

    private int NoteCall(string value) => _calls.AddOrUpdate(value, 1, (_, calls) => calls + 1);
}
