using Sluice.Cli;
using Sluice.Cli.Terminals;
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
}
