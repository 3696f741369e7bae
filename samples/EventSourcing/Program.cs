using System.Data.Common;
using EventSourcing;
using Samples;
using Sluice;
using Sluice.Outbox;

await using Sample sample = await Sample.StartAsync(args);
using var database = new Database(sample.Database, sample.UsesPostgreSql);
await database.CreateTablesAsync();

WebApplicationBuilder builder = sample.Builder;
builder.Services.AddSingleton(database).AddSingleton<EventLog>().AddSingleton<Summaries>().AddSingleton<Audit>().AddHealthChecks();
builder.AddSluice()
    .AddTopic(OrderEvent.Topic, partitions: 6, configs: topic => topic["retention.ms"] = "-1") // The check reads all events.
    .AddOutbox(options =>
    {
        if (sample.UsesPostgreSql) options.UsePostgreSql(sample.Database);
        else options.UseSqlite(sample.Database);
        options.InboxRetention = TimeSpan.MaxValue; // as long as the topic's
    });

await using WebApplication app = builder.Build();
var log = app.Services.GetRequiredService<EventLog>();
var summaries = app.Services.GetRequiredService<Summaries>();

app.MapPost("/orders/{id:maxlength(100)}/events", async (string id, Change change) =>
{
    try
    {
        return await log.AppendAsync(id, change) is { } objection ? Results.Conflict(objection) : Results.Ok();
    }
    catch (DbException)
    {
        return Results.StatusCode(StatusCodes.Status503ServiceUnavailable); // It may have been committed. The client asks again.
    }
});
app.MapGet("/orders/{id}/events", (string id) => log.ReadAsync(id));
app.MapGet("/orders/{id}", (string id, DateTimeOffset? at) => log.LoadAsync(id, at ?? DateTimeOffset.MaxValue));
app.MapTopic(OrderEvent.Topic, (ConsumeBatch<string, OrderEvent> batch) => summaries.ApplyAsync(batch))
    .WithGroup(Summaries.Group)
    .Configure(listener => listener.Retry.MaxBlockBackoff = TimeSpan.FromSeconds(2));
app.MapHealthChecks("/health");

sample.MapPage(
    app,
    state: async token => new
    {
        Applied = await summaries.CountEventsAsync(),
        summaries.Repeats,
        Outbox = await app.Services.GetRequiredService<IOutbox>().GetStatusAsync(token),
        Committed = await log.CountAsync(),
        Latest = await log.ReadLatestAsync(),
    },
    check: app.Services.GetRequiredService<Audit>().CheckAsync,
    load: (server, token) => Customers.RunAsync(server, app.Configuration.GetValue("rate", sample.UsesPostgreSql ? 500 : 100), token));
await app.RunAsync();
