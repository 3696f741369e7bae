using Sluice.CliTests.Schemas;
using Sluice.Operations.Reporting;
using Xunit;

namespace Sluice.CliTests.Records;

/// <summary>What <c>topic export</c> says about a Parquet file. Sluice.PipeTests checks the columns.</summary>
public sealed class ParquetExportTests(SchemaCluster sluice) : IClassFixture<SchemaCluster>
{
    [Fact]
    public async Task A_file_is_complete_and_the_values_that_it_has_only_as_bytes_are_counted()
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        string export = $"topic export {topic} --format parquet";
        sluice.Run($"schema register {topic}-value -", "\"string\"");
        sluice.Run($"produce {topic} --encode", "\"tea\"");

        ProgramResult sound = sluice.Run(export);
        sluice.Run($"produce {topic} --json --allow-plain", """{"valueBase64":"AAAAJw//"}""");
        string warning = sluice.Run(export).Error;

        Assert.Matches("(?s)^PAR1.*tea.*PAR1$", sound.Out);
        Assert.Equal($"Exported 1 record of \"{topic}\".\n", sound.Error);
        Assert.Matches("Exported 2 records .*\nwarning: 1 value can't be decoded. See the columns _raw and _error.\n(?! )", warning);
        Assert.Matches("Parquet is no text", sluice.Run(export, exitCode: ExitCode.Usage, isTerminal: true).Error);
    }
}
