using System.Globalization;
using CouponRace;
using Sluice;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);

// The number of coupons is in the topic's name, because everybody who reads the same log must judge it by the same rules.
string topic = builder.Configuration["topic"] ?? "coupons-30000";
int stock = int.Parse(topic.Split('-')[^1], CultureInfo.InvariantCulture);

await using var kafka = new KafkaClient(builder.Configuration["kafka"] ?? "localhost:9092");
if (builder.Configuration["load"] is { } servers)
    return await new LoadTest(kafka, topic, stock, servers.Split(',')).RunAsync() ? 0 : 1;

// By default, Kafka deletes old records. Here, that would be the claims of the winners.
var keepForever = new Dictionary<string, string> { ["retention.ms"] = "-1", ["retention.bytes"] = "-1" };
await kafka.Admin.EnsureTopicAsync(topic, partitions: 1, configs: keepForever);
var impatient = new ProducerConfig { RequestTimeoutMs = 5000, DeliveryTimeoutMs = 10_000, MaxBlockMs = 5000 }; // users claim again
await using IProducer<string, string> producer = kafka.CreateProducer<string, string>(impatient);
await using IConsumer<string, string> consumer = kafka.CreateConsumer<string, string>();
var race = new Race(producer, consumer, topic, new Judge(stock));

builder.Services.AddHostedService(_ => race);
builder.Services.Configure<HostOptions>(static host => host.ShutdownTimeout = TimeSpan.FromSeconds(1)); // open pages never end
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning); // no lines for each claim
WebApplication app = builder.Build();
app.UseFileServer();

// It is a PUT because a client may repeat it: the answer stays the same.
app.MapPut("/claims/{user}", async (string user, CancellationToken cancellationToken) =>
{
    try
    {
        return Results.Ok(new Answer(await race.ClaimAsync(user, cancellationToken)));
    }
    catch (KafkaException failure)
    {
        return Results.Problem(failure.Message, statusCode: StatusCodes.Status503ServiceUnavailable);
    }
});
app.MapGet("/standing", (CancellationToken cancellationToken) => TypedResults.ServerSentEvents(race.WatchAsync(cancellationToken)));
await app.RunAsync();
return race.ExecuteTask is { IsFaulted: true } ? 1 : 0;
