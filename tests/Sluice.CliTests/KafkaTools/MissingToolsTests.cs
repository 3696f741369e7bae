using Sluice.Cli.KafkaTools;
using Xunit;

namespace Sluice.CliTests.KafkaTools;

public sealed class MissingToolsTests
{
    [Theory]
    [InlineData("kafka-server-stob", "there is no such tool. Did you mean kafka-server-stop?")]
    [InlineData("kafka-storge", "there is no such tool. Did you mean kafka-storage?")]
    [InlineData("kafka-something-else", "Sluice does not have this tool.")]
    [InlineData("kafka-mirror-maker", "Sluice does not have this tool. Use sluice mirror.")]
    public void A_missing_tool_is_explained(string tool, string text) => Assert.Equal(text, MissingTools.Explain(tool));

    [Fact]
    public void A_program_that_is_not_called_by_the_name_of_a_tool_is_none() => Assert.Null(MultiCall.ToolName());
}
