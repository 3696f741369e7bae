using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>Listeners read the records of <c>sluice pipe from-postgres</c> as <see cref="Change{T}"/>.</summary>
public sealed class ChangeListenerTests : QueueHost
{
    private const string Insert = """{"before":null,"after":{"id":1,"item_name":"tea"},"source":{"op":"x"},"op":"c","ts_ms":1}""";
    private const string Delete = """{"before":{"id":1},"after":null,"op":"d"}""";

    [Fact]
    public async Task A_listener_gets_the_committed_changes_and_no_tombstones()
    {
        await PrepareAsync();
        await using (var pipe = Other.CreateProducer<string, string?>(new ProducerConfig { TransactionalId = "pipe" }))
        {
            await using (ITransaction<string, string?> killed = await pipe.BeginTransactionAsync(Token))
                await killed.ProduceAsync("orders", "1", Delete, cancellationToken: Token);
            await using ITransaction<string, string?> again = await pipe.BeginTransactionAsync(Token);
            foreach (string? value in (string?[])[Insert, Delete, null, """{"op":"t"}"""])
                await again.EnqueueAsync("orders", "1", value, Token);
            await again.CommitAsync(Token);
        }
        App.MapTopic("orders", (Change<Order> change) => See($"{change.Operation} {change.Before?.Id} {change.After?.ItemName}"))
            .WithGroup("g").Configure(static options => options.Consumer.IsolationLevel = IsolationLevel.ReadUncommitted);

        await App.StartAsync(Token);

        Assert.Equal(["Create  tea", "Delete 1 ", "Truncate  "], await SeenAsync(3));
    }

    [Fact]
    public void A_placeholder_is_named_and_stays_only_in_strings()
    {
        Change<Order> change = Read(
            """{"after":{"id":1,"item_name":"__debezium_unavailable_value","photo":"__debezium_unavailable_value"},"op":"u"}""");

        Assert.Equal(["item_name", "photo"], change.UnavailableColumns);
        Assert.Equal(("__debezium_unavailable_value", null), (change.After!.ItemName, change.After.Photo));
        Assert.Empty(Read(Insert).UnavailableColumns);
    }

    [Theory]
    [InlineData("[]")]
    [InlineData("""["item_name"]""", "item_name")]
    public void The_header_of_a_pipe_tells_a_placeholder_from_a_value_with_the_same_text(string header, params string[] missing)
    {
        Change<Order> change = Read(
            """{"after":{"id":1,"item_name":"__debezium_unavailable_value"},"op":"u"}""",
            new Headers().Add("sluice-unavailable-columns", header));

        Assert.Equal(missing, change.UnavailableColumns);
        Assert.Equal("__debezium_unavailable_value", change.After!.ItemName);
    }

    [Theory]
    [InlineData("""{"op":"c","after":"__debezium_unavailable_value"}""")]
    [InlineData("""{"id":1,"item_name":"tea"}""")]
    [InlineData("""{"op":"m"}""")]
    [InlineData("[1]")]
    [InlineData("\0\0\0\0\u0001")]
    public void A_record_that_is_no_change_is_an_error(string value) => Assert.ThrowsAny<JsonException>(() => Read(value));

    [Fact]
    public void A_change_that_a_test_writes_is_read_back()
    {
        var bytes = new System.Buffers.ArrayBufferWriter<byte>();
        var change = new Change<Order> { Operation = ChangeOperation.Update, After = new() { Id = 1, ItemName = "tea" } };

        SerdeRegistry.Default.Get<Change<Order>>().Serialize(change, bytes, new(MessageComponentType.Value, "orders"));

        Change<Order> read = Read(Encoding.UTF8.GetString(bytes.WrittenSpan));
        Assert.Equal((change.Operation, null, change.After), (read.Operation, read.Before, read.After));
    }

    [Fact]
    public void A_nullable_change_is_refused() => Assert.Throws<InvalidOperationException>(SerdeRegistry.Default.Get<Change<Order>?>);

    private static Change<Order> Read(string value, Headers? headers = null) => SerdeRegistry.Default.Get<Change<Order>>()
        .Deserialize(Encoding.UTF8.GetBytes(value), isNull: false, new(MessageComponentType.Value, "orders", headers));

    public sealed record Order
    {
        public required int Id { get; init; }

        public required string ItemName { get; init; }

        public byte[]? Photo { get; init; }
    }
}
