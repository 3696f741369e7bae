using System.Diagnostics.Metrics;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Sluice.Hosting;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>Events as other frameworks write them, and records that a listener skips.</summary>
public sealed class ForeignEventTests : TestHost
{
    private const string Structured = "content-type=application/cloudevents+json; charset=UTF-8";

    [Fact]
    public async Task Events_of_other_frameworks_reach_the_handler_of_their_type_with_their_key()
    {
        await UseClusterAsync();
        Builder.AddSluice();
        App.MapEvents("orders", events =>
        {
            events.FindType = static (value, _) => value.IndexOf("paidAt"u8) >= 0 ? nameof(Paid) : null;
            events.On(([FromKey] string key, Paid? paid) => See($"{key}{paid?.Order}"))
                .On((Wrapped whole) => See($"whole {whole.Data.Order}"), "shop.wrapped")
                .Otherwise((string text) => See($"other {text.Length}"));
        }).Use(static (call, next) => call is { Value: Paid or Wrapped or string or null } ? next(call) : default);
        await App.StartAsync(Token);

        await SendAsync("""{"order":1}""", "message-type=Events_Shop.Events+Paid");
        await SendAsync("""{"Order":2}""", "cap-msg-name=orders", "cap-msg-type=Paid");
        await SendAsync("""{"order":3}""", "MT-MessageType=urn:message:Shop:PaidInCash;urn:message:Shop:Paid");
        await SendAsync("""{"message":{"order":4},"messageType":["urn:message:Shop:IEvent","urn:message:Shop:Paid"]}""");
        await SendAsync("""{"order":5,"paidAt":0}""", "MessageId=1");
        await SendAsync("""{"specversion":"1.0","type":"Paid","data":{"order":6}}""");
        await SendAsync("""{"specversion":"1.0","type":"Paid","data":{"order":7}}""", Structured, "ce_type=Paid");
        await SendAsync("""{"specversion":"1.0","type":"Paid","data_base64":"eyJvcmRlciI6OH0="}""", Structured);
        await SendAsync("""{"specversion":"1.0","type":"Paid"}""", Structured);
        await SendAsync("""{"specversion":"1.0","type":"shop.wrapped","data":{"order":9}}""", Structured, "ce_type=shop.wrapped");
        await SendAsync("""{"specversion":"1.0","type":"Lost","data":{}}""", Structured);
        await SendAsync("""{"messageType":["urn:message:Shop:Fault[[Shop:Paid]]"],"message":{}}""");
        await SendAsync("""{"specversion":""");

        Assert.Equal(
            ["k1", "k2", "k3", "k4", "k5", "k6", "k7", "k8", "k", "whole 9", "other 45", "other 68", "other 15"], await SeenAsync(13));
    }

    [Fact]
    public async Task An_envelope_is_opened_although_its_headers_announce_plain_JSON()
    {
        await UseClusterAsync();
        Builder.AddSluice();
        App.MapEvents("orders", events => events
            .On(([FromKey] string key, Paid paid) => See($"{key}{paid.Order}"))
            .On((OfTenant whole) => See($"whole {whole.Data.Order}"), "Shop.Refunded")
            .On((Note note) => See(note.Data)));
        await App.StartAsync(Token);

        const string Plain = "content-type=application/json";
        await SendAsync("""{"specversion":"1.0","type":"Shop.Paid","data":{"order":1}}""", "message-type=Shop.Paid", Plain);
        await SendAsync("""{"message":{"order":2},"messageType":["urn:message:Shop:Paid"]}""", "MT-MessageType=urn:message:Shop:Paid");
        await SendAsync("""{"specversion":"1.0","type":"Shop.Refunded","data":{"order":3}}""", "message-type=Shop.Refunded", Plain);
        await SendAsync("""{"specversion":"1.0","type":"Shop.Note","data":{"order":4,"data":"late"}}""", "message-type=Shop.Note", Plain);

        Assert.Equal(["k1", "k2", "whole 3", "late"], await SeenAsync(4));
    }

    [Fact]
    public async Task The_event_of_an_envelope_keeps_its_name_when_it_is_forwarded_and_other_results_announce_no_envelope()
    {
        await UseClusterAsync(configure: static options => options.Topic("results"));
        Builder.AddSluice();
        App.MapEvents("orders", events => events.On(ForwardAsync, "shop.paid"));
        App.MapTopic("results", (string _, Headers headers) =>
            See($"{headers.GetString("ce_type") ?? "untyped"} {headers.GetString("content-type") is not null}"));
        await App.StartAsync(Token);

        const string Envelope = """{"specversion":"1.0","type":"shop.paid","data":{"order":1}}""";
        await SendAsync(Envelope, Structured, "ce_type=shop.paid");
        await SendAsync(Envelope, Structured);

        string[] seen = await SeenAsync(4);
        Assert.StartsWith("shop.paid", seen[0], StringComparison.Ordinal);
        Assert.Equal(["Note False", "untyped False"], [seen[1], seen[3]]);

        async Task ForwardAsync(Paid paid, Headers headers)
        {
            await Kafka.ProduceAsync("results", "k", paid, headers, Token);
            await Kafka.ProduceAsync("results", "k", new Note(paid.Order, "thanks"), headers, Token);
        }
    }

    [Fact]
    public async Task An_event_of_another_type_is_a_bad_record_for_a_listener_a_batch_and_a_consumer()
    {
        Testing.TestCluster cluster = await UseClusterAsync();
        Builder.AddSluice();
        App.MapTopic("orders", (Paid paid) => See($"one {paid.Order}")).WithId("one").WithGroup("one").WithDeadLetter();
        App.MapTopic("orders", (IReadOnlyList<Paid> batch) => batch.ToList().ForEach(paid => See($"batch {paid.Order}")))
            .WithId("batch").WithGroup("batch").WithDeadLetter();
        App.MapTopic("orders.one.DLT", (string _) => See("dead one"));
        App.MapTopic("orders.batch.DLT", (string _) => See("dead batch"));
        await App.StartAsync(Token);
        await SendAsync("""{"order":1}""", "event-type=Refunded");
        await SendAsync("""{"order":2}""", "event-type=Paid");

        Assert.Equal(["batch 2", "dead batch", "dead one", "one 2"], (await SeenAsync(4)).Order(StringComparer.Ordinal));
        var refusal = await Assert.ThrowsAsync<DeserializationException>(() => cluster.Topic("orders").ReadAsync<Paid>(Token));
        Assert.Contains("[EventType(\"Refunded\")]", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_kind_of_skip_is_counted_and_a_value_without_a_type_is_warned_of()
    {
        await UseClusterAsync();
        Builder.AddSluice();
        App.MapEvents("orders", events => events.On((Paid paid) => See($"{1 / paid.Order}")).IgnoreOthers()).WithId("skipper")
            .Use(static async (call, next) =>
            {
                if (call.Context.Headers.GetString("careless") is not null) await Record.ExceptionAsync(async () => await next(call));
                else if (call.Value is not Paid { Order: 2 }) await next(call);
            })
            .Configure(static options => (options.Retry.InPlaceAttempts, options.Retry.WhenExhausted) = (1, ExhaustedAction.Skip));
        await App.StartAsync(Token);
        await SendAsync("""{"order":0}""", "event-type=Paid");
        await SendAsync("""{"order":0}""", "event-type=Paid", "careless=yes");
        await SendAsync("""{"order":2}""", "event-type=Paid");
        await SendAsync("""{"order":1}""", "event-type=Shipped");
        await SendAsync("""{"specversion":"1.0","type":"Shipped"}""");
        await SendAsync(null);
        await SendAsync("""{"order":1}""", "event-type=Paid");
        await SeenAsync(1);
        await WaitForHealthAsync("sluice-listener:skipper", HealthStatus.Healthy);

        await SendAsync("""{"order":1}""");
        HealthReportEntry health = await WaitForHealthAsync("sluice-listener:skipper", HealthStatus.Degraded);

        string[] expected = ["failed 1", "filtered 2", "other_type 2", "tombstone 1", "untyped 1"];
        Assert.Equal(expected, (from one in health.Data where one.Key.Contains('.') select $"{one.Key[8..]} {one.Value}").Order());
        Assert.Equal(expected, MeasureSkips("skipper").Order());
        Assert.Equal(7, Get<IListenerRegistry>()["skipper"].Status.Skipped);
        await Until.TrueAsync(() => Warnings.Any(static line => line.Contains("names no type", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Ignoring_other_types_does_not_drop_a_value_without_a_type()
    {
        await UseClusterAsync();
        Builder.AddSluice();
        App.MapEvents("orders", static events => events.On(static (Paid _) => { }).IgnoreOtherTypes()).WithGroup("g").WithDeadLetter();
        App.MapTopic("orders.g.DLT", See);
        await App.StartAsync(Token);
        await SendAsync("shipped", "event-type=Shipped");
        await SendAsync(null);
        await SendAsync("untyped");

        Assert.Equal(["untyped"], await SeenAsync(1));
        Assert.Equal(2, Get<IListenerRegistry>()["orders"].Status.Skipped);
    }

    private static List<string> MeasureSkips(string id)
    {
        List<string> found = [];
        using var meters = new MeterListener();
        meters.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Name == "sluice.listener.skipped") listener.EnableMeasurementEvents(instrument);
        };
        meters.SetMeasurementEventCallback<long>((_, count, tags, _) =>
        {
            Dictionary<string, object?> byName = new(tags.ToArray());
            if (count > 0 && id.Equals(byName["sluice.listener.id"])) found.Add($"{byName["sluice.skip.reason"]} {count}");
        });
        meters.Start();
        meters.RecordObservableInstruments();
        return found;
    }

    private async Task SendAsync(string? value, params string[] headers)
    {
        var all = new Headers(from header in headers let parts = header.Split('=', 2) select new Header(parts[0], parts[1]));
        await Kafka.ProduceAsync("orders", "k", value, all, Token);
    }

    private sealed record Paid(int Order);

    private sealed record OfTenant(string? TenantId, Paid Data);

    private sealed record Note(int Order, string Data);

    private sealed record Wrapped(string Type, Paid Data);
}
