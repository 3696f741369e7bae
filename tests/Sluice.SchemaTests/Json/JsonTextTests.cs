using Sluice.Schemas;
using Xunit;

namespace Sluice.SchemaTests.Json;

public sealed class JsonTextTests
{
    [Fact]
    public void The_print_keeps_the_order_and_normalizing_sorts_keys()
    {
        ParsedSchema schema = Sample.Json("{ 'title': 'É', 'enum': [2.50, {'b': 1, 'a': 2}] }");
        Assert.Equal(Sample.Quoted("{'title':'É','enum':[2.50,{'b':1,'a':2}]}"), schema.Text);
        Assert.Equal(Sample.Quoted("{'enum':[2.50,{'a':2,'b':1}],'title':'É'}"), schema.NormalizedText);
        Assert.Equal(["É"], schema.RecordNames);
    }

    [Theory]
    [InlineData("'string'", "must be an object")]
    [InlineData("{'properties':{'age':{'type':'int'}}}", "The field 'age' has \"int\" in \"type\"")]
    [InlineData("{'required':true}", "an array of strings")]
    [InlineData("{'multipleOf':0}", "above 0")]
    [InlineData("{'pattern':'(a'}", "a regular expression")]
    [InlineData("{'$schema':'http://json-schema.org/draft-04/schema#','exclusiveMinimum':1}", "in draft 4")]
    [InlineData("{'$ref':'#/definitions/a'}", "leads to no schema")]
    [InlineData("{'$ref':'other.json'}", "Nothing is fetched")]
    [InlineData("{'allOf':[{'$ref':'#'}]}", "circular")]
    public void An_invalid_schema_is_refused(string text, string message) =>
        Assert.Contains(message, Sample.Refusal(() => Sample.Json(text)), StringComparison.Ordinal);

    [Theory]
    [InlineData("{'$ref':'a.json'}", "a.json", "{'type':'string'}")]
    [InlineData("{'$id':'urn:x:y','items':{},'allOf':[{'$ref':'a'}]}", "a", "{'type':'string'}")]
    [InlineData("{'$id':'s://h/d/r','allOf':[{'$ref':'../a'}]}", "s://h/a", "{'type':'string'}")]
    [InlineData("{'$ref':'a#/d/x~1%20'}", "a", "{'d':{'x/ ':{'$ref':'#s'},'y':{'$id':'#s','type':'string'}}}")]
    public void A_ref_finds_its_reference(string text, string name, string reference) => Assert.Equal(
        "The value must have the type string, but is 1.",
        Sample.Refusal(() => Sample.Encode(Sample.Json(text, new NamedText(name, reference)), "1")));

    [Fact]
    public void Records_of_a_stored_schema_are_shown_even_if_both_are_invalid()
    {
        ParsedSchema schema = SchemaParser.Parse(SchemaLanguage.Json, Sample.Quoted("{'type':'object','required':true}"), []);
        Assert.Equal("[1.10]", Sample.Decode(schema, Convert.ToHexString("[ 1.10 ]"u8)));
    }
}
