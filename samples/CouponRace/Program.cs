using CouponRace;
using Samples;
using Sluice;

await using Sample sample = await Sample.StartAsync(args);
var store = new CouponStore(sample.Database, sample.UsesPostgreSql);
await store.CreateTablesAsync();

WebApplicationBuilder builder = sample.Builder;
builder.Services.AddSingleton(store);
builder.AddSluice()
    .AddTopic(Claim.Topic, partitions: 12)
    .AddTopic(Decision.Topic, partitions: 1)
    .AddProducer<string, Claim>(configure: static config =>
    {
        config.LingerMs = 10; // fewer and larger requests to the broker

        // If the buffer is full or the broker is away, users are soon told to try again.
        config.MaxBlockMs = 1000;
        config.RequestTimeoutMs = 5000;
        config.DeliveryTimeoutMs = 10_000;
    })
    .AddProducer<string, Decision>()
    .AddListener<CouponIssuer>(static listener =>
    {
        // A commit in the database costs about the same for one claim as for hundreds.
        listener.Batch = new BatchOptions { MaxRecords = 5000, MaxWait = TimeSpan.FromMilliseconds(100) };
        listener.MaxInFlight = 20_000;
        listener.Retry.MaxBlockBackoff = TimeSpan.FromSeconds(2);
    });

WebApplication app = builder.Build();
app.MapCoupons();

// Each instance shows all decisions on its page, so each needs a group of its own.
Decision[] latest = [];
app.MapTopic(Decision.Topic, (IReadOnlyList<Decision> decisions) => { latest = [.. latest.Concat(decisions).TakeLast(6)]; })
    .WithGroup($"coupon-page-{Guid.NewGuid():N}")
    .Configure(static listener => listener.Consumer.AutoOffsetReset = AutoOffsetReset.Latest);

sample.MapPage(
    app,
    state: async _ => new { Coupons = await store.ListLatestAsync(), Decisions = latest },
    check: new Check(app.Services.GetRequiredService<KafkaClient>(), store).RunAsync,
    load: Crowd.RunAsync);
await app.RunAsync();
