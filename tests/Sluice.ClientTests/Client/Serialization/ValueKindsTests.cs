using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Avro.Generic;
using Avro.Specific;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Sluice.Tests.Client.SchemaRegistry;
using Xunit;

namespace Sluice.Tests.Client.Serialization;

/// <summary>Whatever is passed as a key or value, its data is written, or the call says what to do.</summary>
public sealed partial class ValueKindsTests
{
    private const string PaidJson = """{"order":1,"amount":9.5}""";

    private static readonly Paid Payment = new(1, 9.5m);

    public static TheoryData<bool> WithAndWithoutContext => [false, true];

    [Theory]
    [MemberData(nameof(WithAndWithoutContext))]
    public void A_value_is_written_as_what_it_is(bool withContext)
    {
        SerdeRegistry serdes = Create(withContext);
        Assert.Equal(PaidJson, Write<IShopEvent>(Payment, serdes));
        Assert.Equal(PaidJson, Write<ShopEvent>(Payment, serdes));
        Assert.Equal(PaidJson, Write<object>(Payment, serdes));
        Assert.Equal("""{"breed":"pug","name":"Rex"}""", Write<Animal>(new Dog("Rex", "pug"), serdes));
        Assert.Equal("""{"name":"Rex"}""", Write(new Animal("Rex"), serdes));
        Assert.Equal($"[{PaidJson},null]", Write<List<IShopEvent?>>([Payment, null], serdes));
        Assert.Equal($$"""{"body":{{PaidJson}}}""", Write(new Envelope(Payment), serdes));
    }

    [Theory]
    [MemberData(nameof(WithAndWithoutContext))]
    public void A_subclass_within_a_value_is_refused_if_its_declared_class_would_cut_it(bool withContext)
    {
        SerdeRegistry serdes = Create(withContext);
        Assert.Equal("""[{"name":"Rex"},{"name":"Tom"}]""", Write<Animal[]>([new Animal("Rex"), new Stray("Tom")], serdes));
        AssertRefused("JsonDerivedType(typeof(Dog)", () => Write<Animal[]>([new Dog("Rex", "pug")], serdes));
    }

    [Theory]
    [MemberData(nameof(WithAndWithoutContext))]
    public void Public_fields_and_tuples_are_written_and_read(bool withContext)
    {
        SerdeRegistry serdes = Create(withContext);
        Assert.Equal("""{"item1":1,"item2":"a"}""", Write((1, "a"), serdes));
        Assert.Equal("""{"name":"a","count":2}""", Write(new Mixed { Name = "a", Count = 2 }, serdes));
        Assert.Equal((1, "a"), serdes.Get<(int, string)>().Deserialize("""{"item1":1,"item2":"a"}"""u8.ToArray()));
    }

    [Fact]
    public void A_type_that_the_context_lacks_is_not_written_as_its_interface() =>
        AssertRefused("[JsonSerializable(typeof(Named))]", () => Write<IShopEvent>(new Named(1), Create(withContext: true)));

    [Fact]
    public void The_generated_code_of_a_context_still_writes_ordinary_types() =>
        Assert.Equal(PaidJson, Write(Payment, new SerdeRegistry().UseJson(OnlyCode.Default)));

    [Fact]
    public void What_an_interface_adds_or_hides_still_counts() =>
        Assert.Equal("""{"id":1,"kind":"Named"}""", Write<INamed>(new Named(1)));

    [Theory]
    [MemberData(nameof(WithAndWithoutContext))]
    public void The_attributes_of_the_declared_type_count_for_overrides(bool withContext) =>
        Assert.Equal("""{"day":"Monday","id":"1"}""", Write<Login>(new WebLogin(), Create(withContext)));

    [Theory]
    [InlineData("abc", "\"abc\"")]
    [InlineData(42, "42")]
    [InlineData(true, "true")]
    public void A_text_or_number_that_is_passed_as_object_can_be_read_as_object(object value, string json)
    {
        ISerde<object> serde = new SerdeRegistry().Get<object>();
        Assert.Equal(json, Assert.IsType<JsonElement>(serde.Deserialize(serde.Serialize(value))).GetRawText());
    }

    [Fact]
    public void What_loses_nothing_is_not_refused()
    {
        IEnumerable<IGrouping<int, int>> groups = Enumerable.Range(1, 1).GroupBy(number => -number);
        Assert.Equal("""[{"key":-1,"items":[1]}]""", Write(groups.Select(group => new { group.Key, Items = group })));
        AssertRefusedAlsoAsObject("Dictionary", groups);
        Assert.Equal("""{"took":{"seconds":1,"nanos":0}}""", Write(new { Took = new Duration { Seconds = 1 } }));
        Assert.Equal("""[{"name":"Tom"}]""", Write<Animal[]>([new Cat("Tom")]));
        Assert.Equal("""{"id":1}""", Write(new Watched(1) { OnChange = () => { } }));
    }

    [Fact]
    public void A_property_that_hides_another_is_not_cut_off() =>
        AssertRefused("lack \"name\"", () => Write<Animal[]>([new Numbered { Name = 7 }]));

    [Fact]
    public void Types_that_name_their_subtypes_keep_their_discriminator() =>
        Assert.Equal("""{"$type":"circle","radius":2}""", Write<Shape>(new Circle(2)));

    [Fact]
    public void A_field_may_have_the_name_of_its_property() => Assert.Equal("""{"count":3}""", Write(new Shown { count = 3 }));

    [Fact]
    public void An_event_without_data_is_an_empty_object() => Assert.Equal("{}", Write<IShopEvent>(new Ping()));

    [Fact]
    public void Objects_that_contain_each_other_fail_only_their_call()
    {
        var loop = new Link();
        loop.Next = loop;
        Assert.Throws<JsonException>(() => Write<IShopEvent>(loop));
    }

    [Fact]
    public void What_stands_in_the_wrong_place_is_refused()
    {
        AssertRefusedAlsoAsObject("Pass a key", new Headers().Add("a", "b"));
        AssertRefusedAlsoAsObject("Pass a key", new List<Header>());
        AssertRefusedAlsoAsObject("Pass a key", CancellationToken.None);
        AssertRefusedAlsoAsObject("whole record", new ProducerRecord<string, string>("t", "k", "v"));
        AssertRefusedAlsoAsObject("Await it", Task.FromResult(Payment));
        AssertRefusedAlsoAsObject("byte[]", ByteString.CopyFromUtf8("abc"));
    }

    [Fact]
    public void What_JSON_would_not_hold_is_refused()
    {
        using var stream = new MemoryStream([1]);
        AssertRefusedAlsoAsObject("Read its content", stream);
        AssertRefusedAlsoAsObject("ProtobufSerde", new Duration { Seconds = 1 });
        AssertRefusedAlsoAsObject("AvroSerde", new AvroOrder());
        AssertRefusedAlsoAsObject("AvroSerde", new GenericRecord((Avro.RecordSchema)new AvroOrder().Schema));
        AssertRefusedAlsoAsObject("ToString()", Newtonsoft.Json.Linq.JObject.Parse("""{"a":1}"""));
        AssertRefusedAlsoAsObject("ToString()", new StringBuilder("abc"));
        AssertRefusedAlsoAsObject("no public properties", new Secretive(1));
        AssertRefusedAlsoAsObject("not Total", new Page { Total = 3 });
        AssertRefused("ProtobufSerde", () => Write<IMessage>(new Duration()));
        AssertRefused("AvroSerde", () => Write<ISpecificRecord>(new AvroOrder()));
        AssertRefused("ToString()", () => Write(new { Sum = (BigInteger?)BigInteger.One }));
        AssertRefused("Read its content", () => Write(new { File = (Stream)stream }));
        AssertRefused("Await it", () => Write(new { Result = Task.FromResult(1) }));
    }

    private static SerdeRegistry Create(bool withContext) => withContext ? new SerdeRegistry().UseJson(Kinds.Default) : new();

    private static string Write<T>(T value, SerdeRegistry? serdes = null) =>
        Encoding.UTF8.GetString((serdes ?? new()).Get<T>().Serialize(value));

    private static void AssertRefused(string advice, Func<string> write) =>
        Assert.Contains(advice, Assert.Throws<InvalidOperationException>(write).Message, StringComparison.Ordinal);

    private static void AssertRefusedAlsoAsObject<T>(string advice, T value)
    {
        AssertRefused(advice, () => Write(value));
        AssertRefused(advice, () => Write<object>(value!));
    }

    internal interface IShopEvent;

    internal interface INamed
    {
        string Kind => GetType().Name;

        [JsonIgnore]
        string Secret { get; }
    }

    internal abstract record ShopEvent : IShopEvent;

    internal sealed record Paid(int Order, decimal Amount) : ShopEvent;

    internal sealed record Ping : IShopEvent;

    internal sealed record Named(int Id, string Secret = "s") : INamed, IShopEvent;

    internal sealed record Envelope(IShopEvent Body);

    internal record Animal(string Name);

    internal sealed record Dog(string Name, string Breed) : Animal(Name);

    internal sealed record Stray(string Name) : Animal(Name);

    internal sealed record Cat(string Name) : Animal(Name)
    {
        public int Letters => Name.Length;
    }

    internal sealed record Numbered() : Animal("")
    {
        public new int Name { get; init; }
    }

    internal sealed record Watched(int Id)
    {
        public Action? OnChange;
    }

    internal abstract class Login
    {
        [JsonIgnore]
        public abstract string Password { get; }

        [JsonConverter(typeof(JsonStringEnumConverter<DayOfWeek>))]
        public abstract DayOfWeek Day { get; }

        [JsonNumberHandling(JsonNumberHandling.WriteAsString)]
        public abstract long Id { get; }
    }

    internal sealed class WebLogin : Login
    {
        public override long Id => 1;

        public override DayOfWeek Day => DayOfWeek.Monday;

        public override string Password => "secret";
    }

    [JsonDerivedType(typeof(Circle), "circle")]
    internal abstract record Shape;

    internal sealed record Circle(int Radius) : Shape;

    internal sealed class Link : IShopEvent
    {
        public IShopEvent? Next { get; set; }
    }

    internal sealed class Mixed
    {
        public int Count;

        public string? Name { get; set; }
    }

    internal sealed class Shown
    {
#pragma warning disable IDE1006 // Applications have such names.
        public int count;
#pragma warning restore IDE1006

        public int Count => count;
    }

    internal sealed class Secretive(int id)
    {
        internal int Id { get; } = id;
    }

    internal sealed class Page : List<int>
    {
        public int Total { get; init; }
    }

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(object))]
    [JsonSerializable(typeof(ShopEvent))]
    [JsonSerializable(typeof(Paid))]
    [JsonSerializable(typeof(Envelope))]
    [JsonSerializable(typeof(List<IShopEvent>))]
    [JsonSerializable(typeof(Animal[]))]
    [JsonSerializable(typeof(Dog))]
    [JsonSerializable(typeof(Stray))]
    [JsonSerializable(typeof(Mixed))]
    [JsonSerializable(typeof(Login))]
    [JsonSerializable(typeof(WebLogin))]
    [JsonSerializable(typeof((int, string)))]
    internal sealed partial class Kinds : JsonSerializerContext;

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Serialization)]
    [JsonSerializable(typeof(Paid))]
    internal sealed partial class OnlyCode : JsonSerializerContext;
}
