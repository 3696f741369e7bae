using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Sluice.Serialization.Json;
using Xunit;
using Renamed = Newtonsoft.Json.JsonPropertyAttribute;

namespace Sluice.Tests.Client.Serialization;

/// <summary>The translator changes only what System.Text.Json would refuse or misread.</summary>
public sealed class JsonTranslatorTests
{
    private static readonly JsonContracts Web = new(JsonSerializerOptions.Web, withFields: true);

    [Theory]
    [InlineData("""{"id":1,"name":"n","title":"t"}""", """{"id":1,"login":"n","name":"t"}""")]
    [InlineData("""{"login":"n","name":"t"}""", null)]
    [InlineData("""{"name":"t"}""", null)]
    [InlineData("""{"login":"n","name":"t","title":"x"}""", """{"login":"n","name":"t"}""")]
    [InlineData("""{"boss":{"id":2}}""", """{"b":{"id":2}}""")]
    [InlineData("""{"i_d":1}""", """{"id":1}""")]
    [InlineData("""{"_id":1,"name":"t"}""", null)]
    [InlineData("""{ }""", "{}")]
    [InlineData("""{"i_d":""", null)]
    public void A_member_gets_its_own_name_if_the_other_names_show_who_wrote_the_object(string json, string? changed) =>
        Assert.Equal(changed ?? json, Translate<Person>(json, Web));

    [Fact]
    public void Underscores_stay_if_the_application_expects_them_or_collects_unknown_members()
    {
        const string Json = """{"i_d":1,"login":"n"}""";

        Assert.Equal(Json, Translate<Person>(Json, Create(new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower })));
        Assert.Equal(Json, Translate<Person>(Json, Create(new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseUpper })));
        Assert.Equal(Json, Translate<Extended>(Json, Web));
    }

    [Fact]
    public void What_the_options_allow_is_kept_and_what_a_converter_reads_is_left_to_it()
    {
        JsonContracts contracts = Create(new() { AllowTrailingCommas = true, Converters = { new OrdinaryClasses.OnlyWrites() } });

        Assert.Equal("""{"more":[1,],"Id":1e2}""", Translate<Person>("""{"more":[1,],"i_d":1e2}""", contracts));
    }

    [Fact]
    public void An_enum_is_found_by_the_text_that_the_converter_of_the_application_writes() => Assert.Equal(
        "\"on-its-way\"", Translate<Stage>("\"ON_ITS_WAY\"", Create(new() { Converters = { new JsonStringEnumConverter() } })));

    [Fact]
    public void Members_may_differ_only_in_case_if_the_options_tell_cases_apart() =>
        Assert.Equal("""{"URL":1,"Url":2}""", Translate<Twins>("""{"URL":1,"Url":2}""", Create(new())));

    [Fact]
    public void A_member_that_has_a_default_or_a_condition_may_be_missing_beside_an_unknown_one() =>
        Assert.Equal("""{"name":"a","more":1}""", Translate<Demanding>("""{"name":"a","more":1}""", Web));

    private static JsonContracts Create(JsonSerializerOptions options)
    {
        options.MakeReadOnly(populateMissingResolver: true);
        return new(options, withFields: true);
    }

    private static string Translate<T>(string json, JsonContracts contracts) => Encoding.UTF8.GetString(JsonTranslator.Translate(
        Encoding.UTF8.GetBytes(json), JsonShape.Create(contracts.Whole.GetTypeInfo<T>(), contracts, []), contracts.Reading));

    internal enum Stage { New, [JsonStringEnumMemberName("on-its-way")] Shipped }

    internal sealed record Person(
        int? Id,
        [property: Renamed("login")] string? Name,
        [property: Renamed("name")] string? Title,
        [property: Renamed("b")] Person? Boss);

    internal sealed class Extended
    {
        public int? Id { get; set; }

        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Rest { get; set; }
    }

    internal sealed class Twins
    {
        [JsonPropertyName("URL")]
        public int Old { get; set; }

        public int Url { get; set; }
    }

    /// <summary>No object can be created without a name, so none shows what the initializers assign.</summary>
    internal sealed record Demanding(string Name, int Count, int Size = 0)
    {
        public string Name { get; } = Name ?? throw new ArgumentNullException(nameof(Name));

        public bool ShouldSerializeCount() => Count > 0;
    }
}
