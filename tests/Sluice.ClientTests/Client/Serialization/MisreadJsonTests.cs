using System.Buffers;
using System.ComponentModel;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Sluice.Serialization.Json;
using Xunit;

namespace Sluice.Tests.Client.Serialization;

/// <summary>JSON is never read as something that it isn't.</summary>
public sealed partial class MisreadJsonTests
{
    internal interface IBooked;

    [Theory]
    [InlineData("""{"id":1,"amount":5,"lines":[]}""", "total", "amount")]
    [InlineData("""{"id":1,"total":5,"items":[]}""", "lines", "items")]
    [InlineData("""{"id":1,"total":5,"lines":[{"name":"a","count":1},{"name":"b","quantity":2}]}""", "count", "quantity")]
    [InlineData("""{"id":1,"total":5,"lines":[{"title":"a","count":1}]}""", "name", "title")]
    public void A_renamed_member_is_refused_at_any_depth_whatever_was_read_before(string json, string missing, string unknown)
    {
        string[] others = ["""{"id":1,"total":5,"lines":[]}""", """{"id":1,"total":5,"lines":[],"more":1}""", """{"id":1}"""];
        foreach (SerdeRegistry serdes in (SerdeRegistry[])[new(), new SerdeRegistry().UseJson(Sales.Default)])
        {
            for (int i = 0; i < 250; i++)
            {
                Assert.Equal(1, Read<Sale>(others[i % others.Length], serdes).Id);
                if (i % 17 != 0) continue;
                string message = Assert.Throws<JsonException>(() => Read<Sale>(json, serdes)).Message;
                Assert.Matches($"SLU2042.*lacks \"{missing}\".*member \"{unknown}\"", message);
            }
        }
    }

    [Fact]
    public void A_missing_and_an_unknown_member_in_different_objects_are_read() =>
        Assert.Equal(0, Read<Sale>("""{"id":1,"lines":[{"name":"a","count":1,"more":1}]}""", new()).Total);

    [Fact]
    public void A_member_may_be_missing_beside_an_unknown_one_if_it_is_nullable_or_has_a_default_or_is_not_read()
    {
        Grown read = Read<Grown>("""{"id":1,"more":1,"first":{"title":"a"}}""", new());
        Assert.Equal((1, null, 2, 3, 0), (read.Id, read.Note, read.Size, read.Level, read.Zero));
    }

    [Fact]
    public void A_renamed_member_without_a_public_setter_or_beside_extension_data_is_refused()
    {
        Assert.Throws<JsonException>(() => Read<Account>("""{"id":1,"sum":5}""", new()));
        Assert.Throws<JsonException>(() => Read<Extended>("""{"id":1,"amount":5}""", new()));
        Assert.Single(Read<Extended>("""{"total":1,"amount":5}""", new()).Rest!);
    }

    [Theory]
    [InlineData("""{"name":"a","count":2}""", """{"name":"a","count":2,"more":{"name":["}\""]}}""", """{"name":"a"}""")]
    [InlineData("""{"name":"a","count":2}""", """ { "ä" : 1, "COUNT" : 2, "name" : "a" }""", """{"$id":"1","name":"a"}""")]
    public void Mixed_versions_of_a_class_allocate_no_more_than_one_version(string own, string grown, string older)
    {
        Assert.Equal(Measure(own, own, own), Measure(own, grown, older));

        static long Measure(params string[] versions)
        {
            ISerde<Line> serde = new SerdeRegistry().Get<Line>();
            byte[][] records = Array.ConvertAll(versions, Encoding.UTF8.GetBytes);
            for (int i = 0; i < 30; i++) serde.Deserialize(records[i % 3]);
            long before = GC.GetAllocatedBytesForCurrentThread();
            for (int i = 0; i < 3000; i++) serde.Deserialize(records[i % 3]);
            return (GC.GetAllocatedBytesForCurrentThread() - before) / 3000;
        }
    }

    [Fact]
    public void The_scanner_accepts_no_JSON_that_the_translator_would_refuse_or_read_otherwise()
    {
        string[] names = ["id", "total", "lines", "name", "count", "COUNT", "co_unt", "c\\u006funt", "a_name_longer_than_a_vector", "$id"];
        string[] texts = ["\"a\"", "\"\\\\\"", "\"\\\",\\\"count\\\":1}\"", "\"[{\""];
        var contracts = new JsonContracts(JsonSerializerOptions.Web, withFields: true);
        JsonShape shape = JsonShape.Create(contracts.Whole.GetTypeInfo<Sale>(), contracts, [])!;
        (var random, int accepted) = (new Random(1), 0);
        for (int i = 0; i < 5000; i++)
        {
            byte[] json = Encoding.UTF8.GetBytes(CreateObject(depth: 0));
            if (!shape.Scanner.Accepts(json)) continue;
            Assert.Equal(Describe(json), Describe(JsonTranslator.Translate(json, shape, contracts.Reading)));
            accepted++;
        }
        Assert.InRange(accepted, 500, 4500);

        string Describe(ReadOnlySpan<byte> json) => JsonSerializer.Serialize(JsonSerializer.Deserialize<Sale>(json, contracts.Reading));

        string CreateObject(int depth) => $"{{{string.Join(random.Next(2) == 0 ? "," : " , ", random.GetItems(names, random.Next(6))
            .Select(name => $"\"{name}\":{CreateValue(name, depth)}"))}}}";

        string CreateValue(string name, int depth) => name switch
        {
            "name" or "$id" => texts[random.Next(texts.Length)],
            "lines" => depth > 1 ? "[]" : $"[{CreateObject(depth + 1)}]",
            _ => $"{random.Next(-9, 99)}",
        };
    }

    [Theory]
    [InlineData("""{"$type":"refund","sum":5}""")]
    [InlineData("""{"$type":2,"sum":5}""")]
    [InlineData("""{"sum":5,"$type":"refund"}""")]
    [InlineData("""{"$type":"refund",/* "amount":1, */"sum":5}""")]
    public void A_renamed_member_of_a_subclass_is_refused_after_records_with_unknown_members(string json)
    {
        SerdeRegistry serdes = new SerdeRegistry().UseJson(new JsonSerializerOptions(JsonSerializerOptions.Web)
        {
            AllowOutOfOrderMetadataProperties = true,
            ReadCommentHandling = JsonCommentHandling.Skip,
        });
        Assert.Equal(new Tip(5), Read<Payment>("""{"$type":2,"amount":5,"more":1}""", serdes));
        Assert.Matches("^SLU2042", Assert.Throws<JsonException>(() => Read<Payment>(json, serdes)).Message);
    }

    [Fact]
    public void State_with_comparers_refuses_a_renamed_member_too()
    {
        var state = (StateSerde<Dictionary<string, Line>>)new SerdeRegistry().GetForState<Dictionary<string, Line>>(new());
        ISerde<Dictionary<string, Line>> serde = state.WithSeed(new(StringComparer.OrdinalIgnoreCase));

        Assert.Equal(2, serde.Deserialize("""{"a":{"name":"a","count":2}}"""u8.ToArray())["A"].Count);
        Assert.Throws<JsonException>(() => serde.Deserialize("""{"a":{"name":"a","quantity":2}}"""u8.ToArray()));
    }

    [Fact]
    public void A_subclass_has_its_name_however_it_is_passed_but_a_key_keeps_its_bytes()
    {
        const string Named = """{"$type":"refund","amount":5}""";
        var refund = new Refund(5);
        var withoutBase = new SerdeRegistry().UseJson(Sales.Default);
        Assert.All(
            [Write(refund, new()), Write<Payment>(refund, new()), Write<object>(refund, new()), Write<IBooked>(refund, new())],
            json => Assert.Equal(Named, json));
        Assert.Equal(Named, Write(refund, withoutBase));
        Assert.Equal((refund, refund), (Read<Payment>(Named, new()), Read<Refund>(Named, withoutBase)));
        Assert.Equal("""{"$type":2,"amount":5}""", Write(new Tip(5), new()));

        var key = new ArrayBufferWriter<byte>();
        new SerdeRegistry().Get<Refund>().Serialize(refund, key, SerdeExtensions.Key);
        Assert.Equal("""{"amount":5}""", Encoding.UTF8.GetString(key.WrittenSpan));
    }

    [Fact]
    public void A_subclass_is_not_read_as_its_sibling()
    {
        Assert.Matches("^SLU2049", Assert.Throws<JsonException>(() => Read<Tip>(Write(new Refund(5), new()), new())).Message);
        Assert.Throws<JsonException>(() => Read<Refund>(Write(new Tip(5), new()), new()));
        Assert.Equal(new Tip(5), Read<Tip>(Write(new Tip(5), new()), new()));
        Assert.Equal(new Tip(5), Read<Tip>("""{"$type":"Shop.Tip, Shop","amount":5}""", new()));
    }

    [Fact]
    public void A_subclass_that_is_listed_without_a_name_is_called_like_its_class_except_in_a_key()
    {
        const string Named = """{"$type":"Dog","breed":"pug"}""";
        var dog = new Dog("pug");
        foreach (SerdeRegistry serdes in (SerdeRegistry[])[new(), new SerdeRegistry().UseJson(Sales.Default)])
        {
            Assert.Equal([Named, Named], [Write(dog, serdes), Write<Pet>(dog, serdes)]);
            Assert.Equal(new Owner(dog), Read<Owner>(Write(new Owner(dog), serdes), serdes));
            Assert.Equal((dog, dog), (Read<Pet>(Named, serdes), Read<Dog>("""{"breed":"pug"}""", serdes)));

            var key = new ArrayBufferWriter<byte>();
            serdes.Get<Pet>().Serialize(dog, key, SerdeExtensions.Key);
            Assert.Equal("""{"breed":"pug"}""", Encoding.UTF8.GetString(key.WrittenSpan));
        }
    }

    [Fact]
    public void A_subclass_that_lists_subclasses_of_its_own_has_the_name_from_its_base_class()
    {
        const string Named = """{"$type":"fee","amount":5}""";

        Assert.Equal([Named, Named], [Write(new Fee(5), new()), Write<object>(new Fee(5), new())]);
        Assert.Equal((new Fee(5), new Fee(5)), (Read<Payment>(Named, new()), Read<Fee>(Named, new())));
        Assert.Equal(new LateFee(5), Read<Fee>(Write(new LateFee(5), new()), new()));
    }

    [Theory]
    [InlineData("""{"name":"a","count":2,"more":1}""", "", 2)]
    [InlineData("""{"name":"a"}""", ""","more":1""", 0)]
    public void A_converter_that_catches_failures_gets_none_for_valid_JSON(string line, string besides, int count)
    {
        var options = new JsonSerializerOptions(JsonSerializerOptions.Web) { Converters = { new Boxes() } };
        SerdeRegistry serdes = new SerdeRegistry().UseJson(options);
        string json = $$"""{"boxed":{{line}},"own":{{line}},"nullable":{{line}},"fixed":{{line}}{{besides}}}""";
        for (int i = 0; i < 3; i++)
        {
            Shipment read = Read<Shipment>(json, serdes);
            Line?[] lines = [read.Boxed.Line, read.Own, read.Nullable?.Line, read.Fixed, Read<Box>(line, serdes).Line];
            Assert.All(lines, one => Assert.Equal(new Line("a", count), one));
        }
    }

    private static T Read<T>(string json, SerdeRegistry serdes) => serdes.Get<T>().Deserialize(Encoding.UTF8.GetBytes(json));

    private static string Write<T>(T value, SerdeRegistry serdes) => Encoding.UTF8.GetString(serdes.Get<T>().Serialize(value));

    internal sealed record Sale(int Id, decimal Total, List<Line> Lines);

    internal sealed record Line(string Name, int Count);

    internal sealed record Grown(int Id, string? Note, int Size = 2)
    {
        public int Level { get; init; } = 3;

        [DefaultValue(0)]
        public int Zero { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int Sparse { get; init; }

        public Line First => new("a", Id);
    }

    internal sealed class Account
    {
        public int Id { get; set; }

        public decimal Balance { get; private set; }
    }

    internal sealed class Extended
    {
        public int Total { get; set; }

        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Rest { get; set; }
    }

    [JsonDerivedType(typeof(Refund), "refund")]
    [JsonDerivedType(typeof(Tip), 2)]
    [JsonDerivedType(typeof(Fee), "fee")]
    internal record Payment(int Amount);

    [JsonDerivedType(typeof(LateFee), "late")]
    internal record Fee(int Amount) : Payment(Amount);

    internal sealed record LateFee(int Amount) : Fee(Amount);

    [JsonDerivedType(typeof(Dog))]
    internal record Pet;

    internal sealed record Dog(string Breed) : Pet;

    internal sealed record Owner(Pet Pet);

    internal readonly record struct Box(Line? Line);

    internal sealed record Shipment(
        Box Boxed, [property: JsonConverter(typeof(Lines))] Line? Own, [property: JsonConverter(typeof(Boxes))] Box? Nullable)
    {
        [JsonConverter(typeof(Lines))]
        public Line? Fixed { get; private set; }
    }

    internal sealed class Lines : JsonConverter<Line>
    {
        public override Line? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            try
            {
                return JsonElement.ParseValue(ref reader).Deserialize<Line>(options);
            }
            catch (JsonException)
            {
                return null;
            }
        }

        public override void Write(Utf8JsonWriter writer, Line value, JsonSerializerOptions options) => throw new NotSupportedException();
    }

    internal sealed class Boxes : JsonConverter<Box>
    {
        public override Box Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(new Lines().Read(ref reader, typeof(Line), options));

        public override void Write(Utf8JsonWriter writer, Box value, JsonSerializerOptions options) => throw new NotSupportedException();
    }

    internal sealed record Refund(int Amount) : Payment(Amount), IBooked;

    internal sealed record Tip(int Amount) : Payment(Amount);

    [JsonSerializable(typeof(Sale))]
    [JsonSerializable(typeof(Owner))]
    [JsonSerializable(typeof(Refund))]
    internal sealed partial class Sales : JsonSerializerContext;
}
