using System.Text;
using Sluice.Operations.Records.Files;
using Xunit;

namespace Sluice.CliTests.Records;

/// <summary>Which rows of a file are records, and which names a record may have. In these tests, ' stands for a quote.</summary>
public sealed class RecordFileReaderTests
{
    [Theory]
    [InlineData("a.csv", "Key,Value,timestampType\nk,v,x", "v")]
    [InlineData("a.csv", "key,offset\nk,1", "Records need a column 'value'")]
    [InlineData("a.csv", "key,value,colour\nk,v,red", "Records need a column 'value'")]
    [InlineData("a.jsonl", "{'topic':'t','offset':1,'broker':1,'leader_epoch':3,'value':'v'}", "v")]
    [InlineData("a.jsonl", "{'colour':'red','value':'v'}", "A record has no 'colour'.")]
    [InlineData("a.jsonl", "{'valueSize':1,'value':'v'}", "v")]
    [InlineData("a.jsonl", "{'valueOld':1,'value':'v'}", "A record has no 'valueOld'.")]
    public async Task A_record_may_have_the_remarks_of_other_tools_but_no_field_that_would_be_lost(string name, string text, string read) =>
        Assert.StartsWith(read, await ReadAsync(name, text, RowContent.Records), StringComparison.Ordinal);

    [Theory]
    [InlineData("partition,offset,value,timestampType\n0,1,v,x", "v")]
    [InlineData("key,value,timestampType\nk,v,x", "{'key':'k','value':'v','timestampType':'x'}")]
    public async Task Remarks_show_a_record_only_beside_its_partition_and_offset(string text, string read) =>
        Assert.Equal(read, await ReadAsync("a.csv", text));

    [Theory]
    [InlineData("a\nx\\ny", "Line 2 has")]
    [InlineData("a,b\nx\\ny,z", "{'a':'x\\\\ny'")]
    [InlineData("key,value\nx,y\\\\z", "Line 2 has")]
    [InlineData("a,b\nx,'y'z", "Cell 2 goes on")]
    public async Task A_cell_that_may_be_misread_is_named(string text, string read) =>
        Assert.StartsWith(read, await ReadAsync("a.csv", text), StringComparison.Ordinal);

    [Theory]
    [InlineData(" UTF8", 65001), InlineData("latin-1", 28591), InlineData("euc-kr", 949), InlineData("cp1251", 1251)]
    [InlineData("1252", 1252), InlineData("macroman", 10000), InlineData("klingon", null)]
    public void An_encoding_has_the_names_that_people_know(string name, int? codePage) =>
        Assert.Equal(codePage, FileEncoding.Find(name)?.CodePage);

    /// <summary>Returns the values, or why the file is refused.</summary>
    private static async Task<string> ReadAsync(string name, string text, RowContent? content = null)
    {
        using var input = new MemoryStream(Encoding.UTF8.GetBytes(text.Replace('\'', '"')));
        var reader = new RecordFileReader(name, new RowReader(input.ReadAsync), new(static _ => { }) { Content = content });
        List<string> values = [];
        try
        {
            while (await reader.ReadAsync(CancellationToken.None) is { } row)
                values.Add(Encoding.UTF8.GetString(row.Value.Bytes!.Value.Span));
            reader.Finish();
        }
        catch (FormatException refusal)
        {
            values = [refusal.Message];
        }
        return string.Join(' ', values).Replace('"', '\'');
    }
}
