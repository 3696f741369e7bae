using System.Text;
using Xunit;
using static Sluice.RegistryTests.Samples;

namespace Sluice.RegistryTests;

public sealed class TopicFormatTests
{
    private readonly PureRegistry _registry = new();

    [Fact]
    public void Records_have_the_keys_and_values_of_Confluent()
    {
        // This is the MD5 of the two brackets.
        Assert.Equal("d7517139-8898-7e93-3198-0363e24189ce", _registry.Ask("POST /subjects/a/versions", Schema("[]"), "guid"));
        Assert.Equal("[]", _registry.Ask("GET /schemas/guids/d7517139-8898-7e93-3198-0363e24189ce", field: "schema"));
        _registry.Send("DELETE /subjects/a");
        _registry.Send("PUT /config", "{'compatibility':'none'}");
        string[] expected =
        [
            "{'keytype':'SCHEMA','subject':'a','version':1,'magic':1}{'subject':'a','version':1,'id':1,'schema':'[]','deleted':false}",
            "{'keytype':'DELETE_SUBJECT','subject':'a','magic':0}{'subject':'a','version':1}",
            "{'keytype':'CONFIG','subject':null,'magic':0}{'compatibilityLevel':'NONE'}",
        ];
        Assert.Equal(expected.Select(Json), _registry.Log.Select(record => Encoding.UTF8.GetString([.. record.Key, .. record.Value!])));
    }

    [Fact]
    public void A_topic_is_taken_over_with_its_ids_whatever_has_printed_its_schemas()
    {
        _registry.Append(Stored("a", 3, 70, "{ 'fields': [], 'name': 'A', 'type': 'record' }"));
        _registry.Append(Stored("broken", 1, 71, "not Avro"));
        _registry.Append(Stored("thief", 1, 70, "'int'"));
        _registry.Append(("{'keytype':'ASSOC','magic':0}", "{}"));
        _registry.Append(("not JSON", "{}"));

        Assert.Equal(("['a','broken']", "not Avro"), (_registry.Send("GET /subjects"), _registry.Send("GET /schemas/ids/71/schema")));
        Assert.Equal(("70", "70"), (_registry.Register("a", Record("A")), _registry.Register("b", Record("A"))));
        Assert.Equal(("['a','b']", "72"), (_registry.Send("GET /schemas/ids/70/subjects"), _registry.Register("c", Record("C"))));
    }

    [Fact]
    public void A_cleared_subject_makes_room_for_an_import()
    {
        _registry.Append(Stored("a", 1, 1, "'int'"));
        _registry.Send("DELETE /subjects/a");
        _registry.Append(("{'keytype':'CLEAR_SUBJECT','magic':0}", "{}"));
        _registry.Append(Stored("b", 1, 1, "'long'"));
        Assert.Equal("'long'", _registry.Send("GET /schemas/ids/1/schema"));
    }

    [Fact]
    public void What_was_stored_under_another_spelling_of_its_key_stays_deleted()
    {
        _registry.Append(("{'magic':0,'keytype':'CONFIG'}", "{'compatibilityLevel':'NONE'}"));
        Assert.Equal("{'compatibilityLevel':'NONE'}", _registry.Send("DELETE /config"));
        _registry.Compact();
        Assert.Equal("{'compatibilityLevel':'BACKWARD'}", _registry.Send("GET /config"));
    }

    [Fact]
    public void A_chain_of_references_ends_at_its_limit()
    {
        for (int i = 1; i <= 200; i++) _registry.Append((Stored("a", i, i, "").Key, Refer((i % 200) + 1, $",'id':{i}")));
        Assert.Matches("^42201 .* 100 levels", _registry.Send("POST /subjects/b/versions", Refer(1, "")));

        static string Refer(int to, string more) =>
            Schema("'int'", $"'references':[{{'name':'N{to}','subject':'a','version':{to}}}]{more}");
    }
}
