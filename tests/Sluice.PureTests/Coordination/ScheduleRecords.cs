using System.Text;
using Sluice.Protocol.Records;

namespace Sluice.Tests.Coordination;

/// <summary>Builds records for a schedule topic. Headers are written as "name=value", separated by semicolons.</summary>
internal static class ScheduleRecords
{
    public const long NowMs = 1_700_000_000_000;

    public static byte[] Batch(string? key, string value, string headers, RecordBatchSettings? settings = null, long timestampMs = NowMs) =>
        Batch([(key, value, headers)], settings, timestampMs);

    public static byte[] Batch(
        IEnumerable<(string? Key, string Value, string Headers)> records, RecordBatchSettings? settings = null, long timestampMs = NowMs)
    {
        using var builder = new RecordBatchBuilder(settings ?? new RecordBatchSettings());
        foreach ((string? key, string value, string headers) in records)
        {
            RecordHeader[] parsed =
            [
                .. from header in headers.Split(';', StringSplitOptions.RemoveEmptyEntries)
                   let parts = header.Split('=', 2)
                   select new RecordHeader(parts[0], parts.Length == 1 ? null : Encoding.UTF8.GetBytes(parts[1])),
            ];
            builder.Append(timestampMs, key is null ? null : Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value), parsed);
        }

        return builder.Build();
    }

    public static string At(long dueMs, string? id = null) =>
        FormattableString.Invariant($"sluice-deliver-at={dueMs}") + (id is null ? "" : $";sluice-schedule-id={id}");

    /// <summary>Returns a reader of an uncompressed batch that stands before the first record.</summary>
    public static RecordReader Open(ReadOnlySpan<byte> batch, out RecordBatchHeader header)
    {
        Xunit.Assert.True(RecordBatchHeader.TryRead(batch, out header));
        return new RecordReader(header, batch[RecordBatchHeader.Size..header.TotalSize]);
    }

    public static string HeadersOf(in RecordReader record)
    {
        List<string> all = [];
        for (RecordHeaderReader headers = record.Headers; headers.Read();)
            all.Add(Encoding.UTF8.GetString(headers.Key) + (headers.ValueIsNull ? "" : $"={Encoding.UTF8.GetString(headers.Value)}"));
        return string.Join(';', all);
    }
}
