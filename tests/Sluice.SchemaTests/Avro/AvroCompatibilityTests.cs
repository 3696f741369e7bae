using Sluice.Schemas;
using Xunit;

namespace Sluice.SchemaTests.Avro;

public sealed class AvroCompatibilityTests
{
    [Theory]
    [InlineData("'double'", "['int','long','float']", "", "MISSING_UNION_BRANCH")]
    [InlineData("'bytes'", "'string'", "", "")]
    [InlineData("['null','int']", "{'type':'int','logicalType':'date'}", "", "TYPE_MISMATCH")]
    [InlineData("{'type':'map','values':'long'}", "{'type':'map','values':'int'}", "", "TYPE_MISMATCH")]
    [InlineData("{'type':'fixed','name':'a.F','size':1}", "{'type':'fixed','name':'b.F','size':2}", "FIXED_SIZE_MISMATCH",
        "FIXED_SIZE_MISMATCH")]
    [InlineData("{'type':'fixed','name':'F','size':1,'aliases':['G']}", "{'type':'fixed','name':'G','size':1}", "", "NAME_MISMATCH")]
    [InlineData("{'type':'enum','name':'E','symbols':['A'],'default':'A'}", "{'type':'enum','name':'E','symbols':['B']}", "",
        "MISSING_ENUM_SYMBOLS")]
    public void Types_resolve_as_the_specification_says(string one, string other, string reasons, string reverseReasons)
    {
        Assert.Equal(reasons, Sample.KindsOf(Sample.Avro(one).ReasonsNotToRead(Sample.Avro(other))));
        Assert.Equal(reverseReasons, Sample.KindsOf(Sample.Avro(other).ReasonsNotToRead(Sample.Avro(one))));
    }

    [Theory]
    [InlineData("{'name':'c','type':'null'}", "READER_FIELD_MISSING_DEFAULT_VALUE")]
    [InlineData("{'name':'c','type':'null','default':null}", "")]
    [InlineData("{'name':'c','type':'int','aliases':['a']}", "")]
    [InlineData("{'name':'b','type':'int','aliases':['a']}", "NAME_MISMATCH")]
    public void A_field_needs_one_field_of_the_writer_or_a_default(string field, string reasons)
    {
        ParsedSchema writer = Sample.Avro(Sample.Record("{'name':'a','type':'int'},{'name':'b','type':'int'}"));
        Assert.Equal(reasons, Sample.KindsOf(Sample.Avro(Sample.Record(field)).ReasonsNotToRead(writer)));
    }

    [Fact]
    public void A_reason_names_the_field_within_an_optional_recursive_record()
    {
        Assert.Contains(
            new Incompatibility("TYPE_MISMATCH", "/fields/0/type/1/fields/1/type",
                "The field 'home.zip' has the type int in the reader, which can't read the writer's string."),
            Person("int").ReasonsNotToRead(Person("string")));

        static ParsedSchema Person(string zip)
        {
            string home = Sample.Record($"{{'name':'owner','type':'R'}},{{'name':'zip','type':'{zip}'}}", "Home");
            return Sample.Avro(Sample.Record($"{{'name':'home','type':['null',{home}]}}"));
        }
    }
}
