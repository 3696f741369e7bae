using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Sluice.Serialization.Json;
using Xunit;

namespace Sluice.Tests.Client.Serialization;

/// <summary>The scanner spares JSON the translator exactly if the names need no translation, and then allocates nothing.</summary>
public sealed class JsonScannerTests
{
    private static readonly JsonContracts Web = new(JsonSerializerOptions.Web, withFields: true);

    [Theory]
    [InlineData("""{"count":1,"more":"http://a"}""", true)]
    [InlineData(""" {"count":1,"more":1}""", true)]
    [InlineData(""" {"quantity":1}""", false)]
    [InlineData("\n{\"quantity\":1}", false)]
    [InlineData("""{"count":1""", false)]
    [InlineData("""{"n":"}","quantity":1}""", false)]
    [InlineData("""{"count":1,"note":"a"}""", false)]
    [InlineData("""{"count":1,"note":"a","n":"a"}""", true)]
    [InlineData("""{"count":1,"deliveryAddress2":"a","delivery_address_2":"b"}""", false)]
    [InlineData("""{"count":1,"undo":[1,2]}""", false)]
    public void An_object_is_accepted_if_it_is_read_as_it_stands(string json, bool isAccepted) =>
        Assert.Equal(isAccepted, Accepts(Create<Line>(Web), json));

    [Fact]
    public void A_slash_may_begin_a_comment_only_if_the_options_allow_comments()
    {
        var options = new JsonSerializerOptions(JsonSerializerOptions.Web) { ReadCommentHandling = JsonCommentHandling.Skip };
        options.MakeReadOnly();
        JsonScanner scanner = Create<Line>(new(options, withFields: true));

        Assert.True(Accepts(scanner, """{"count":1,"more":1}"""));
        Assert.False(Accepts(scanner, """{/*,"count":1,*/"quantity":1}"""));
    }

    [Theory]
    [InlineData(200, true)]
    [InlineData(201, false)]
    public void Nesting_is_followed_only_so_far_that_the_stack_cannot_overflow(int depth, bool isAccepted) => Assert.Equal(
        isAccepted, Accepts(Create<Line>(Web), $$"""{"count":1,"more":{{new string('[', depth)}}{{new string(']', depth)}}}"""));

    [Fact]
    public void The_members_after_a_discriminator_are_judged_by_the_subclass_that_it_names()
    {
        JsonScanner scanner = Create<Payment>(Web);
        string[] accepted =
        [
            """{"$type":2,"tip":1,"more":1}""", """{"$type":21,"fee":1,"more":1}""", """{"$type" : 2,"tip":1}""", """{"$type":2}""",
        ];
        string[] doubted = ["""{"$type":2,"fee":1}""", """{"$type":21,"tip":1}""", """{"$type":3}""", """{"more":1,"$type":2,"tip":1}"""];

        Assert.Equal(accepted, accepted.Concat(doubted).Where(json => Accepts(scanner, json)));
    }

    [Theory]
    [InlineData(499, 20, true)]
    [InlineData(500, 20, false)]
    [InlineData(1, 256, true)]
    [InlineData(1, 257, false)]
    public void A_name_is_remembered_unless_it_is_very_long_or_too_many_came_before(int earlier, int bytesWithQuotes, bool isRemembered)
    {
        JsonScanner scanner = Create<Line>(Web);
        scanner.Accepts(Encoding.UTF8.GetBytes($"{{{string.Join(',', Enumerable.Range(0, earlier).Select(static i => $"\"{i}\":1"))}}}"));
        byte[] json = Encoding.UTF8.GetBytes($$"""{"{{new string('a', bytesWithQuotes - 2)}}":1}""");
        scanner.Accepts(json);

        long before = GC.GetAllocatedBytesForCurrentThread();
        scanner.Accepts(json);
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.Equal(isRemembered, allocated == 0);
    }

    private static JsonScanner Create<T>(JsonContracts contracts) =>
        JsonShape.Create(contracts.Whole.GetTypeInfo<T>(), contracts, [])!.Scanner;

    private static bool Accepts(JsonScanner scanner, string json) => scanner.Accepts(Encoding.UTF8.GetBytes(json));

    internal sealed record Line(
        int Count, [property: Newtonsoft.Json.JsonProperty("n")] string? Note, string? DeliveryAddress2, Stack<int>? Undo);

    [JsonDerivedType(typeof(Tipped), 2)]
    [JsonDerivedType(typeof(Charged), 21)]
    internal record Payment;

    internal sealed record Tipped(int Tip) : Payment;

    internal sealed record Charged(int Fee) : Payment;
}
