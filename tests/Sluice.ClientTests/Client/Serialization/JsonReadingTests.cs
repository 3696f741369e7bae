using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Xunit;

namespace Sluice.Tests.Client.Serialization;

/// <summary>JSON is read in the cheapest way that can't misread it, and as the subclass that its writer has named.</summary>
public sealed class JsonReadingTests
{
    // The translator copies a record, so what it allocates stands out if the record ends with these spaces.
    private const int PaddingBytes = 20_000;

    private readonly SerdeRegistry _serdes = new SerdeRegistry().UseJson(new JsonSerializerOptions(JsonSerializerOptions.Web)
    {
        ReadCommentHandling = JsonCommentHandling.Skip,
        AllowTrailingCommas = true,
    });

    [Fact]
    public void JSON_that_has_only_known_members_is_not_translated_although_the_scanner_would_doubt_it() =>
        Assert.Equal(0, CountTranslated(_serdes.Get<Link>(), """{"address":"http://a","day":1}""", times: 3));

    [Fact]
    public void After_a_foreign_record_a_hundred_are_translated_without_a_first_try()
    {
        ISerde<Link> serde = new SerdeRegistry().Get<Link>();
        Assert.Equal(new Link("a", DayOfWeek.Monday), serde.FromText("""{"address":"a","day":"MONDAY"}"""));

        Assert.Equal(99, CountTranslated(serde, """{"address":"a","day":1}""", times: 110));
    }

    [Theory]
    [InlineData("Refund", """{"amount":5}""", "Refund { Amount = 5 }")]
    [InlineData("Tip", """{"more":{"$type":"refund"},"amount":5}""", "Tip { Amount = 5 }")]
    [InlineData("Tip", """{/* a comment */"amount":5,}""", "Tip { Amount = 5 }")]
    [InlineData("Refund", """{"$type":2,"amount":5}""", "Tip { Amount = 5 }")]
    [InlineData("Refund", """{"amount":5,"$type":2}""", "Tip { Amount = 5 }")]
    [InlineData("Other", """{"amount":5}""", "Payment { Amount = 5 }")]
    public void The_header_chooses_the_subclass_unless_the_JSON_names_one(string header, string json, string expected) =>
        Assert.Equal(expected, $"{ReadPayment(header, json)}");

    [Fact]
    public void JSON_that_is_no_object_fails_as_the_declared_type_whatever_the_header_says() =>
        Assert.Contains("+Payment.", Assert.Throws<JsonException>(() => ReadPayment("Tip", "5")).Message, StringComparison.Ordinal);

    [Fact]
    public void A_subclass_has_its_number_and_refuses_that_of_a_sibling()
    {
        Assert.Equal("""{"$type":3,"amount":5}""", _serdes.Get<Fee>().ToText(new(5)));
        Assert.Matches("^SLU2049", Assert.Throws<JsonException>(() => _serdes.Get<Refund>().FromText("""{"$type":2}""")).Message);
    }

    [Fact]
    public void A_subclass_gets_no_name_within_another_value_or_if_it_has_such_a_member_itself()
    {
        Assert.Equal("""[{"amount":5}]""", _serdes.Get<IBooked[]>().ToText([new Refund(5)]));
        Assert.Equal("""{"kind":"own"}""", _serdes.Get<Kinded>().ToText(new("own")));
    }

    [Fact]
    public void A_subclass_that_only_the_options_list_has_its_name_too()
    {
        IJsonTypeInfoResolver resolver = JsonSerializerOptions.Web.TypeInfoResolver!.WithAddedModifier(static contract =>
        {
            if (contract.Type == typeof(Pet)) contract.PolymorphismOptions = new() { DerivedTypes = { new(typeof(Dog), "dog") } };
        });
        SerdeRegistry serdes = new SerdeRegistry().UseJson(new JsonSerializerOptions { TypeInfoResolver = resolver });

        Assert.Equal("""{"$type":"dog"}""", serdes.Get<Dog>().ToText(new()));
    }

    [Fact]
    public void A_contract_that_was_made_by_hand_writes_one_line_and_needs_no_member()
    {
        var options = new JsonSerializerOptions(JsonSerializerOptions.Web) { WriteIndented = true };
        ISerde<Link> serde = SerdeRegistry.CreateJson((JsonTypeInfo<Link>)options.TypeInfoResolver!.GetTypeInfo(typeof(Link), options)!);

        Assert.Equal("""{"address":"a","day":0}""", serde.ToText(serde.FromText("""{"address":"a","weekday":1}""")));
    }

    private Payment ReadPayment(string header, string json) => _serdes.Get<Payment>().Deserialize(
        Encoding.UTF8.GetBytes(json), isNull: false, SerdeExtensions.Value with { Headers = new Headers().Add("event-type", header) });

    /// <summary>Reads the JSON once to create the contracts, and then counts.</summary>
    private static int CountTranslated(ISerde<Link> serde, string json, int times)
    {
        byte[] padded = Encoding.UTF8.GetBytes(json.PadRight(PaddingBytes));
        serde.Deserialize(padded);
        return Enumerable.Range(0, times).Count(_ =>
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            serde.Deserialize(padded);
            return GC.GetAllocatedBytesForCurrentThread() - before > PaddingBytes;
        });
    }

    internal interface IBooked;

    internal sealed record Link(string Address, DayOfWeek Day);

    [JsonDerivedType(typeof(Refund), "refund")]
    [JsonDerivedType(typeof(Tip), 2)]
    [JsonDerivedType(typeof(Fee), 3)]
    internal record Payment(int Amount);

    internal sealed record Refund(int Amount) : Payment(Amount), IBooked;

    internal sealed record Tip(int Amount) : Payment(Amount);

    [JsonDerivedType(typeof(LateFee))]
    internal record Fee(int Amount) : Payment(Amount);

    internal sealed record LateFee(int Amount) : Fee(Amount);

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
    [JsonDerivedType(typeof(Kinded), "listed")]
    internal record Thing;

    internal sealed record Kinded(string Kind) : Thing;

    internal record Pet;

    internal sealed record Dog : Pet;
}
