using Sluice.Schemas;
using Xunit;

namespace Sluice.SchemaTests;

/// <summary>Large honest input works, and other input ends with the name of a limit.</summary>
public sealed class LimitTests
{
    private static readonly string List = Sample.Record("{'name':'n','type':['null','R']}");

    [Fact]
    public void Too_large_a_text_is_refused()
    {
        IsRefused("16,777,216 characters", () => Sample.Json(new string(' ', SchemaLimits.MaxTextLength + 1)));
        IsRefused("1,000 characters", () => Sample.Json($"{{'maximum':{Repeat("9", 1001)}}}"));
    }

    [Theory]
    [InlineData(256)]
    [InlineData(1536)]
    public void Deep_or_endless_input_overflows_no_stack(int stackKibibytes)
    {
        Exception? failure = null;
        var thread = new Thread(() => failure = Record.Exception(RefusesDepth), stackKibibytes * 1024);
        thread.Start();
        thread.Join();
        Assert.Null(failure);
    }

    [Fact]
    public void A_value_may_be_as_deep_as_the_limit()
    {
        string hex = Repeat("02", SchemaLimits.MaxDepth - 1) + "00";
        Assert.Equal(hex, Sample.Encode(Sample.Avro(List), Sample.Decode(Sample.Avro(List), hex)));
    }

    [Fact]
    public void A_change_at_the_end_of_a_long_chain_of_types_is_found()
    {
        Assert.Empty(Chain("number").ReasonsNotToRead(Chain("integer")));
        Assert.Equal("TYPE_NARROWED", Sample.KindsOf(Chain("integer").ReasonsNotToRead(Chain("number"))));

        static ParsedSchema Chain(string type) => Linked(3000, next => $"{{'items':{next}}}", $"{{'type':'{type}'}}");
    }

    [Theory]
    [InlineData("allOf")]
    [InlineData("oneOf")]
    public void A_change_among_thousands_of_branches_is_named(string keyword)
    {
        string branches = string.Concat(Enumerable.Range(0, 2000).Select(i => $"{{'required':['p{i}']}},"));
        Assert.StartsWith("The field 'a' is required", Wide("a").ReasonsNotToRead(Wide("b"))[^1].Description, StringComparison.Ordinal);

        ParsedSchema Wide(string last) => Sample.Json($"{{'type':'object','{keyword}':[{branches}{{'required':['{last}']}}]}}");
    }

    [Fact]
    public void Unions_within_unions_take_no_exponential_time()
    {
        Assert.NotEmpty(Doubling("string").ReasonsNotToRead(Doubling("null")));
        IsRefused("must have the type string", () => Sample.Encode(Doubling("string"), "{}"));

        static ParsedSchema Doubling(string type) => Linked(60, next => $"{{'anyOf':[{next},{next}]}}", $"{{'type':'{type}'}}");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Costly_input_ends_at_the_limit_of_steps()
    {
        IsRefused("too costly to decode", () => Sample.Decode(Sample.Avro("{'type':'array','items':'null'}"), "FEFFFFFFFFFFFFFF7F"));
        IsRefused("too costly to encode", () => Sample.Encode(Sample.Json("{'pattern':'((){99999}){99999}'}"), "''"));
        ParsedSchema wide = Sample.Json($"{{'anyOf':[{string.Join(',', Enumerable.Repeat("{'propertyNames':false}", 400))}]}}");
        ParsedSchema heavy = Sample.Json($"{{'required':['{Repeat("a", 100_000)}']}}");
        IsRefused("too costly to compare: the limit is 2,000,000 steps", () => wide.ReasonsNotToRead(heavy));
    }

    [Fact]
    public void A_small_payload_cannot_fill_the_memory_with_indentation()
    {
        const string Limit = "too large as JSON";
        ParsedSchema arrays = Sample.Avro(Repeat("{'type':'array','items':", 200) + "'null'" + Repeat("}", 200));
        IsRefused(Limit, () => Sample.Decode(arrays, Repeat("02", 199) + "808008" + Repeat("00", 200), isIndented: true));
        string numbers = Repeat("5B", 400) + Repeat("302C", 30_000) + "30" + Repeat("5D", 400);
        IsRefused(Limit, () => Sample.Decode(Sample.Json("{}"), numbers, isIndented: true));
    }

    private static void RefusesDepth()
    {
        const string Limit = "500 levels";
        IsRefused(Limit, () => Sample.Avro(Repeat("{'type':'array','items':", 50_000)));
        IsRefused(Limit, () => Sample.Avro(Sample.Record("{'name':'n','type':'R','default':{}}")));
        IsRefused(Limit, () => Sample.Decode(Sample.Avro(Sample.Record("{'name':'n','type':'R'}")), ""));
        IsRefused(Limit, () => Sample.Encode(Sample.Avro(List), Repeat("{'n':", 501) + "null" + Repeat("}", 501)));
        IsRefused(Limit, () => Sample.Json($"{{'pattern':'{Repeat("(", 50_000)}'}}"));
        IsRefused(Limit, () => Sample.Decode(Sample.Json("{}"), Repeat("5B", 50_000)));
        IsRefused(Limit, () => Sample.Encode(Sample.Json("{'if':true,'then':{'$ref':'#'}}"), "1"));
    }

    private static ParsedSchema Linked(int count, Func<string, string> link, string last) => Sample.Json(
        $"{{'$ref':'#/d/0','d':[{string.Concat(Enumerable.Range(1, count).Select(i => link($"{{'$ref':'#/d/{i}'}}") + ","))}{last}]}}");

    private static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));

    private static void IsRefused(string text, Func<object> action) =>
        Assert.Contains(text, Sample.Refusal(action), StringComparison.Ordinal);
}
