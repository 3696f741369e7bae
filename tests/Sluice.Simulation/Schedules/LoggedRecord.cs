using System.Text;
using Sluice.Protocol.Records;

namespace Sluice.Simulation.Schedules;

/// <summary>A record or a transaction marker as a log has it.</summary>
internal sealed record LoggedRecord(
    RecordBatchHeader Batch, long Offset, long TimestampMs, byte[]? Key, byte[]? Value, IReadOnlyList<RecordHeader> Headers)
{
    public bool IsCommitMarker =>
        Batch.IsControl && ControlRecord.TryReadKey(Key, out ControlRecordType type) && type == ControlRecordType.Commit;

    public static LoggedRecord Of(in RecordBatchHeader batch, in RecordReader record)
    {
        List<RecordHeader> headers = [];
        for (RecordHeaderReader reader = record.Headers; reader.Read();)
            headers.Add(new RecordHeader(Encoding.UTF8.GetString(reader.Key), reader.ValueIsNull ? null : reader.Value.ToArray()));
        byte[]? key = record.KeyIsNull ? null : record.Key.ToArray();
        return new LoggedRecord(batch, record.Offset, record.Timestamp, key, record.ValueIsNull ? null : record.Value.ToArray(), headers);
    }

    public byte[]? FindHeader(string name) => Headers.FirstOrDefault(header => header.Key == name).Value;
}
