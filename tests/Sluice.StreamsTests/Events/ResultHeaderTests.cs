using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Sluice.Hosting;
using Sluice.Streams;
using Sluice.StreamsTests.Operators;
using Xunit;

namespace Sluice.StreamsTests.Events;

/// <summary>The ids, sequence numbers and types of the results of events.</summary>
public sealed class ResultHeaderTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly Order Dinner = new("ann", ["pizza", "pizza", "soup"]);

    private static readonly Dictionary<string, (int Results, Action<KStream<string, Order>> Define)> Shapes = new()
    {
        ["one result"] = (1, orders => orders.SelectMany(order => order.Dishes.Take(1)).Repartition("moved").To("out")),
        ["exclusive branches"] = (1, orders => orders.Where(_ => false).Merge(orders.Repartition("moved")).To("out")),
        ["last of a split"] = (1, orders => Dishes(orders).Where(dish => dish == "soup").To("out")),
        ["last emitted"] = (1, orders => orders.Process<int, string>("cook", EmitDishes).Where(dish => dish == "soup").To("out")),
        ["split"] = (3, orders => Dishes(orders).To("out")),
        ["split twice"] = (9, orders => Dishes(orders).SelectMany(_ => Dinner.Dishes).To("out")),
        ["split in two tasks"] = (9, orders => Dishes(orders).Repartition("moved").SelectMany(_ => Dinner.Dishes).To("out")),
        ["split to several topics"] = (3, orders => Dishes(orders).To(dish => $"out-{dish}")),
        ["emitted"] = (3, orders => orders.Process<int, string>("cook", EmitDishes).To("out")),
        ["emitted in two tasks"] = (9, orders => orders.Process<int, string>("cook", EmitDishes).Select(_ => Dinner).Repartition("moved")
            .Process<int, string>("again", EmitDishes).To("out")),
        ["hopping windows"] = (3, orders => orders.GroupByKey().Window(TimeWindows.Hopping(3 * Minute, Minute, TimeSpan.Zero))
            .Count("n").To("out")),
        ["merged"] = (3, orders => orders.Merge(orders).Merge(orders).To("out")),
        ["merged splits"] = (6, orders => Dishes(orders).Merge(Dishes(orders)).To("out")),
        ["merged in another task"] = (3, orders => orders.Repartition("a").Merge(orders.Repartition("b")).Merge(orders).To("out")),
        ["merged and routed"] = (2, orders => orders.Repartition("moved").Merge(orders).To(_ => "out")),
    };

    public static MatrixTheoryData<string, int> ShapesAndConcurrency => new(Shapes.Keys, [1, 4]);

    [Theory]
    [MemberData(nameof(ShapesAndConcurrency))]
    public async Task Each_result_has_its_own_id_and_a_duplicate_of_the_event_repeats_them(string shape, int concurrency)
    {
        var driver = new TopologyDriver(streams => Shapes[shape].Define(streams.From<string, Order>("orders")), null, concurrency)
        {
            Faults = new Random(1),
        };
        int expected = Shapes[shape].Results;
        for (int copies = 1; copies <= 2; copies++)
        {
            await SendAsync(driver, "orders", "k", Dinner, "e1");
            await driver.RunUntilAsync(() => Read(driver, "event-id").Length == copies * expected);

            Assert.Equal(Enumerable.Repeat(copies, expected), Read(driver, "event-id").CountBy(id => id!).Select(id => id.Value));
            Assert.Contains("e1", Read(driver, "event-id"));
            IEnumerable<string> numberedKeys =
                from record in driver.All
                where record.Headers.GetString("event-sequence") is not null && record.Headers.GetString("event-unordered") is null
                select $"{record.Topic} {Convert.ToHexString(record.Key!)}";
            Assert.All(numberedKeys.CountBy(key => key), key => Assert.Equal(copies, key.Value));
            driver.Restart();
        }
    }

    [Fact]
    public async Task Branches_that_stay_apart_keep_the_number_and_say_if_numbers_may_not_grow()
    {
        var driver = new TopologyDriver(streams =>
        {
            KStream<string, Order> orders = streams.From<string, Order>("orders");
            orders.LeftJoin(orders.Repartition("moved").ToTable("last")).To("out-1");
            orders.SelectKey(order => order.Customer).To("out-2");
            orders.Merge(streams.From<string, Order>("others")).To("out-3");
        });
        await SendAsync(driver, "orders", "k", Dinner, "e1");

        Assert.Equal(3, Read(driver, "event-id").Distinct().Count());
        Assert.Equal("7,7,7", string.Join(',', Read(driver, "event-sequence")));
        Assert.Equal(",true,true", string.Join(',', Read(driver, "event-unordered")));
    }

    [Fact]
    public async Task Only_a_result_that_would_repeat_a_number_for_its_topic_and_key_loses_the_number()
    {
        var driver = new TopologyDriver(streams =>
        {
            KStream<string, string> dishes = Dishes(streams.From<string, Order>("orders"));
            dishes.SelectKey(dish => dish).To("out");
            dishes.To(dish => $"out-{dish}");
        });
        await SendAsync(driver, "orders", "k", Dinner, "e1");

        Assert.Equal("7,,7,7,,7", string.Join(',', Read(driver, "event-sequence")));
    }

    [Fact]
    public async Task Branches_to_different_topics_get_different_ids_and_the_same_ones_for_a_duplicate()
    {
        var driver = new TopologyDriver(Define);
        for (int copy = 0; copy < 2; copy++) await SendAsync(driver, "orders", "k", Dinner, "e1");

        Assert.Equal(2, Read(driver, "event-id").Distinct().Count());
        Assert.Equal("e1", Read(driver, "event-id")[0]);

        static void Define(StreamsBuilder streams)
        {
            KStream<string, Order> orders = streams.From<string, Order>("orders");
            orders.Repartition("only-stored").ToTable("last");
            orders.To("out-1");
            orders.Repartition("moved").To("out-2");
        }
    }

    [Theory]
    [InlineData(false, "a b a", 2)]
    [InlineData(false, "a b b", 2)]
    [InlineData(false, "a b c", 3)]
    [InlineData(false, "none none none", 3)]
    [InlineData(true, "a", 3)]
    [InlineData(true, "a a", 3)]
    public async Task A_join_takes_equal_partners_for_duplicates_only_if_they_have_the_same_id(bool isSplit, string partnerIds, int ids)
    {
        var driver = new TopologyDriver(streams =>
        {
            KStream<string, Order> orders = streams.From<string, Order>("orders");
            KStream<string, string> partners = isSplit ? Dishes(orders) : orders.Select(order => order.Customer);
            streams.From<string, Invoice>("invoices").Join("paid", partners, Minute).Select(pair => pair.Left).To("out");
        });
        string[] sent = partnerIds.Split(' ');
        foreach (string id in sent) await SendAsync(driver, "orders", "k", Dinner, id);
        driver.Restart();
        await SendAsync(driver, "invoices", "k", new Invoice(1), "e1");

        Assert.Equal((sent.Length * (isSplit ? 3 : 1), ids), (driver["out"].Count, Read(driver, "event-id").Distinct().Count()));
    }

    [Fact]
    public async Task A_foreign_key_join_gives_each_of_many_rows_an_id_and_a_type()
    {
        const int Rows = 600;
        var driver = new TopologyDriver(streams => streams.Table<string, Order>("orders")
            .Join("billed", streams.Table<string, Invoice>("invoices"), order => order.Customer).Select(pair => pair.Left).To("out"));
        for (int row = 0; row < Rows; row++) driver.Add("orders", $"{row}", Dinner, time: 0);
        await driver.RunAsync();
        driver["out"].Clear();
        await SendAsync(driver, "invoices", "ann", new Invoice(1), "e1");
        await SendAsync(driver, "invoices", "bob", new Invoice(2), "e2");
        await SendAsync(driver, "orders", "0", Dinner with { Customer = "bob" }, "e3");

        Assert.Equal(Rows + 1, Read(driver, "event-id").OfType<string>().Distinct().Count());
        Assert.Equal("e3", Read(driver, "event-id")[^1]);
        Assert.All(Read(driver, "event-type"), type => Assert.Equal("Order", type));
    }

    [Theory]
    [InlineData("event-type")]
    [InlineData("__TypeId__")]
    public async Task A_result_names_its_own_type_unless_the_application_has_named_one(string header)
    {
        var driver = new TopologyDriver(streams =>
        {
            KStream<string, NamedOrder> orders = streams.From<string, NamedOrder>("orders");
            KStream<string, Invoice> invoices = orders.Select(order => new Invoice(order.Dishes.Length));
            orders.Select(order => order with { Customer = "hidden" }).Repartition("same").To("out-1");
            invoices.Repartition("other").To("out-2");
            invoices.SelectHeaders(record => new Headers(record.Headers).Add(header, "order.v1")).To("out-3");
            orders.Select(order => order.Customer).To("out-4");
            orders.Select(order => JsonSerializer.Serialize(order)).To("out-5");
            invoices.Select(invoice => JsonSerializer.SerializeToUtf8Bytes(invoice)).To("out-6");
        });
        Add(driver, """{"dishes":[]}""", new Header(header, "order.v1"));
        await driver.RunAsync();

        Assert.Equal(
            ["order.v1", "Invoice", "order.v1", null, "order.v1", null],
            Read(driver, header).Zip(Read(driver, "event-type"), (old, own) => old ?? own));
    }

    [Theory]
    [InlineData("""{"no":1,"city":"Ulm","note":"ring","floor":2}""", "parcel.v1")]
    [InlineData("""{"no":1,"city":"Ulm"}""", "parcel.v1")]
    [InlineData("""{"Number":1,"City":"Ulm","Note":null,"Floor":null,"IsLocal":true}""", "parcel.v1")]
    [InlineData("""{"no":1}""", null)]
    [InlineData("""{"no":1,"city":"Ulm","price":5}""", null)]
    public async Task An_event_that_the_application_serializes_keeps_its_name_with_renamed_or_omitted_members(string json, string? name)
    {
        var driver = new TopologyDriver(streams => streams.From<string, Parcel>("orders").Select(_ => json).To("out"));
        Add(driver, """{"no":1,"city":"Ulm"}""", new Header("event-type", "parcel.v1"));
        await driver.RunAsync();

        Assert.Equal(name, Assert.Single(Read(driver, "event-type")));
    }

    [Fact]
    public async Task An_event_that_was_written_as_its_subclass_is_read_through_its_base_class()
    {
        var driver = new TopologyDriver(streams => streams.From<string, Payment>("payments").Repartition("moved").To("out"));
        await SendAsync(driver, "payments", "k", new Cash(5), "e1");

        Assert.Equal(new Cash(5), Assert.Single(driver.Values<Payment>("out")));
        Assert.Equal("Cash", Assert.Single(Read(driver, "event-type")));
    }

    [Fact]
    public async Task From_fails_with_an_event_of_another_type()
    {
        var driver = new TopologyDriver(streams => streams.From<string, Invoice>("orders").To("out"));
        foreach (string type in (string[])["Invoice", "Refund"]) Add(driver, """{"total":1}""", new Header("event-type", type));
        await driver.RunAsync();

        Assert.Single(driver["out"]);
        Assert.Contains("has the type \"Refund\"", driver.Core.Failure!.Exception.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "No stream takes the type \"Refund\"")]
    [InlineData(true, "names no type")]
    public async Task FromEvents_gives_each_type_its_stream_and_fails_with_records_that_none_takes(bool ignoresOthers, string failure)
    {
        var driver = new TopologyDriver(streams =>
        {
            EventStreams<string> events = streams.FromEvents<string>("orders");
            if (ignoresOthers) events.IgnoreOtherTypes();
            KStream<string, Invoice> invoices = events.On<Invoice>("shop.invoice");
            events.On<Order>().Select(order => order.Customer).Merge(invoices.Select(invoice => $"{invoice.Total}")).To("texts");
            invoices.To("out");
        });
        Add(driver, """{"customer":"ann"}""", new Header("event-type", "Order"));
        Add(driver, """{"specversion":"1.0","type":"shop.invoice","data":{"total":5}}""");
        Add(driver, """{"customer":"bob"}""", new Header("__TypeId__", "com.shop.Order"));
        Add(driver, "no JSON", new Header("event-type", "Refund"));
        Add(driver, """{"customer":"untyped"}""");
        await driver.RunAsync();

        Assert.Equal("ann 5 bob", driver.Text("texts"));
        Assert.Equal("shop.invoice", Assert.Single(Read(driver, "event-type")));
        Assert.Contains(failure, driver.Core.Failure!.Exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_event_of_another_type_fails_instead_of_being_misread_but_its_tombstone_passes()
    {
        var driver = new TopologyDriver(streams => streams.From<string, Invoice>("orders").To("out"));
        driver.Add(new("orders", [1], null, 0) { Headers = [new("event-type", "Refund")] });
        Add(driver, """{"total":1}""", new Header("event-type", "Refund"));

        await driver.RunAsync();

        Assert.Null(Assert.Single(driver["out"]).Value);
        Assert.Contains("Refund", driver.Core.Failure!.Exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Headers_that_are_not_those_of_an_event_cost_no_allocation()
    {
        const int Records = 2000;
        Headers traced = new Headers().Add("traceparent", "00-01");
        Measure(traced);

        Assert.InRange(Measure(traced) - Measure(Headers.Empty), long.MinValue, 8 * Records);

        static long Measure(Headers headers)
        {
            var driver = new TopologyDriver(streams => streams.From<string, string>("orders").SelectMany(_ => Dinner.Dishes).To("out"));
            for (int i = 0; i < Records; i++) driver.Add(new("orders", [1], [1], 0) { Headers = headers });
            long before = GC.GetAllocatedBytesForCurrentThread();
            Assert.True(driver.RunAsync().IsCompletedSuccessfully);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    private static KStream<string, string> Dishes(KStream<string, Order> orders) => orders.SelectMany(order => order.Dishes);

    private static void EmitDishes(Order order, KeyContext<string, int, string> context)
    {
        foreach (string dish in order.Dishes) context.Emit(dish);
    }

    private static void Add(TopologyDriver driver, string json, params Header[] headers) =>
        driver.Add(new("orders", [1], Encoding.UTF8.GetBytes(json), 0) { Headers = [.. headers] });

    private static Task SendAsync(TopologyDriver driver, string topic, string key, object value, string id)
    {
        Headers headers = new Headers().Add("event-id", id).Add("event-sequence", "7").AddEventType(value);
        if (id == "none") headers = Headers.Empty;
        driver.Add(new(topic, Encoding.UTF8.GetBytes(key), JsonSerializer.SerializeToUtf8Bytes(value), 600_000) { Headers = headers });
        return driver.RunAsync();
    }

    /// <summary>Returns a header of all records in the topics whose names begin with "out".</summary>
    private static string?[] Read(TopologyDriver driver, string header) =>
    [
        .. driver.All.Where(record => record.Topic.StartsWith("out", StringComparison.Ordinal))
            .OrderBy(record => record.Topic, StringComparer.Ordinal).Select(record => record.Headers.GetString(header)),
    ];

    private sealed record Order(string Customer, string[] Dishes);

    [EventType("order.v2", Aliases = ["order.v1"])]
    private sealed record NamedOrder(string Customer, string[] Dishes);

    private sealed record Invoice(int Total);

    [EventType("Parcel", Aliases = ["parcel.v1"])]
    private sealed record Parcel([property: JsonPropertyName("no")] int Number, string City, string? Note, int? Floor)
    {
        [JsonIgnore]
        public bool IsLocal => City == "Ulm";
    }

    [JsonDerivedType(typeof(Cash), "cash")]
    private abstract record Payment;

    private sealed record Cash(int Amount) : Payment;
}
