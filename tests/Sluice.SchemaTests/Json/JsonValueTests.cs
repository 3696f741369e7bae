using System.Text;
using Sluice.Schemas;
using Xunit;

namespace Sluice.SchemaTests.Json;

public sealed class JsonValueTests
{
    private const string Newest = "'$schema':'https://json-schema.org/draft/2020-12/schema',";

    [Theory]
    [InlineData("'properties':{'a':{'items':{'type':'integer'}}}", "{'a':[1.0]}", "{'a':[1,1.5]}", "'a[1]' must have the type integer")]
    [InlineData("'required':['a']", "{'a':null}", "{}", "'a' is missing")]
    [InlineData("'patternProperties':{'^x':{}},'additionalProperties':false", "{'x1':1}", "{'y':1}", "'y' is not allowed")]
    [InlineData("'propertyNames':{'maxLength':1}", "{'😀':1}", "{'ab':1}", "maxLength 1")]
    [InlineData("'dependencies':{'a':['b']}", "{'b':1}", "{'a':1}", "'a' needs it")]
    [InlineData("'enum':[{'a':1,'b':2}]", "{'b':2.0,'a':1}", "{'a':1}", "must be {")]
    [InlineData("'multipleOf':0.01", "19.99", "19.991", "multiple of 0.01")]
    [InlineData("'maximum':9007199254740992", "9007199254740992", "9007199254740993", "breaks maximum")]
    [InlineData("'minimum':0,'exclusiveMinimum':true", "1e-400", "0", "exclusiveMinimum 0")]
    [InlineData("'uniqueItems':true", "[1,'1']", "[1,1.0]", "'[1]' repeats")]
    [InlineData("'items':[{}],'additionalItems':false", "[1]", "[1,2]", "'[1]' is not allowed")]
    [InlineData("'oneOf':[{'minimum':1},{'maximum':2}]", "3", "2", "fits 2 branches")]
    [InlineData("'anyOf':[{'type':'null'},{'required':['a']}]", "null", "{}", "'a' is missing")]
    [InlineData("'oneOf':[{'required':['a']},{'properties':{'kind':{'const':2}}}]", "{'kind':2}", "{'kind':1}", "'a' is missing")]
    [InlineData("'$schema':'http://json-schema.org/draft-04/schema#','description':null,'const':1", "1", "2", "must be 1")]
    [InlineData("'if':{'minimum':5},'then':{'not':{'const':7}}", "6", "7", "\"not\"")]
    [InlineData(Newest + "'contains':{'const':1},'maxContains':1", "[1,2]", "[1,1]", "may have 1")]
    [InlineData(Newest + "'allOf':[{'properties':{'a':{}}}],'unevaluatedProperties':false", "{'a':1}", "{'b':1}", "'b' is not")]
    [InlineData(Newest + "'$dynamicAnchor':'n','maxItems':1,'$ref':'t','$defs':{'t':{'$id':'t','$dynamicAnchor':'n',"
        + "'items':{'$dynamicRef':'#n'}}}", "[[1]]", "[[1,2]]", "'[0]' has a size of 2")]
    [InlineData(@"'pattern':'^(?=.*\\d)[a-z\\d]{2,3}$'", "'a1'", "'ab'", "must match")]
    [InlineData(@"'pattern':'(?<!x)\\p{Lu}\\b|^😀+$'", "'aÉb A'", "'xA'", "must match")]
    [InlineData("'pattern':'^(a+)+$'", "'aa'", "'aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!'", "must match")]
    public void Only_a_valid_value_is_encoded(string keywords, string valid, string invalid, string message)
    {
        ParsedSchema schema = Sample.Json($"{{{keywords}}}");
        Assert.Equal(Sample.Quoted(valid), Encoding.UTF8.GetString(Convert.FromHexString(Sample.Encode(schema, $" {valid} "))));
        Assert.Contains(message, Sample.Refusal(() => Sample.Encode(schema, invalid)), StringComparison.Ordinal);
    }
}
