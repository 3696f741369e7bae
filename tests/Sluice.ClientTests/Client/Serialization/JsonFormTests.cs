using System.Buffers;
using System.Runtime.Serialization;
using System.Text;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;
using Sluice.Serialization.Json;
using Xunit;
using static System.Text.Json.JsonSerializerOptions;
using Stj = System.Text.Json.Serialization;

namespace Sluice.Tests.Client.Serialization;

/// <summary>What each form of JSON makes of the attributes of Newtonsoft.Json and of data contracts.</summary>
public sealed class JsonFormTests
{
    private readonly JsonContracts _keys = new(Web, withFields: true, JsonForm.Plain);

    private JsonContracts Values => _keys.In(JsonForm.Named);

    [Fact]
    public void Names_texts_and_omissions_count_only_in_the_forms_that_rename()
    {
        var order = new Order(Stage.Shipped, DayOfWeek.Monday, DayOfWeek.Friday, null, 0, null, null);
        const string Kept = """{"stage":1,"day":1,"plainDay":5,"note":null,"count":0,"needed":null,"other":null}""";
        const string Renamed = """{"st":"on-its-way","day":"Monday","plainDay":5,"needed":null,"other":null}""";

        Assert.Equal([Kept, Kept, Renamed, Renamed], WriteInAllForms(order));
    }

    [Fact]
    public void The_name_that_an_interface_gives_a_member_is_written_too_unless_the_class_renames_the_member()
    {
        const string Both = """{"id":1,"key":1}""", Renamed = """{"no":1}""";

        Assert.Equal([Both, Both, Renamed, Renamed], WriteInAllForms<INumbered>(new Renumbered(1)));
        Assert.Equal(Both, Write<INumbered>(new Numbered(1), Values));
    }

    [Fact]
    public void A_member_that_a_subclass_of_a_data_contract_does_not_mark_is_refused_where_Newtonsoft_would_lose_it()
    {
        const string Written = """{"more":2,"id":0}""";

        Assert.Equal([Written, Written, "SLU2040", "SLU2040"], WriteInAllForms(new Unmarked { More = 2 }));
        Assert.Equal("""{"id":1}""", Write(new OnlyTaking { More = 1 }, Values));
        AssertRefused("would lose \"note\"", new Emptied());
    }

    [Fact]
    public void A_chosen_private_member_is_written_unless_a_public_one_has_its_name()
    {
        ISerde<Private> serde = new SerdeRegistry().Get<Private>();

        Assert.Equal("""{"shown":1,"_included":3,"hidden":2}""", serde.ToText(new()));
        Assert.Equal(17, serde.FromText("""{"shown":4,"_included":5,"hidden":4}""").Sum());
    }

    [Fact]
    public void A_converter_of_Newtonsoft_on_a_type_is_refused_unless_the_type_has_a_form_in_System_Text_Json()
    {
        AssertRefused("UnixDateTimeConverter))], which", new Converted(1));
        AssertRefused("UnixDateTimeConverter))] on Value", new Holder<Foreign>(default));
        Assert.Equal("""{"value":"One"}""", Write(new Holder<ForeignAndOwn>(default), Values));
        Assert.Equal("""{"value":"One"}""", Write(new Holder<NamedAndOwn>(default), Values));
        Assert.Equal("{}", Write(new Listing(), Values));
    }

    [Theory]
    [InlineData(2, "\"on-its-way\"")]
    [InlineData(4, "\"onitsway\"")]
    [InlineData(8, "\"lost, found\"")]
    [InlineData(3, "\"Paid, on-its-way\"")]
    [InlineData(16, "16")]
    public void An_enum_is_written_and_read_with_the_texts_of_its_members(int number, string json)
    {
        Assert.Equal(json, Write((Marks)number, Values));
        Assert.Equal((Marks)number, Read<Marks>(json));
    }

    [Fact]
    public void Where_private_members_cannot_be_seen_a_value_that_is_a_data_contract_is_refused()
    {
        var blind = new JsonContracts(Web, withFields: true) { SeesPrivateParts = false };

        Assert.Matches("SLU2040.*DynamicDependency", Assert.Throws<InvalidOperationException>(() => Write(new Entity(), blind)).Message);
        Assert.Equal("""{"no":1}""", Write(new Renumbered(1), blind));
        Assert.Equal("""{"id":0}""", Write(new Entity(), new(Web, withFields: true, JsonForm.Plain) { SeesPrivateParts = false }));
    }

    /// <summary>A converter of the application reads with these contracts, and no translator has seen its JSON.</summary>
    [Fact]
    public void Within_a_converter_an_old_name_is_passed_over_only_if_the_new_one_follows_and_can_mean_nothing_else()
    {
        Assert.Equal(2, Read<Renumbered>("""{"id":1,"no":2}""").Id);
        AssertMisnamed<Renumbered>("""{"id":1}""");
        AssertMisnamed<Renumbered>("""{"id":null}""");
        AssertMisnamed<Renumbered>("""{"id":1,"more":1,"no":2}""");
        AssertMisnamed<ForeignAttributesTests.Swapped>("""{"title":"t","name":"n"}""");
        AssertMisnamed<ForeignAttributesTests.Shadowed>("""{"atMs":5,"at":6}""");

        void AssertMisnamed<T>(string json) =>
            Assert.Matches("must be \"[a-z]+\" here", Assert.Throws<System.Text.Json.JsonException>(() => Read<T>(json)).Message);
    }

    [Fact]
    public void Generated_code_may_write_a_type_only_if_it_would_write_the_same()
    {
        Assert.True(Values.ChangesNothing(Values.Whole.GetTypeInfo<Tuple<int>>()));
        Assert.False(Values.ChangesNothing(Values.Whole.GetTypeInfo<Tuple<object>>()));
    }

    private T Read<T>(string json) => System.Text.Json.JsonSerializer.Deserialize<T>(json, Values.Reading)!;

    private static string Write<T>(T value, JsonContracts contracts)
    {
        var writer = new ArrayBufferWriter<byte>();
        new JsonWriting<T>(contracts.Whole.GetTypeInfo<T>(), contracts, findSerde: null, mayIndent: false)
            .Serialize(value, writer, SerdeExtensions.Value);
        return Encoding.UTF8.GetString(writer.WrittenSpan);
    }

    /// <summary>Returns the JSON, or else the id of the error, for each form.</summary>
    private string[] WriteInAllForms<T>(T value) => Array.ConvertAll(Enum.GetValues<JsonForm>(), form =>
        Record.Exception(() => Write(value, _keys.In(form)))?.Message[..7] ?? Write(value, _keys.In(form)));

    private void AssertRefused<T>(string reason, T value) =>
        Assert.Contains(reason, Assert.Throws<InvalidOperationException>(() => Write(value, Values)).Message, StringComparison.Ordinal);

    [JsonConverter(typeof(StringEnumConverter))]
    internal enum Stage { New, [EnumMember(Value = "on-its-way")] Shipped }

    [Flags, JsonConverter(typeof(StringEnumConverter))]
    internal enum Marks
    {
        Paid = 1,
        [EnumMember(Value = "on-its-way")] Shipped = 2,
        [EnumMember(Value = "onitsway")] Sent = 4,
        [EnumMember(Value = "lost, found")] Found = 8,
    }

    [JsonConverter(typeof(UnixDateTimeConverter))]
    internal enum Foreign { One }

    [JsonConverter(typeof(UnixDateTimeConverter)), Stj.JsonConverter(typeof(Stj.JsonStringEnumConverter))]
    internal enum ForeignAndOwn { One }

    [JsonConverter(typeof(StringEnumConverter)), Stj.JsonConverter(typeof(Stj.JsonStringEnumConverter))]
    internal enum NamedAndOwn { [EnumMember(Value = "first")] One }

    internal interface INumbered
    {
        [Stj.JsonPropertyName("key")]
        int Id { get; }
    }

    internal sealed record Order(
        [property: JsonProperty("st")] Stage Stage,
        [property: JsonConverter(typeof(StringEnumConverter))] DayOfWeek Day,
        DayOfWeek PlainDay,
        [property: JsonProperty(NullValueHandling = NullValueHandling.Ignore)] string? Note,
        [property: JsonProperty(DefaultValueHandling = DefaultValueHandling.Ignore)] int Count,
        [property: JsonProperty(NullValueHandling = NullValueHandling.Ignore, Required = Required.AllowNull)] string? Needed,
        string? Other)
    {
        public bool ShouldSerializeOther(bool isAsked) => isAsked;
    }

    internal sealed record Numbered(int Id) : INumbered;

    internal sealed record Renumbered([property: JsonProperty("no")] int Id) : INumbered;

    [DataContract]
    internal class Entity
    {
        [DataMember]
        public int Id { get; set; }
    }

    internal sealed class Unmarked : Entity
    {
        public int More { get; set; }
    }

    internal sealed class OnlyTaking : Entity
    {
        public int More { set => Id = value; }
    }

    [DataContract]
    internal sealed class Emptied
    {
        [DataMember, Stj.JsonIgnore]
        public int Id { get; set; }

        public int Note { get; set; }
    }

    internal sealed class Private
    {
        [JsonProperty("shown")]
        private readonly int _shown = 1;

        [JsonProperty("hidden")]
        private readonly int _hidden = 2;

        [JsonProperty, Stj.JsonInclude]
        private readonly int _included = 3;

        [JsonProperty, JsonIgnore]
        private readonly int _ignored = 4;

        public int Shown => _shown;

        [JsonIgnore]
        public int Hidden => _hidden;

        [Stj.JsonIgnore]
        public int Local { get; set; }

        public int Sum() => _shown + _hidden + _included + _ignored;
    }

    [JsonConverter(typeof(UnixDateTimeConverter))]
    internal sealed record Converted(int Id);

    [JsonConverter(typeof(UnixDateTimeConverter)), Stj.JsonDerivedType(typeof(Listed))]
    internal record Listing;

    internal sealed record Listed : Listing;

    internal sealed record Holder<T>([property: JsonProperty] T Value);
}
