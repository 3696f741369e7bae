using Sluice.Streams;
using Xunit;

namespace Sluice.StreamsTests.Runtime;

/// <summary>
/// Six partitions of very different lengths, one of them empty, are in order within the grace. One is blocked in the middle, while an
/// instance is replaced. The final results must equal those of a plain computation. <c>SLUICE_STREAMS_SEEDS</c> asks for more seeds.
/// </summary>
public sealed class EventTimePropertyTests : ShopFixture
{
    private const int Records = 600, SizeMs = 10_000, GapMs = 4000, GraceMs = 3000, MinuteMs = 60_000;
    private const string Last = "last";

    private readonly long _startMs = new DateTimeOffset(DateTime.UtcNow.Date.AddDays(-1)).ToUnixTimeMilliseconds();
    private volatile bool _isRepaired;

    public static TheoryData<int> FurtherSeeds =>
        [.. Enumerable.Range(0, int.Parse(Environment.GetEnvironmentVariable("SLUICE_STREAMS_SEEDS") ?? "3", provider: null)).Skip(1)];

    [Theory]
    [Trait("Category", "Slow")]
    [MemberData(nameof(FurtherSeeds))]
    public Task The_same_holds_with_timers_and_more_instances(int seed) =>
        Final_results_equal_a_plain_computation_and_no_record_is_late(seed);

    [Theory]
    [InlineData(0)]
    public async Task Final_results_equal_a_plain_computation_and_no_record_is_late(int seed)
    {
        var random = new Random(seed);
        bool isInOrder = seed % 2 == 1;
        Sale[] sales = Generate(random, isInOrder);
        long blockedMs = sales[random.Next(Records)].TimeMs;
        await Kafka.Admin.CreateTopicAsync("sales", 6, cancellationToken: Token);
        await SendAsync(sales.Append(new Sale(Last, _startMs + (60 * MinuteMs), 0)).Select(sale =>
            new ProducerRecord<string, string>("sales", A, sale.Product) { Partition = sale.Partition, Timestamp = At(sale.TimeMs) }));

        List<Instance> all = [];
        for (int number = 0; number <= seed % 3; number++) all.Add(await StartOneAsync());

        // The instance that takes the blocked partition over may have nothing left to process.
        await UntilAsync(() => all.TrueForAll(one => one.Status.Partitions.Count == 6 / all.Count)
            && all.Exists(one => one.Status.Blocked.Count > 0) && all.Exists(one => one.Status.Processed > 0));
        await all[0].StopAsync();
        _isRepaired = true;
        all.Add(await StartOneAsync());
        await Task.WhenAll(all.Skip(1).Select(one => one.IdleAsync()));

        var results = await ReadAsync<string>("out");
        Assert.Equal(0, all.Sum(one => one.Status.Dropped["late"]));
        Assert.Equal(Compute(sales, isInOrder).Order(), results.Select(record => record.Value).Order());
        Assert.All(results, record => Assert.DoesNotContain(record.Headers, header => header.Key.StartsWith('_')));

        Task<Instance> StartOneAsync() => StartAsync(streams => Define(streams, blockedMs, isInOrder), $"instance-{all.Count}");
    }

    private static DateTimeOffset At(long timeMs) => DateTimeOffset.FromUnixTimeMilliseconds(timeMs);

    private static TimeSpan Ms(int count) => TimeSpan.FromMilliseconds(count);

    private static IEnumerable<string> Compute(Sale[] sales, bool isInOrder)
    {
        foreach ((long start, int count) in sales.CountBy(sale => sale.TimeMs / MinuteMs * MinuteMs))
            yield return $"minute all {start} {count}";
        foreach (var product in sales.OrderBy(sale => sale.TimeMs).GroupBy(sale => sale.Product, sale => sale.TimeMs))
        {
            foreach ((long start, int count) in product.CountBy(time => time / SizeMs * SizeMs))
                yield return $"window {product.Key} {start} {count}";
            long[] times = [.. product];
            for (int first = 0, last = 0; last < times.Length; last++)
            {
                yield return $"sale {times[last]}";
                if (last + 1 < times.Length && times[last + 1] - times[last] <= GapMs) continue;
                yield return $"session {product.Key} {times[first]} {last + 1 - first}";
                if (isInOrder) yield return $"silence {product.Key} {times[last]}";
                first = last + 1;
            }
        }
    }

    private Sale[] Generate(Random random, bool isInOrder)
    {
        int[] partitions = [0, 1, 2, 3, 4, 5];
        random.Shuffle(partitions);
        long timeMs = _startMs + GraceMs;
        return
        [
            .. Enumerable.Range(0, Records).Select(_ => new Sale(
                $"p{random.Next(1 + random.Next(12))}",
                (timeMs += random.Next(1, 1000)) - (isInOrder ? 0 : random.Next(GraceMs)),
                partitions[random.Next(1 + random.Next(5))])),
        ];
    }

    private void Define(StreamsBuilder streams, long blockedMs, bool isInOrder)
    {
        var sales = streams.From<string, string>("sales").SelectKey(product => product)
            .SelectRecord(record => record.Time.ToUnixTimeMilliseconds())
            .Select(time => time == blockedMs && !_isRepaired ? throw new InvalidOperationException("stuck") : time)
            .Repartition("by-product").Where((product, _) => product != Last);
        sales.Select(time => $"sale {time}").To("out");

        var windows = sales.GroupByKey().Window(TimeWindows.Tumbling(Ms(SizeMs), Ms(GraceMs))).Count("windows").WhenClosed();
        Show("window", windows);
        Show("minute", windows.GroupBy("all", _ => "all").Window(TimeWindows.Tumbling(Ms(MinuteMs), TimeSpan.Zero))
            .Reduce("minutes", (sum, count) => sum + count).WhenClosed());
        Show("session", sales.GroupByKey().Window(TimeWindows.Session(Ms(GapMs), Ms(GraceMs))).Count("sessions").WhenClosed());

        // Timers have no grace.
        if (!isInOrder) return;
        sales.Process<long, string>("silence", (time, product) => { (product.Value, product.Timer) = (time, At(time + GapMs + 1)); })
            .OnTimer(product => product.Emit($"silence {product.Key} {product.Value}")).To("out");

        static void Show(string kind, KStream<Windowed<string>, long> results) =>
            results.Map((window, count) => (A, $"{kind} {window.Key} {window.Start.ToUnixTimeMilliseconds()} {count}")).To("out");
    }

    private sealed record Sale(string Product, long TimeMs, int Partition);
}
