using Ranking;
using Samples;
using Sluice;
using Sluice.Streams;

await using Sample sample = await Sample.StartAsync(args);
WebApplicationBuilder builder = sample.Builder;
builder.AddSluice()
    .AddTopic(Order.Topic, partitions: 6, configs: static topic => topic["cleanup.policy"] = "compact,delete")
    .AddTopic(Tally.Topic, partitions: 1, configs: static topic =>
    {
        topic["cleanup.policy"] = "compact";
        topic["segment.bytes"] = "4000000"; // Each start reads the whole topic, and the active segment is never compacted.
    })
    .AddTable<int, Tally>(Tally.Topic)
    .AddProducer<string, Order>(configure: static config =>
    {
        // If the buffer is full or the broker is away, callers are soon told to try again.
        config.MaxBlockMs = 1000;
        config.RequestTimeoutMs = 5000;
        config.DeliveryTimeoutMs = 10_000;
    });

WebApplication app = builder.Build();

// The instances divide the partitions of the orders among them. Each of them reads all tallies, so each can serve the ranking.
IStreamsApplication counting = app.MapStreams("ranking", Counting.Define, options =>
{
    options.StateDirectory = sample.StateDirectory;
    options.Consumer.SessionTimeoutMs = 6000; // how long the partitions of a killed instance wait
    options.PaceTimeout = TimeSpan.Zero; // its timers go by the clock, so no instance needs to wait for another
});
var board = new Scoreboard(app.Services.GetRequiredService<ITable<int, Tally>>(), counting, TimeProvider.System);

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
