using System.Text;
using Sluice.Serialization;

namespace Sluice.Pipes.FromPostgres.Records;

/// <summary>Debezium's JSON, without the embedded schema. The parts that all records of a table share are encoded once.</summary>
internal sealed class JsonFormat(TableShape table) : IRecordFormat
{
    private readonly JsonValues _values = new();
    private readonly int[] _all = [.. Enumerable.Range(0, table.Columns.Length)];
    private readonly byte[][] _labels = Array.ConvertAll(table.Columns, static column => Encoding.UTF8.GetBytes($"{Quote(column.Name)}:"));

    private readonly byte[] _source = Encoding.UTF8.GetBytes(
        $$""","source":{"connector":"postgresql","name":{{Quote(table.Pipe)}},"db":{{Quote(table.Database)}},"""
        + $"\"schema\":{Quote(table.Name.Schema)},\"table\":{Quote(table.Name.Table)},\"ts_ms\":");

    public string NameOf(int column) => table.Columns[column].Name;

    public Task PrepareAsync(CancellationToken cancellation) => Task.CompletedTask;

    public bool TryWrite(in RowChange change, long nowMs, ByteBuffer key, ByteBuffer value)
    {
        // A compacted topic rejects a record without a key.
        if (change.Keyed is null) key.Add("{}"u8);
        else WriteRow(change.Keyed, table.Key, key);

        value.Add("{\"before\":"u8);
        WriteRow(change.Before, change.IsBeforeComplete ? _all : table.Key, value);
        value.Add(",\"after\":"u8);
        WriteRow(change.After, _all, value);
        value.Add(_source);
        value.AddDigits(change.Time);
        value.Add(change.TransactionId == 0 ? ",\"snapshot\":\"true\",\"txId\":null"u8 : ",\"snapshot\":\"false\",\"txId\":"u8);
        if (change.TransactionId != 0) value.AddDigits(change.TransactionId);
        value.Add(",\"lsn\":"u8);
        value.AddDigits(change.Lsn);
        value.Add("},\"op\":\""u8);
        value.Add(change.Operation);
        value.Add("\",\"ts_ms\":"u8);
        value.AddDigits(nowMs);
        value.Add('}');
        return true;
    }

    private static string Quote(string text)
    {
        var json = new ByteBuffer();
        JsonValues.WriteString(Encoding.UTF8.GetBytes(text), json);
        return Encoding.UTF8.GetString(json.Span);
    }

    private void WriteRow(Row? row, int[] columns, ByteBuffer output)
    {
        if (row is null)
        {
            output.Add("null"u8);
            return;
        }
        char separator = '{';
        foreach (int i in columns)
        {
            Cell cell = row.CellOf(i);
            if (cell == Cell.Dropped) continue;
            output.Add(separator);
            separator = ',';
            output.Add(_labels[i]);
            if (cell == Cell.Text) _values.Write(table.Columns[i], row[i], output);
            else if (cell == Cell.Null) output.Add("null"u8);
            else JsonValues.WriteString(Placeholders.Utf8, output);
        }
        output.Add('}');
    }
}
