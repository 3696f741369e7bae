using Sluice.Cli.Commands.Completion;
using Sluice.Cli.Support.Terminals;
using Xunit;

namespace Sluice.CliTests.Commands;

public sealed class ToolCompletionTests
{
    [Theory]
    [InlineData("sluice kafka-topi", "kafka-topics\n")]
    [InlineData("sluice kafka-topics.sh --bootstrap-s", "--bootstrap-server\n")]
    [InlineData("bin/kafka-topics --bootstrap-s", "--bootstrap-server\n")]
    [InlineData("bin/kafka-topics kafka-topi", "")]
    public void The_tools_of_Kafka_are_completed_behind_sluice_and_as_links(string line, string words)
    {
        using var output = new StringWriter();

        Completer.Run(line, new Terminal(output, TextWriter.Null));

        Assert.Equal(words, output.ToString());
    }
}
