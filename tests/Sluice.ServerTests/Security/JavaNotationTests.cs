using System.Text.Json;
using Sluice.Security;
using Sluice.Security.Sasl;
using Sluice.Security.Tls;
using Xunit;

namespace Sluice.Tests.Security;

/// <summary>
/// Each line of <c>java-answers.jsonl</c> has a kind, the input, and what Java 25 and the classes of Kafka 4.3.1 made of it. Null stands
/// for an exception.
/// </summary>
public sealed class JavaNotationTests
{
    [Fact]
    public void Names_are_written_as_by_Java() => Compare("name", line => DistinguishedName.Format(Convert.FromHexString(line[1])));

    [Fact]
    public void Names_are_mapped_as_by_Kafka() => Compare("rules", line => new PrincipalMappingRules(line[1]).Map(line[2]));

    [Fact]
    public void JAAS_entries_are_read_as_by_Kafka() => Compare("jaas", line => Format(JaasEntry.Parse(line[1])));

    [Fact]
    [Trait("Category", "Slow")]
    public void A_rule_that_takes_too_long_refuses_the_name_instead_of_leaving_it_to_the_next_rule() =>
        Assert.Null(new PrincipalMappingRules("RULE:CN=(a|aa)+/x/,DEFAULT").Map($"CN={new string('a', 200)}!"));

    [Fact]
    public void A_JAAS_file_has_sections_with_several_entries()
    {
        var sections = JaasEntry.ParseFile("// ours\nKafkaServer {\n A required x=\"};\";\n B optional;\n};\nin.KafkaServer { };");

        Assert.Equal(["A{x=};}", "B{}"], sections["KafkaServer"].Select(Format));
        Assert.Empty(sections["in.KafkaServer"]);
        Assert.Throws<SecurityConfigException>(() => JaasEntry.ParseFile("KafkaServer { A required;"));
    }

    [Fact]
    public void A_mistake_in_JAAS_is_reported_by_its_place_and_not_by_its_text() => Assert.Equal(
        "sasl.jaas.config can't be read. In line 2, column 20, there must be '='.",
        Assert.Throws<SecurityConfigException>(() => JaasEntry.Parse("A required\npassword=top secret;")).Message);

    private static string Format(JaasEntry entry) => entry.LoginModule
        + $"{{{string.Join(", ", entry.Options.Select(pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal))}}}";

    private static void Compare(string kind, Func<string[], string?> answer)
    {
        string[][] lines = [.. File.ReadLines(Repository.PathOf("tests/Sluice.ServerTests/Security/java-answers.jsonl"))
            .Select(line => JsonSerializer.Deserialize<string[]>(line)!).Where(line => line[0] == kind)];
        Assert.NotEmpty(lines);
        Assert.All(lines, line =>
        {
            try
            {
                Assert.Equal(line[^1], answer(line));
            }
            catch (SecurityConfigException)
            {
                Assert.Null(line[^1]);
            }
        });
    }
}
