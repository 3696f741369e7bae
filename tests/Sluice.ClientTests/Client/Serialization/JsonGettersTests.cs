using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Sluice.Serialization.Json;
using Xunit;

namespace Sluice.Tests.Client.Serialization;

/// <summary>A getter either passes its field on and is read back, or a reader refuses the value that it would lose.</summary>
public sealed class JsonGettersTests
{
    [Fact]
    public void A_value_that_a_getter_has_made_from_a_hidden_field_is_not_passed_over()
    {
        AssertRefused<OnlyValues>("""{"lines":["a"]}""", "Lines");
        AssertRefused<Greeting>("""{"text":"Dear Kim"}""", "Text");
        AssertRefused<OtherItems>("""{"names":["a"]}""", "Names");
        AssertRefused<Indexed>("""{"id":1,"lines":["a"]}""", "Lines");
    }

    [Fact]
    public void Such_a_value_is_read_if_the_object_has_it()
    {
        Assert.Equal(1, Read<Indexed>("""{"id":1,"lines":[]}""").Id);
        Assert.Equal([2], Read<Filtering>("""{"prices":[2]}""").Prices);
    }

    [Fact]
    public void Views_copies_and_defaults_are_read_and_what_is_computed_from_them_is_not() =>
        Assert.Equal(2, Read<Views<string>>("""{"view":["a"],"copy":["b"],"created":["c"],"count":9}""").Count);

    [Fact]
    public void A_setter_that_changes_the_field_of_an_earlier_getter_does_not_change_what_is_read() =>
        Assert.Equal(1, Read<Counting>("""{"version":1,"name":"a"}""").Version);

    [Fact]
    public void A_getter_is_tried_only_in_fields_that_can_hold_its_value_and_belong_to_no_other_member()
    {
        Assert.Equal("Count:_count Total:_spare Cents: Raw:_cents Bytes:_cents Thing:", FindPlaces<Scalars>());
        Assert.Equal("Open:_open All:_open,_lines Last: Sorted:<Sorted>k__BackingField First:", FindPlaces<Collections>());

        static string FindPlaces<T>()
        {
            var contracts = new JsonContracts(JsonSerializerOptions.Web, withFields: true);
            return string.Join(' ', new JsonReadBack(contracts.Whole.GetTypeInfo<T>(), contracts).Unset
                .Select(static getter => $"{getter.Member.Name}:{string.Join(',', getter.Fields.Select(static field => field.Name))}"));
        }
    }

    [Fact]
    public void A_computed_value_is_passed_over_unless_a_private_field_has_data_or_cannot_be_seen()
    {
        const string Json = """{"price":2,"total":9}""";
        var blind = new JsonContracts(JsonSerializerOptions.Web, withFields: true) { SeesPrivateParts = false };

        Assert.Equal((4, 7), (Read<Doubling>(Json).Total, Read<Deferring>(Json).Total));
        Assert.Throws<KafkaException>(() => JsonSerializer.Deserialize<Doubling>(Json, blind.Reading));
    }

    [Fact]
    public void A_field_that_two_getters_show_has_its_value_before_the_callback_of_the_application_runs() =>
        Assert.Equal(5, Read<Twice>("""{"one":5,"other":5}""").Seen);

    [Fact]
    public void A_value_that_cannot_be_read_is_passed_over_only_if_the_object_has_it()
    {
        Assert.Equal(2, Read<OrdinaryClasses.Labelled>("""{"version":"v2"}""").Version);
        AssertRefused<OrdinaryClasses.Labelled>("""{"version":"v3"}""", "Version");
        Assert.Equal(new Circle(1), Read<Drawing>("""{"shape":{"radius":1}}""").Shape);
        AssertRefused<Drawing>("""{"shape":{"radius":2}}""", "Shape");
        AssertRefused<JsonReadBackTests.Counted>("""{"unit":5}""", "Unit");
    }

    [Fact]
    public void Bad_data_in_a_member_without_a_setter_fails_as_it_would_with_one()
    {
        Assert.Equal(5, Read<Drawing>("""{"size":"5"}""").Size);
        Assert.Throws<JsonException>(() => Read<Drawing>("""{"size":5}"""));
        Assert.Throws<FormatException>(() => Read<Drawing>("""{"size":"large"}"""));
        Assert.Throws<JsonException>(() => Read<Drawing>("""{"layer":"top"}"""));
    }

    [Fact]
    public void Options_that_ignore_read_only_properties_read_those_that_a_condition_has_written()
    {
        SerdeRegistry serdes = new SerdeRegistry().UseJson(new JsonSerializerOptions { IgnoreReadOnlyProperties = true });
        Conditional read = serdes.Get<Conditional>().FromText("""{"Id":1,"Other":2}""");

        Assert.Equal((1, 0), (read.Id, read.Other));
    }

    private static T Read<T>(string json) => new SerdeRegistry().Get<T>().Deserialize(Encoding.UTF8.GetBytes(json));

    private static void AssertRefused<T>(string json, string member) =>
        Assert.Matches($"SLU2043.*value of {member}", Assert.Throws<KafkaException>(() => Read<T>(json)).Message);

    internal sealed class Filtering
    {
        private readonly List<decimal> _prices = [];

        public IReadOnlyList<decimal> Prices => [.. _prices.Where(static price => price > 0)];
    }

    internal sealed class OnlyValues
    {
        private readonly Dictionary<int, string> _lines = [];

        public IEnumerable<string> Lines => _lines.Values;
    }

    internal sealed class Greeting
    {
        private readonly string _name = "";

        public string Text => $"Dear {_name}";
    }

    internal sealed class OtherItems
    {
        private readonly List<string> _names = [];

        public IReadOnlyList<object> Names => _names;
    }

    internal sealed class Views<T>
    {
        private readonly List<T> _viewed = [], _copied = [];
        private List<T>? _late;

        public IReadOnlyList<T> View => _viewed.AsReadOnly();
        public IReadOnlyList<T> Copy => [.. _copied];
        public List<T> Created => _late ??= [];
        public int Count => _viewed.Count + _copied.Count;
    }

    internal sealed class Counting
    {
        private int _changes;

        public int Version => _changes;
        public string? Name { get; set => (field, _changes) = (value, _changes + 1); }
    }

    internal sealed class Indexed
    {
        private readonly Dictionary<int, string> _byId = [];

        public int Id { get; set; }
        public Dictionary<int, string>.ValueCollection Lines => _byId.Values;
    }

    internal sealed class Scalars(int id)
    {
        private readonly int _count = 1, _spare = 2;
        private readonly long _cents = 3;
        private readonly Uri _address = new("urn:a");
        private long _size;

        public int Id { get; } = id;
        [JsonIgnore]
        public int Secret { get; set; }
        public string Size { get => $"{_size}"; set => _size = value.Length; }
        public int Count => _count + 1;
        public int Total => _spare * 2;
        public string Cents => $"{_cents}";
        public long Raw => _cents + 1;
        public long Bytes => _size + 1;
        public object Thing => _address;
    }

    internal sealed class Collections
    {
        private readonly List<int> _open = [], _lines = [];
        private List<long> _items = [];

        public List<long> Items { get => [.. _items.Order()]; set => _items = value; }
        public List<int> Open => _open.FindAll(int.IsPositive);
        public IEnumerable<int> All => _open.Concat(_lines);
        public IEnumerable<long> Last => _items.TakeLast(1);
        public List<string> Sorted { get => [.. field.Order()]; } = [];
        public IEnumerable<string> First => Sorted.Take(1);
    }

    internal sealed class Doubling
    {
        [JsonInclude]
        public int Price = 1;

        public int Total => 2 * Price;
    }

    internal sealed class Deferring
    {
        private readonly Lazy<int> _total = new(7);

        [JsonIgnore]
        private readonly int _spare = 1;

        public int Price { get; set; }
        public int Total => _total.Value;

        public int Peek() => _spare;
    }

    internal sealed class Twice : IJsonOnDeserialized
    {
        private readonly int _raw = 1;

        public int One => _raw;
        public int Other => _raw;
        [JsonIgnore]
        public int Seen { get; set; }

        public void OnDeserialized() => Seen = _raw;
    }

    internal interface IShape;

    internal sealed record Circle(int Radius) : IShape;

    internal sealed class Drawing
    {
        public IShape Shape { get; } = new Circle(1);
        [JsonConverter(typeof(Digits))]
        public int Size { get; }
        public int Layer { get; }
    }

    internal sealed class Digits : JsonConverter<int>
    {
        public override int Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            int.Parse(reader.GetString()!, provider: null);

        public override void Write(Utf8JsonWriter writer, int value, JsonSerializerOptions options) => writer.WriteStringValue($"{value}");
    }

    internal sealed class Conditional
    {
        public int Id { get; }
        public int Other { get; }

        public bool ShouldSerializeId() => Id > 0;
    }
}
