using Sluice.Cli;
using Sluice.Cli.Support.Terminals;
using Sluice.Operations.Reporting;
using Xunit;

namespace Sluice.CliTests;

public sealed class CommandLineTypoTests
{
    [Theory]
    [InlineData("up --prot 1", "Did you mean --port?")]
    [InlineData("sever file", "Did you mean server?")]
    public void Only_the_first_unknown_word_gets_a_suggestion(string arguments, string suggestion)
    {
        using var text = new StringWriter();

        Assert.Equal(ExitCode.Usage, CommandLine.Run(arguments.Split(' '), new Terminal(text, text)));

        string line = Assert.Single(text.ToString().Split('\n'), static line => line.Contains("Did you mean", StringComparison.Ordinal));
        Assert.Contains(suggestion, line, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("postgres://ann:secret@db/shop", "postgres://…")]
    [InlineData("postgres://db/shop?password=secret", "postgres://…")]
    [InlineData("postgres://ann:se://cret@db/shop", "postgres://…")]
    [InlineData("postgres://db/shop", "postgres://db/shop")]
    public void An_unknown_word_is_not_repeated_if_it_is_a_URL_that_can_have_a_password(string word, string shown)
    {
        using var text = new StringWriter();

        Assert.Equal(ExitCode.Usage, CommandLine.Run([word], new Terminal(text, text)));

        Assert.StartsWith($"error: '{shown}' is unknown here.", text.ToString(), StringComparison.Ordinal);
    }

    /// <summary>Otherwise later tests would continue on the socket thread, and hang when they wait for the output of a process.</summary>
    [Fact]
    public void A_mistyped_command_for_a_node_does_not_change_the_sockets_of_the_calling_process()
    {
        CommandLine.Run(["up", "--prot", "1"], new Terminal(TextWriter.Null, TextWriter.Null));

        Assert.Null(Environment.GetEnvironmentVariable("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS"));
    }

    [Theory]
    [InlineData("topic trim a --before end --yes --color --dry-run", "--color needs a value")]
    [InlineData("topic alter a -p 2 --unset --dry-run", "--unset needs a value")]
    [InlineData("consume a -g --from=end", "-g needs a value")]
    [InlineData("produce a -k --tombstone x", "-k needs a value")]
    [InlineData("produce a b\uFFFD", "not UTF-8")]
    [InlineData("produce a --key=--json -- -k --json", "Cannot reach")]
    public void Nothing_is_done_with_arguments_that_would_be_misunderstood(string arguments, string error)
    {
        var nowhere = new Dictionary<string, string> { ["SLUICE_BOOTSTRAP_SERVER"] = "127.0.0.1:1" };

        ProgramResult result = new RunningCommand(arguments.Split(' '), variables: nowhere).Wait();

        Assert.Contains(error, result.Error, StringComparison.Ordinal);
    }
}
