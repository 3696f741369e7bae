using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Xunit;

namespace Sluice.Tests.Client.Serialization;

public sealed class SerdeRegistryTests
{
    private static readonly Order Sample = new("o-1", 9.5m);

    [Fact]
    public void Further_names_of_a_type_can_be_added_only_before_the_registry_is_used()
    {
        var serdes = new SerdeRegistry();
        Assert.Throws<ArgumentNullException>("names", () => serdes.AcceptEventTypes<Order>(null!));
        serdes.Get<string>();
        Assert.Throws<InvalidOperationException>(() => serdes.AcceptEventTypes<Order>("placed"));
    }

    [Fact]
    public void A_type_that_can_hold_any_event_has_no_check() => Assert.All(
        [new SerdeRegistry().CreateEventTypeCheck<ISerde<int>>(), new SerdeRegistry().CreateEventTypeCheck<GroupKind>()], Assert.Null);

    [Fact]
    public void Other_types_are_written_as_JSON()
    {
        ISerde<Order> serde = new SerdeRegistry().Get<Order>();
        Assert.Equal("""{"orderId":"o-1","amount":9.5}""", Text(serde.Serialize(Sample)));
        Assert.Equal(Sample, serde.Deserialize("""{"ORDERID":"o-1","amount":"9.5"}"""u8.ToArray()));
        Assert.Null(serde.DeserializeNull());
        Assert.Throws<FormatException>(() => SerdeRegistry.Default.Get<decimal>().DeserializeNull());
        Assert.Null(SerdeRegistry.Default.Get<decimal?>().DeserializeNull());
    }

    [Fact]
    public void A_JSON_context_changes_nothing_in_the_bytes()
    {
        ISerde<Order> serde = new SerdeRegistry().UseJson(PlainJsonContext.Default).Get<Order>();
        Assert.Equal("""{"orderId":"o-1","amount":9.5}""", Text(serde.Serialize(Sample)));
        Assert.Equal(Sample, serde.Deserialize("""{"ORDERID":"o-1","amount":"9.5"}"""u8.ToArray()));
    }

    [Fact]
    public void The_naming_policy_of_a_JSON_context_applies()
    {
        ISerde<Order> serde = new SerdeRegistry().UseJson(SnakeJsonContext.Default).Get<Order>();
        Assert.Equal("""{"order_id":"o-1","amount":9.5}""", Text(serde.Serialize(Sample)));
        Assert.Equal(Sample, serde.Deserialize(serde.Serialize(Sample)));
    }

    [Fact]
    public void JSON_options_apply_as_they_are()
    {
        var options = new JsonSerializerOptions { WriteIndented = true, IndentSize = 1, NewLine = "\n" };
        ISerde<Order> serde = new SerdeRegistry().UseJson(options).Get<Order>();
        Assert.Equal("{\n \"OrderId\": \"o-1\",\n \"Amount\": 9.5\n}", Text(serde.Serialize(Sample)));
    }

    [Fact]
    public void A_type_that_the_JSON_context_lacks_is_an_error_that_says_what_to_do()
    {
        SerdeRegistry registry = new SerdeRegistry().UseJson(PlainJsonContext.Default);
        var error = Assert.Throws<InvalidOperationException>(registry.Get<Version>);
        Assert.Contains("[JsonSerializable(typeof(Version))]", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_JSON_only_registered_types_work()
    {
        SerdeRegistry registry = new SerdeRegistry().NoJson();
        Assert.Equal([0, 0, 0, 7], registry.Get<int>().Serialize(7));
        var error = Assert.Throws<InvalidOperationException>(registry.Get<Order>);
        Assert.Contains("JSON is turned off", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_added_serde_replaces_the_built_in_one()
    {
        SerdeRegistry registry = new SerdeRegistry().Add(new DecimalTextSerde());
        Assert.Equal("7", Text(registry.Get<int>().Serialize(7)));
    }

    [Fact]
    public void The_nullable_form_of_a_type_with_its_own_serde_is_not_written_as_JSON()
    {
        SerdeRegistry registry = new SerdeRegistry().Add(new MoneySerde());
        var error = Assert.Throws<InvalidOperationException>(registry.Get<Money?>);
        Assert.Contains("none for its nullable type", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_default_registry_cannot_be_changed()
    {
        var error = Assert.Throws<InvalidOperationException>(() => SerdeRegistry.Default.Add(new DecimalTextSerde()));
        Assert.Contains("KafkaClientOptions.Serdes", error.Message, StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(SerdeRegistry.Default.NoJson);
    }

    [Fact]
    public void A_registry_cannot_be_changed_after_its_first_use()
    {
        var registry = new SerdeRegistry();
        registry.Get<string>();
        Assert.Throws<InvalidOperationException>(() => registry.Add(new DecimalTextSerde()));
        Assert.Throws<InvalidOperationException>(() => registry.UseJson(JsonSerializerOptions.Web));
        Assert.Throws<InvalidOperationException>(() => registry.UseJson(PlainJsonContext.Default));
    }

    [Fact]
    public void A_failed_JSON_value_does_not_damage_the_next_one()
    {
        ISerde<object> serde = new SerdeRegistry().Get<object>();
        Assert.ThrowsAny<Exception>(() => serde.Serialize(new { Good = 1, Bad = (Action)(() => { }) }));
        Assert.Equal("""{"good":1}""", Text(serde.Serialize(new { Good = 1 })));
    }

    [Fact]
    public void Nothing_is_allocated_to_write_JSON()
    {
        ISerde<Order> serde = new SerdeRegistry().Get<Order>();
        var writer = new ArrayBufferWriter<byte>();
        long least = long.MaxValue;
        for (int attempt = 1; attempt <= 5; attempt++) // on a busy machine, the runtime sometimes counts a few KB by itself
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            for (int i = 0; i < 2_000; i++)
            {
                writer.ResetWrittenCount();
                serde.Serialize(Sample, writer, SerdeExtensions.Value);
            }

            least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
        }

        Assert.Equal(0, least);
    }

    private static string Text(byte[] bytes) => Encoding.UTF8.GetString(bytes);

    private sealed class DecimalTextSerde : ISerde<int>
    {
        public void Serialize(int data, IBufferWriter<byte> writer, SerializationContext context) =>
            writer.Write(Encoding.UTF8.GetBytes(data.ToString(CultureInfo.InvariantCulture)));

        public int Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context) =>
            int.Parse(data, CultureInfo.InvariantCulture);
    }

    private sealed class MoneySerde : ISerde<Money>
    {
        public void Serialize(Money data, IBufferWriter<byte> writer, SerializationContext context) => writer.Write([(byte)data.Cents]);

        public Money Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context) => new(data[0]);
    }

    private readonly record struct Money(int Cents);
}
