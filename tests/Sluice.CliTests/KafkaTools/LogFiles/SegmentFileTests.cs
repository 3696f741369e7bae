using Sluice.Cli.Support.LogFiles;
using Sluice.Operations.Reporting;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.CliTests.KafkaTools.LogFiles;

/// <summary>Segments with the messages of brokers before Kafka 0.11.</summary>
public sealed class SegmentFileTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_compressed_message_shows_each_message_within() => Assert.Equal(
        [4, 6, 7],
        ListOffsets([.. LegacyMessages.Message(0, 4, 0, 0, [1]), .. LegacyMessages.Compressed(7, CompressionType.Gzip, [50, 60])]));

    [Fact]
    public void A_message_whose_value_reaches_beyond_its_end_is_refused()
    {
        byte[] message = LegacyMessages.Compressed(7, CompressionType.Gzip, [50]);
        message[31] = 1; // in the length of the value

        Assert.Contains("malformed", Assert.Throws<CommandFailedException>(() => ListOffsets(message)).Message, StringComparison.Ordinal);
    }

    private List<long> ListOffsets(byte[] content)
    {
        File.WriteAllBytes(_folder["0.log"], content);
        using var file = new SegmentFile(_folder["0.log"]);
        List<long> offsets = [];
        foreach (StoredBatch batch in file.ReadBatches()) file.VisitRecords(batch, record => offsets.Add(record.Offset));
        return offsets;
    }
}
