using Sluice.CliTests.Schemas;
using Sluice.CliTests.Waiting;
using Sluice.Operations.Reporting;
using Sluice.Protocol;
using Sluice.Testing;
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

    [Fact]
    public async Task Keys_are_decoded_only_for_a_search()
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        string export = $"topic export {topic} --format parquet";
        sluice.Run($"produce {topic} --json", """{"keyBase64":"AAAAJw//","value":"tea"}""");

        Assert.Equal($"Exported 1 record of \"{topic}\".\n", sluice.Run(export).Error);
        Assert.Matches("(?s)The key at offset 0 .* is not decoded.*Exported 1 record", sluice.Run($"{export} --text tea").Error);
    }

    [Fact]
    public async Task A_file_is_only_partly_done_without_a_registry_for_its_values()
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        sluice.Run($"produce {topic} --json", """{"valueBase64":"AAAAJw//"}""");

        await sluice.Cluster.ExpectAsync(
            $"topic export {topic} --format parquet", ExitCode.PartlyDone,
            "No broker has an address in sluice.registry.listeners", "1 value can't be decoded.", "Name the registry with --registry.");
    }

    [Fact]
    public async Task A_file_is_only_partly_done_behind_an_open_transaction()
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        var config = new ProducerConfig { TransactionalId = topic, TransactionTimeoutMs = 900_000 };
        await using var producer = sluice.Cluster.Client.CreateProducer<string, string>(config);
        await (await producer.BeginTransactionAsync()).ProduceAsync(new(topic, "key", "value"));

        string said = sluice.Run($"topic export {topic} --format parquet", exitCode: ExitCode.PartlyDone).Error;

        Assert.Matches("(?s)An open transaction keeps back.*Exported 0 records", said);
    }

    [Fact]
    public async Task An_export_that_is_stopped_leaves_no_file()
    {
        using var folder = new TemporaryDirectory();
        string topic = await sluice.Cluster.NewTopicAsync();
        sluice.Run($"produce {topic} tea");
        FaultGate fetch = sluice.Cluster.Faults.On(ApiKey.Fetch).FromClient("stopped").Hold();
        string path = folder["a.parquet"].Replace('\\', '/');
        RunningCommand export = sluice.Cluster.Start($"topic export {topic} '{path}' -X client.id=stopped");
        await Task.WhenAny(fetch.Entered, export.WaitAsync());

        export.PressCtrlC();
        fetch.Release();

        Assert.Equal("Stopped. The Parquet file was not written.\n", (await export.WaitAsync()).Error);
        Assert.Empty(Directory.GetFiles(folder.Path));
    }
}
