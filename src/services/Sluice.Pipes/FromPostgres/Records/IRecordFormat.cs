namespace Sluice.Pipes.FromPostgres.Records;

/// <summary>Writes the changes of one <see cref="TableShape"/> in Debezium's form.</summary>
internal interface IRecordFormat
{
    /// <summary>Appends the key and the value. After false, the caller must discard both, and call <see cref="PrepareAsync"/>.</summary>
    /// <param name="nowMs">The record's <c>ts_ms</c>.</param>
    bool TryWrite(in RowChange change, long nowMs, ByteBuffer key, ByteBuffer value);

    /// <summary>Returns the name that a column has in the records.</summary>
    string NameOf(int column);

    /// <summary>Registers the schemas that the last <see cref="TryWrite"/> lacked.</summary>
    Task PrepareAsync(CancellationToken cancellation);
}
