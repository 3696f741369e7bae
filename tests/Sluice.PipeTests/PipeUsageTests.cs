using Sluice.Testing;
using Xunit;

namespace Sluice.PipeTests;

/// <summary>The flags that each kind of pipe has and needs. No command here gets as far as a database or a table.</summary>
public sealed class PipeUsageTests
{
    [Theory]
    [InlineData("from-postgres", "--database URL", "--table SCHEMA.TABLE", "--format FORMAT", "--until-caught-up")]
    [InlineData("to-postgres", "--topic TOPIC", "--database URL", "--table TABLE", "--ignore-unknown-fields", "--dead-letters")]
    [InlineData("to-lake", "--topic TOPIC", "--url URL", "--every DURATION", "--store-config FILE", "--dead-letters")]
    public async Task The_help_begins_with_the_required_flags_and_then_has_the_others_of_the_kind(string kind, params string[] flags)
    {
        await using TestCluster cluster = await TestCluster.StartAsync();

        ProgramResult help = await RunningPipe.ExpectAsync(cluster, ["pipe", kind, "--help"], 0);

        IEnumerable<string> lines = help.Out.Split('\n').Where(static line => line.StartsWith("      --", StringComparison.Ordinal));
        Assert.Equal(flags, lines.Select(static line => line.TrimStart().Split("  ")[0]).Take(flags.Length));
    }

    [Theory]
    [InlineData("from-postgres p --table t", "--database is missing.")]
    [InlineData("from-postgres p --database no-url", "--table is missing.")]
    [InlineData("from-postgres p --database no-url --table t --format xml", "--format cannot be 'xml'.")]
    [InlineData("to-postgres p --topic in --table t", "--database is missing.")]
    [InlineData("to-postgres p --topic in --database no-url", "--table is missing.")]
    [InlineData("to-postgres p --database no-url --table t", "--topic is missing.")]
    [InlineData("to-lake p --topic in", "--url is missing.")]
    [InlineData("to-lake p --topic in --url lake --every soon", "--every soon: ")]
    [InlineData("to-lake p --topic in --url lake --every 86400001ms", "--every must be at most 1d.")]
    [InlineData("to-lake p --topic in --url lake --store-config keys", "--store-config needs a URL of S3 or Azure.")]
    public async Task A_flag_that_is_missing_or_wrong_is_named(string command, string message)
    {
        await using TestCluster cluster = await TestCluster.StartAsync();

        ProgramResult result = await RunningPipe.ExpectAsync(cluster, ["pipe", .. command.Split(' '), "--dry-run"], 2);

        Assert.StartsWith($"error: {message}", result.Error);
    }
}
