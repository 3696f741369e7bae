using Sluice.Schemas;
using Xunit;

namespace Sluice.SchemaTests.Json;

public sealed class JsonCompatibilityTests
{
    private const string Closed = "'additionalProperties':false";
    private const string Name = "'properties':{'name':{'type':'string'}}";

    [Theory]
    [InlineData("'type':'number'", "'type':'integer'", "TYPE_NARROWED")]
    [InlineData("'type':['null','string']", "'type':'string'", "TYPE_NARROWED")]
    [InlineData("'maxLength':3", "'maxLength':2", "MAX_LENGTH_DECREASED")]
    [InlineData("'minimum':0", "'exclusiveMinimum':0", "EXCLUSIVE_MINIMUM_ADDED")]
    [InlineData("'multipleOf':0.1", "'multipleOf':0.3", "MULTIPLE_OF_EXPANDED")]
    [InlineData("'title':'t'", "'pattern':'a'", "PATTERN_ADDED")]
    [InlineData("", "'uniqueItems':true", "UNIQUE_ITEMS_ADDED")]
    [InlineData("'enum':[1,2]", "'const':1.0", "ENUM_ARRAY_NARROWED")]
    [InlineData("'not':{'type':'integer'}", "'not':{'type':'number'}", "NOT_TYPE_EXTENDED")]
    [InlineData("", "'if':{'minimum':1},'then':{'maximum':2}", "CONDITION_CHANGED")]
    [InlineData("", Closed, "ADDITIONAL_PROPERTIES_REMOVED")]
    [InlineData("", Name, "PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL")]
    [InlineData(Name + "," + Closed, Closed, "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL")]
    [InlineData(Name + ",'additionalProperties':{'const':'a'}", "'additionalProperties':{'const':'a'}",
        "PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL")]
    [InlineData(Name, Name + ",'required':['name']", "REQUIRED_ATTRIBUTE_ADDED")]
    [InlineData("'dependencies':{'a':['b']}", "'dependencies':{'a':['b','c']}", "DEPENDENCY_ARRAY_EXTENDED")]
    [InlineData("'items':[{}]", "'items':[{},{'type':'null'}]", "ITEM_ADDED_TO_OPEN_CONTENT_MODEL")]
    [InlineData("'oneOf':[{'type':'null'},{'type':'string'}]", "'type':'string'", "TYPE_CHANGED")]
    [InlineData("'oneOf':[{'const':3},{'const':2},{'const':1}]", "'oneOf':[{'const':1},{'const':2}]", "SUM_TYPE_NARROWED")]
    [InlineData("'anyOf':[{'const':1},{'const':2}]", "'oneOf':[{'const':1},{'const':2}]", "COMBINED_TYPE_CHANGED")]
    [InlineData("'anyOf':[{'enum':[1,2]},{'const':1}]", "'anyOf':[{'const':1},{'const':2}]", "COMBINED_TYPE_SUBSCHEMAS_CHANGED")]
    [InlineData("'allOf':[{'minimum':1},{'maximum':5}]", "'allOf':[{'const':2},{'maximum':5},{'minimum':1}]", "PRODUCT_TYPE_EXTENDED")]
    [InlineData("'items':{'$ref':'#'}", "'items':{'$ref':'#'},'maxItems':1", "MAX_ITEMS_ADDED")]
    public void The_wider_schema_reads_the_narrower_one_but_not_the_reverse(string wider, string narrower, string reason)
    {
        Assert.Empty(Compare(wider, narrower));
        Assert.Equal(reason, Compare(narrower, wider)[0].Kind);
    }

    [Theory]
    [InlineData("'properties':{'a':{'description':'anything'}}", "")]
    [InlineData("'properties':{'a':{'default':1}},'required':['a']", "'properties':{'a':{}}")]
    [InlineData("'type':['null','string']", "'oneOf':[{'type':'string'},{'type':'null'}]")]
    [InlineData(Name, "'properties':{'name':{'$ref':'#/d'}},'d':{'type':'string'}")]
    [InlineData(Name + ",'patternProperties':{'^n':{'type':'string'}}", "'patternProperties':{'^n':{'type':'string'}}")]
    [InlineData("'minItems':1,'allOf':[{},{'oneOf':[{'const':1},{'const':2}]}]",
        "'minItems':1,'allOf':[{'oneOf':[{'const':1},{'const':2}]},{}]")]
    public void Some_changes_are_compatible_in_both_directions(string one, string other)
    {
        Assert.Empty(Compare(one, other));
        Assert.Empty(Compare(other, one));
    }

    [Fact]
    public void Leniency_lets_only_optional_properties_come_and_go()
    {
        Assert.Empty(Compare(Name, "", lenient: true));
        Assert.Empty(Compare(Closed, $"{Name},{Closed}", lenient: true));
        Assert.NotEmpty(Compare($"{Name},'required':['name']", "", lenient: true));
        Assert.NotEmpty(Compare(Closed, $"{Name},{Closed},'required':['name']", lenient: true));
    }

    [Fact]
    public void A_reason_names_the_field_within_a_branch()
    {
        const string Reader = "'properties':{'user':{'oneOf':[{'type':'null'},{'type':'object'," + Name + "}]}}";
        Assert.Contains(
            new Incompatibility("TYPE_CHANGED", "#/properties/user/oneOf/1/properties/name",
                "The field 'user.name' allows string in the reader, but number in the writer."),
            Compare(Reader, Reader.Replace("string", "number", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_rule_for_names_may_be_added_if_all_names_of_a_closed_writer_follow_it()
    {
        Assert.Empty(Compare("'propertyNames':{'maxLength':4}", $"{Name},{Closed}"));
        Assert.NotEmpty(Compare("'propertyNames':{'maxLength':3}", $"{Name},{Closed}"));
        Assert.NotEmpty(Compare("'propertyNames':{'maxLength':4}", Name));
    }

    private static IReadOnlyList<Incompatibility> Compare(string reader, string writer, bool lenient = false) =>
        Sample.Json($"{{{reader}}}").ReasonsNotToRead(Sample.Json($"{{{writer}}}"), lenient);
}
