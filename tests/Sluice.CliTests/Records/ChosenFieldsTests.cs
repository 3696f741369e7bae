using System.Text;
using Sluice.CliTests.Schemas;
using Sluice.Operations.Records;
using Sluice.Operations.Records.Search;
using Xunit;

namespace Sluice.CliTests.Records;

/// <summary>Fields as columns, and in filters with alternatives.</summary>
public sealed class ChosenFieldsTests(SchemaCluster sluice) : IClassFixture<SchemaCluster>
{
    private const string Order = """{"s":"a","n":2,"f":"g(x)","to":{"city":"K\u00f6ln"},"items":[{"p":1},{"p":2}],"no":null,"a,b":true}""";

    private static DecodedRecord Record => DecodedRecord.AsStored(new StoredRecord
    {
        Topic = "t", Offset = 7, Key = """{"id":5}"""u8, Value = Encoding.UTF8.GetBytes(Order), Headers = new([new Header("h", "x")]),
    });

    [Theory]
    [InlineData("s = b or s = a", true)]
    [InlineData("s = b || s = c", false)]
    [InlineData("s = a or s = b and n = 9", true)]
    [InlineData("(s = a or s = b) and n = 9", false)]
    [InlineData("n = 2 and ((s = 'b') OR ( to.city ~ köl and no))", true)]
    [InlineData("s = 'a or b'", false)]
    [InlineData("f = g(x)", true)]
    public void And_binds_tighter_than_or(string filter, bool matches)
    {
        var search = new RecordSearch(new SearchTerms { Fields = filter });
        Assert.Equal((matches, matches), (search.Matches(Record), search.Matches(Record)));
    }

    [Theory]
    [InlineData("s = (x)")]
    [InlineData("(s = (x))")]
    [InlineData("(s = (x) or s = y) and (s ~ x)")]
    [InlineData("(s ~ ()")]
    [InlineData("(kg) > 4")]
    [InlineData("((kg)=5 or s = y)")]
    [InlineData("(s) and (s='(x)')")]
    public void Names_and_values_keep_their_own_parentheses(string filter)
    {
        var record = DecodedRecord.AsStored(new StoredRecord { Topic = "t", Value = """{"s":"(x)","(kg)":5}"""u8 });
        Assert.True(new RecordSearch(new SearchTerms { Fields = filter }).Matches(record));
    }

    [Fact]
    public void A_misspelt_alternative_is_noticed_although_another_matches()
    {
        var search = new RecordSearch(new SearchTerms { Fields = "s = a or n = 1 or citty = x" });

        Assert.True(search.Matches(Record));
        Assert.Equal(["citty"], search.MissingFields);
    }

    [Theory]
    [InlineData("s, n,to.city", "a|2|Köln")]
    [InlineData("items.p,items[1].p,items[0]", """[1,2]|2|{"p":1}""")]
    [InlineData("no,nothing,id,'a,b'", "||5|true")]
    [InlineData("record.offset,record.headers.h,record.timestamp,'record.offset'", "7|x|1970-01-01T00:00:00.000Z|")]
    public void Columns_are_named_like_the_fields_of_filters(string names, string cells) =>
        Assert.Equal(cells, string.Join('|', FieldColumns.Parse(names).Preview(Record, 100)));

    [Fact]
    public async Task A_spreadsheet_comes_back_with_its_columns_and_without_formulas()
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        sluice.Run($"topic import {topic} --format csv", "No.,\"kg [net], dry\"\n007,-1.5\n\"a\nb\",=1+1\n");
        sluice.Run($"produce {topic}", """{"late":{"one":1}}""");

        Assert.Equal(
            "\uFEFFrecord.offset,No.,\"kg [net], dry\",late.one\r\n0,007,-1.5,\r\n1,\"a\nb\",'=1+1,\r\n2,,,1\r\n",
            sluice.Run($"topic export {topic} --fields record.offset,*").Out);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Consume_prints_decoded_fields_of_the_records_that_each_filter_lets_pass()
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        sluice.Run($"schema register {topic}-value -", "syntax='proto3'; message Tide { int32 sea_level = 1; string at = 2; }");
        sluice.Run($"produce {topic} --encode -H trace:abc123", "{\"at\":\"a\",\"sea_level\":5}\n{\"at\":\"b\\t\"}");

        ProgramResult result = sluice.Run($"consume {topic} --fields at,sea_level,typo --where 'at = a or at ~ b' --where 'sea_level < 5'");

        Assert.Equal("b\\t\t0\t\n", result.Out);
        Assert.Contains("\"typo\"", result.Error);
        Assert.StartsWith("at          sea_level\na           5\n",
            sluice.Run($"consume {topic} --fields at,sea_level", isTerminal: true).Out);
        Assert.Contains("--text", sluice.Run($"consume {topic} --filter abc123").Error);
    }
}
