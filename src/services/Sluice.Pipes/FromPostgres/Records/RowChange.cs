namespace Sluice.Pipes.FromPostgres.Records;

/// <summary>What one record says.</summary>
/// <param name="Operation">Debezium's letter.</param>
/// <param name="Time">When the transaction committed, or when the copy began, in milliseconds since 1970.</param>
internal readonly record struct RowChange(char Operation, long Time)
{
    public const char Read = 'r', Create = 'c', Update = 'u', Delete = 'd', Truncate = 't';

    public Row? Before { get; init; }

    /// <summary>False if only the key of <see cref="Before"/> is known. Its other columns are then left out, and not null.</summary>
    public bool IsBeforeComplete { get; init; }

    public Row? After { get; init; }

    /// <summary>The database's transaction, or 0 for the records of a copy.</summary>
    public uint TransactionId { get; init; }

    public long Lsn { get; init; }

    /// <summary>The row that has the record's key, or null for a truncation.</summary>
    public Row? Keyed => After ?? Before;
}
