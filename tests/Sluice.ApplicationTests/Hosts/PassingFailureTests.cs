using System.Buffers;
using System.Text;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Sluice.Hosting;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>What happens when a deserializer fails, and the record may be good.</summary>
public sealed class PassingFailureTests : TestHost
{
    private const string Check = "sluice-listener:orders";

    private readonly MoodySerde _serde = new();
    private TestCluster _cluster = null!;

    private ListenerStatus Status => Get<IListenerRegistry>().Listeners[0].Status;

    [Theory]
    [InlineData("http", "Retry:WhenExhausted=Skip", false)]
    [InlineData("memory", "Retry:WhenExhausted=DeadLetter", true)]
    [InlineData("unknown", "Retry:WhenExhausted=Skip", false)]
    [InlineData("unknown", "Retry:WhenExhausted=DeadLetter", true)]
    [InlineData("io", "IsShareGroup=true", false)]
    [InlineData("unknown", "IsShareGroup=true", true)]
    [InlineData("format", "Retry:WhenExhausted=BlockPartition", false)]
    [Trait("Category", "Slow")]
    public async Task Records_wait_until_the_deserializer_works_again(string failure, string setting, bool isBatch)
    {
        await PrepareAsync("a", "b", "c");
        Set($"Kafka:Listeners:orders:{setting}");
        _serde.Failure = SerdeFailures.ByName[failure];
        if (isBatch) App.MapTopic("orders", (IReadOnlyList<Ticket> tickets) => tickets.ToList().ForEach(ticket => See(ticket.Text)));
        else App.MapTopic("orders", (Ticket ticket) => See(ticket.Text));
        await App.StartAsync(Token);
        await Until.TrueAsync(() => Status.Blocked.Count == 1);
        await WaitForHealthAsync(Check, HealthStatus.Degraded);

        _serde.Failure = null;

        string[] seen = await SeenAsync(3);
        Assert.Equal(["a", "b", "c"], setting == "IsShareGroup=true" ? seen.Order() : seen.AsEnumerable());
        await WaitForHealthAsync(Check, HealthStatus.Healthy);
        Assert.Equal(0, Status.DeadLettered);
    }

    [Fact]
    public async Task A_record_in_a_retry_topic_is_deserialized_again_as_one_of_its_source()
    {
        await PrepareAsync("a");
        App.MapTopic("orders", (Ticket ticket, MessageContext context) =>
        {
            if (context.Attempt == 1) throw _serde.Failure = SerdeFailures.ByName["unknown"];
            See($"{ticket.Text} {ticket.Topic} {context.Topic}");
        }).WithRetry(1, TimeSpan.Zero).WithDeadLetter();
        await App.StartAsync(Token);
        await Until.TrueAsync(() => Status.Blocked.Count == 1);

        _serde.Failure = null;

        Assert.Equal(["a orders orders.g.retry.0ms"], await SeenAsync(1));
    }

    [Theory]
    [InlineData("end")]
    [InlineData("json")]
    [InlineData("refused")]
    [InlineData("unknown")]
    [Trait("Category", "Slow")]
    public async Task What_parsers_throw_or_the_application_vouches_for_makes_a_dead_letter(string failure)
    {
        await PrepareAsync("a");
        _serde.Failure = SerdeFailures.ByName[failure];
        App.MapTopic("orders", static (Ticket _) => { }).WithDeadLetter()
            .Configure(static options => options.Retry.ShouldRetry = static cause => cause is not InvalidOperationException);
        await App.StartAsync(Token);

        await Until.TrueAsync(() => Status.DeadLettered == 1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Slow")]
    public async Task A_listener_whose_deserializer_cannot_get_ready_is_degraded_and_goes_on_afterwards(bool isShareGroup)
    {
        await PrepareAsync("a");
        _serde.Failure = new Unprepared();
        App.MapTopic("orders", (Ticket ticket) => See(ticket.Text)).Configure(options => options.IsShareGroup = isShareGroup);
        await App.StartAsync(Token);
        await Until.TrueAsync(() => Status.LastError is HttpRequestException && (isShareGroup || Status.LagTime > TimeSpan.Zero));
        Assert.Contains("can't read", (await WaitForHealthAsync(Check, HealthStatus.Degraded)).Description, StringComparison.Ordinal);

        _serde.Failure = null;

        Assert.Equal(["a"], await SeenAsync(1));
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(3), Token);
        await WaitForHealthAsync(Check, HealthStatus.Healthy);
    }

    [Fact]
    public async Task Code_of_the_application_that_fails_inside_the_JSON_serde_makes_no_dead_letter()
    {
        await PrepareAsync("no JSON", "{}", """{"number":"1"}""");
        App.MapTopic("orders", static (Card _) => { }).WithDeadLetter();
        await App.StartAsync(Token);

        await Until.TrueAsync(() => Status.Blocked.Count == 1 || Status.DeadLettered == 3);
        Assert.Equal(2, Status.DeadLettered);
    }

    [Fact]
    public async Task A_transactional_processor_tries_the_record_again()
    {
        await PrepareAsync("a", "b");
        _serde.Failure = SerdeFailures.ByName["io"];
        await using var processor = Kafka.CreateTransactionalProcessor<string, Ticket, string, string>(
            new ConsumerConfig { GroupId = "x", AutoOffsetReset = AutoOffsetReset.Earliest }, new ProducerConfig { TransactionalId = "x" });
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        Task running = processor.RunAsync(["orders"], (batch, _, _) =>
        {
            foreach (ConsumeResult<string, Ticket> record in batch) See(record.Value!.Text);
            return default;
        }, null, stop.Token);
        await Until.TrueAsync(() => running.IsCompleted || !Warnings.IsEmpty);
        Assert.False(running.IsCompleted);

        _serde.Failure = null;

        Assert.Equal(["a", "b"], await SeenAsync(2));
        await stop.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    private async Task PrepareAsync(params string[] values)
    {
        _cluster = await UseClusterAsync();
        Set("Kafka:Consumer:FetchMaxWaitMs=50", "Kafka:Listeners:orders:GroupId=g", "Kafka:Listeners:orders:Retry:MaxBlockBackoff=20ms");
        Builder.AddSluice().AddSerde(_serde);
        await using KafkaClient client = _cluster.CreateClient();
        foreach (string value in values) await client.ProduceAsync("orders", value, Token);
        await client.Admin.AlterConfigAsync(
            ConfigTarget.Group("g"), [ConfigChange.Set("share.auto.offset.reset", "earliest")], cancellationToken: Token);
    }

    private sealed record Ticket(string Text, string Topic);

    private sealed class Card(string number)
    {
        public string Number { get; } = number.Length == 0 ? number : throw new InvalidOperationException("The key vault is sealed.");
    }

    private sealed class MoodySerde : ISerde<Ticket>
    {
        private volatile Exception? _failure;

        public Exception? Failure { get => _failure; set => _failure = value; }

        public void Serialize(Ticket data, IBufferWriter<byte> writer, SerializationContext context) => throw new NotSupportedException();

        public Ticket Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context) =>
            Failure is { } failure ? throw failure : new Ticket(Encoding.UTF8.GetString(data), context.Topic);
    }

    private sealed class Unprepared() : NotReadyException(new Error(ErrorCode.ResourceNotFound, "SLU7012", "The schema isn't loaded."))
    {
        public override Task PrepareAsync(CancellationToken cancellationToken = default) => throw new HttpRequestException("401");
    }
}
