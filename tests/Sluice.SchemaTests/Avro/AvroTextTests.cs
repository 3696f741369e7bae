using Sluice.Schemas;
using Xunit;

namespace Sluice.SchemaTests.Avro;

public sealed class AvroTextTests
{
    [Theory]
    [InlineData("\uFEFF/* c */ { 'type': 'int', 'doc': 'd' }\r\n", "'int'")]
    [InlineData("{'a':1,'b':[1.50,1e7,-0,1e-4,0.001],'type':'int','a':2}", "{'type':'int','a':2,'b':[1.5,1.0E7,0,1.0E-4,0.001]}")]
    [InlineData(@"{'type':'int','p':'\u001f\u000a\/\u00e9<😀'}", @"{'type':'int','p':'\u001F\n/é<😀'}")]
    [InlineData("{'aliases':['a.X','b.Y'],'p':1,'size':2,'name':'a.F','namespace':'b','type':'fixed'}",
        "{'type':'fixed','name':'F','namespace':'a','size':2,'p':1,'aliases':['X','b.Y']}")]
    [InlineData("{'type':'record','name':'R','fields':[{'p':1,'order':'Ignore','default':'1','type':'float','name':'이름'}]}",
        "{'type':'record','name':'R','fields':[{'name':'이름','type':'float','default':1.0,'order':'ignore','p':1}]}")]
    [InlineData("[{'type':'map','values':'F'},{'type':'fixed','name':'F','size':1}]",
        "[{'type':'map','values':{'type':'fixed','name':'F','size':1}},'F']")]
    public void A_schema_is_printed_as_Java_prints_it(string text, string print) =>
        Assert.Equal(Sample.Quoted(print), Sample.Avro(text).Text);

    [Fact]
    public void Normalizing_sorts_properties_and_aliases_and_keeps_docs() => Assert.Equal(
        Sample.Quoted("{'type':'fixed','name':'F','namespace':'n','doc':'d','size':1,'a':{'x':1,'y':2},'b':1,'aliases':['A','B']}"),
        Sample.Avro("{'type':'fixed','name':'n.F','size':1,'b':1,'a':{'y':2,'x':1},'aliases':['B','n.A'],'doc':'d'}").NormalizedText);

    [Fact]
    public void References_stay_names_and_may_each_define_the_same_type()
    {
        const string Shared = "{'name':'e','type':{'type':'enum','name':'E','symbols':['X']}}";
        ParsedSchema schema = Sample.Avro(Sample.Record("{'name':'f','type':['n.A','n.B']}", "m.R"),
            new("n.A", Sample.Record(Shared, "n.A")), new("n.B", Sample.Record(Shared, "n.B")));

        Assert.EndsWith(Sample.Quoted("'type':['n.A','n.B']}]}"), schema.Text, StringComparison.Ordinal);
        Assert.Equal(["m.R"], schema.RecordNames);
        Assert.Equal(Sample.Quoted("{'f':{'n.B':{'e':'X'}}}"), Sample.Decode(schema, "0200"));
    }

    [Theory]
    [InlineData("{'name':'f','type':'strng'}", "The field 'f' of R has the unknown type 'strng'")]
    [InlineData("{'name':'f'}", "'f' of R has no \"type\"")]
    [InlineData("{'name':'f','type':['int','int']}", "'int' twice")]
    [InlineData("{'name':'f','type':[[]]}", "union directly within")]
    [InlineData("{'name':'f','type':'int'},{'name':'f','type':'int'}", "defined twice")]
    [InlineData("{'name':'f','type':{'type':'fixed','name':'R','size':1}}", "two different definitions")]
    [InlineData(@"{'name':'\ud800'}", "not valid Unicode")]
    [InlineData("\n,", "line 2, column 1")]
    public void An_invalid_schema_is_refused_with_its_place(string fields, string message) =>
        Assert.Contains(message, Sample.Refusal(() => Sample.Avro(Sample.Record(fields))), StringComparison.Ordinal);

    [Theory]
    [InlineData("{'name':'a-b','type':'int'}", "invalid name 'a-b'")]
    [InlineData("{'name':'f','type':'string','default':null}", "'f' of R has an invalid default")]
    [InlineData("{'name':'f','type':'int','default':2147483648}", "invalid default")]
    public void Only_a_new_schema_needs_valid_names_and_defaults(string fields, string message)
    {
        string text = Sample.Quoted(Sample.Record(fields));
        Assert.Contains(message, Sample.Refusal(() => Sample.Avro(text)), StringComparison.Ordinal);
        Assert.Equal(text, SchemaParser.Parse(SchemaLanguage.Avro, text, []).Text);
    }
}
