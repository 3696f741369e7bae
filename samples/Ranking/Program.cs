using Ranking;
using Samples;
using Sluice;

await using Sample sample = await Sample.StartAsync(args);
WebApplicationBuilder builder = sample.Builder;
builder.AddSluice()
    .AddTopic(Order.Topic, partitions: 6, configs: static topic => topic["cleanup.policy"] = "compact,delete")
    .AddProducer<string, Order>(configure: static config =>
    {
        // If the buffer is full or the broker is away, callers are soon told to try again.
        config.MaxBlockMs = 1000;
        config.RequestTimeoutMs = 5000;
        config.DeliveryTimeoutMs = 10_000;
    });

WebApplication app = builder.Build();
var board = new Scoreboard(TimeProvider.System);

// The scores are only in memory. So each process has a new group, which gets all partitions and starts at the oldest order that may count.
app.MapTopic(Order.Topic, (ConsumeBatch<string, Order> orders) => board.Apply(orders))
    .WithGroup($"ranking-{Guid.NewGuid():N}")
    .Configure(static listener => listener.Consumer.Set("auto.offset.reset", $"by_duration:PT{Scoreboard.ReplaySeconds}S"));

app.MapGet("/ranking", board.GetStanding);
app.MapPut("/orders/{id:maxlength(64)}", static async (string id, Order order, IProducer<string, Order> orders, HttpResponse response) =>
{
    if (order.FindProblem(DateTimeOffset.UtcNow) is { } problem) return Results.BadRequest(problem);
    try
    {
        await orders.ProduceAsync(Order.Topic, key: id, order);
        return Results.Accepted();
    }
    catch (KafkaException failure)
    {
        response.Headers.RetryAfter = "1";
        return Results.Problem(failure.Message, statusCode: StatusCodes.Status503ServiceUnavailable);
    }
});

sample.MapPage(
    app,
    state: _ => Task.FromResult(board.GetStanding()),
    check: new Check(app.Services.GetRequiredService<KafkaClient>(), board).RunAsync,
    load: Shoppers.RunAsync);
await app.RunAsync();
