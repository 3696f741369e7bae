using System.Text;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Xunit;

namespace Sluice.Stepped;

/// <summary>Reads the dead letters of share groups.</summary>
internal static class SteppedLetters
{
    public const string TopicSetting = "errors.deadletterqueue.topic.name";
    public const string CopySetting = "errors.deadletterqueue.copy.record.enable";
    public const string EnableSetting = "errors.deadletterqueue.group.enable";

    /// <summary>Returns all committed letters of a partition. The client must be connected to its leader.</summary>
    public static List<(OrderedDictionary<string, string> Headers, byte[]? Value)> ReadLetters(
        this SteppedClient client, string topic, int partition = 0)
    {
        List<(OrderedDictionary<string, string>, byte[]?)> letters = [];
        using var scratch = new BoundedBuffer(int.MaxValue);
        for (long offset = 0; ;)
        {
            FetchResponsePartition found = client.Fetch(topic, partition, offset);
            Assert.Equal(ErrorCode.None, (ErrorCode)found.ErrorCode);
            if (offset >= found.HighWatermark) return letters;
            for (Span<byte> rest = found.Records; RecordBatchView.TryRead(rest, out var batch); rest = rest[batch.Bytes.Length..])
            {
                Assert.Equal(CodecStatus.Ok, batch.OpenRecords(scratch, out RecordReader record));
                while (record.Read()) letters.Add((Read(record.Headers), record.ValueIsNull ? null : record.Value.ToArray()));
                offset = batch.Header.NextOffset;
            }
        }
    }

    private static OrderedDictionary<string, string> Read(RecordHeaderReader header)
    {
        OrderedDictionary<string, string> all = [];
        while (header.Read()) all.Add(Encoding.UTF8.GetString(header.Key), Encoding.UTF8.GetString(header.Value));
        return all;
    }
}
