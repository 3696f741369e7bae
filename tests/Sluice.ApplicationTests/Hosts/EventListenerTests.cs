using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Sluice.Hosting;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>Middleware, and topics with several types of events.</summary>
public sealed class EventListenerTests : TestHost
{
    [Fact]
    public async Task Each_event_reaches_the_handler_of_its_type_in_order_whoever_has_sent_it()
    {
        await UseClusterAsync();
        Builder.AddSluice();
        App.MapEvents("orders", events => events
            .On(([FromKey] string key, Paid paid) => See($"{key} {paid}"))
            .On<Shipped>((shipped, _, _) => SeeAsync($"{shipped}"))
            .Otherwise((string text) => See($"other {text}")));
        await App.StartAsync(Token);

        await Kafka.ProduceEventAsync("orders", "k", new Paid(1), cancellationToken: Token);
        await Kafka.ProduceEventAsync("orders", "k", new Shipped(2), cancellationToken: Token);
        await SendAsync(3, "__TypeId__", "com.shop.Events$Paid");
        await SendAsync(4, "Message-Type", "Shop.Events.Paid, Shop.Contracts");
        await SendAsync(5, "ce_type", "shop.shipped");
        await SendAsync(6, "ce_type", "bank.Paid");
        await Kafka.ProduceAsync("orders", "plain", Token);

        Assert.Equal(
            [
                "k Paid { Order = 1 }", "Shipped { Order = 2 }", "k Paid { Order = 3 }", "k Paid { Order = 4 }", "Shipped { Order = 5 }",
                """other {"order":6}""", "other plain",
            ],
            await SeenAsync(7));
    }

    [Fact]
    public async Task A_class_has_a_method_for_each_type_and_other_types_are_bad_records()
    {
        await UseClusterAsync();
        Builder.AddSluice().AddListener<Shop>();
        App.MapTopic("orders.g.DLT", ([FromKafkaHeader("sluice-error-message")] string error) => See(error));
        await App.StartAsync(Token);

        await SendAsync(1, "kind", "Paid");
        await SendAsync(2, "kind", "shop.shipped");
        await SendAsync(3, "kind", "Lost\n");

        string[] seen = await SeenAsync(3);
        Assert.Equal(["paid 1 1", "shipped 2"], seen[..2]);
        Assert.Contains("SLU6050 No handler takes the type \"Lost?\"", seen[2], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Handlers_that_no_record_could_tell_apart_stop_the_start()
    {
        Builder.AddSluice();
        App.MapEvents("orders", static events =>
            events.On(static (Paid _) => { }).On(static (Shipped _) => { }, "Paid").On(static () => { }));
        ConfigException failure = await FailToStartAsync();
        Assert.Equal(2, failure.Problems.Count);
        Assert.Contains("Two handlers take the type Paid", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Middleware_surrounds_each_attempt_in_the_scope_of_the_handler_and_can_filter()
    {
        await UseClusterAsync();
        Builder.Services.AddScoped<Tenant>();
        Builder.AddSluice().Use((call, next) => call.Value is Paid { Order: 1 } ? SeeAsync("left out") : next(call));
        App.MapEvents("orders", events => events.IgnoreOthers().On((Paid paid, Tenant tenant, MessageContext context) =>
        {
            See($"{paid.Order} {tenant.Name}");
            if (context.Attempt == 1) throw new IOException();
        })).Use<TenantMiddleware>().Configure(static options => options.Retry.InPlaceBackoff = TimeSpan.Zero);
        await App.StartAsync(Token);

        await Kafka.ProduceEventAsync("orders", "k", new Paid(1), cancellationToken: Token);
        await Kafka.ProduceEventAsync("orders", "k", new Paid(2), new Headers { { "tenant", "acme" } }, Token);

        Assert.Equal(["left out", "2 acme", "disposed", "2 acme", "disposed"], await SeenAsync(5));
    }

    [Fact]
    public async Task Middleware_sees_a_batch_and_can_replace_the_token()
    {
        await UseClusterAsync();
        Builder.AddSluice();
        App.MapTopic("orders", (IReadOnlyList<string> batch, CancellationToken token) => See($"{token.IsCancellationRequested}"))
            .Use((call, next) =>
            {
                See(((ConsumeBatch<Ignore, string>)call.Value!)[0].Value!);
                call.CancellationToken = new CancellationToken(canceled: true);
                return next(call);
            });
        await App.StartAsync(Token);
        await Kafka.ProduceAsync("orders", "a", Token);

        Assert.Equal(["a", "True"], await SeenAsync(2));
    }

    [Fact]
    public async Task A_unit_test_can_call_a_handler_and_see_what_it_has_decided()
    {
        var record = new ConsumeResult<string, Paid> { Topic = "t", Offset = 7, Value = new Paid(1) };
        var context = MessageContext.Create(record, App.Services, attempt: 3, originalTopic: "source");
        await new Shop(See).HandleAsync(record, context, Token);
        Assert.Equal(["paid 1 3"], await SeenAsync(1));
        Assert.Equal((true, 7, "source", 1), (context.IsAcknowledged, context.Offset.Value, context.OriginalTopic, context.DeliveryCount));
        Assert.Same(App.Services, context.Services);

        var plain = new MessageContext();
        plain.DeadLetter("no");
        Assert.Equal((false, "no", 0), (plain.IsAcknowledged, plain.DeadLetterReason, plain.Headers.Count));
    }

    private ValueTask SeeAsync(string text)
    {
        See(text);
        return default;
    }

    private async Task SendAsync(int order, string header, string type) =>
        await Kafka.ProduceAsync("orders", "k", $$"""{"order":{{order}}}""", new Headers { { header, type } }, Token);

    private sealed record Paid(int Order);

    [EventType("shop.shipped")]
    private sealed record Shipped(int Order);

    private sealed class Tenant
    {
        public string? Name { get; set; }
    }

    private sealed class TenantMiddleware(Tenant tenant, Action<string> see) : IListenerMiddleware, IDisposable
    {
        public ValueTask InvokeAsync(ListenerCall call, ListenerDelegate next)
        {
            tenant.Name = call.Context.Headers.GetString("tenant");
            return next(call);
        }

        public void Dispose() => see("disposed");
    }

    [KafkaListener("orders", GroupId = "g", TypeHeader = "kind"), Retry]
    private sealed class Shop(Action<string> see) : IMessageHandler<string, Paid>
    {
        public ValueTask HandleAsync(ConsumeResult<string, Paid> message, MessageContext context, CancellationToken cancellationToken)
        {
            see($"paid {message.Value!.Order} {context.Attempt}");
            context.Ack();
            return default;
        }

        [KafkaHandler]
        public void Handle(Shipped shipped) => see($"shipped {shipped.Order}");
    }
}
