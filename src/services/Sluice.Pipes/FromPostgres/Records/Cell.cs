namespace Sluice.Pipes.FromPostgres.Records;

/// <summary>What a <see cref="Row"/> has for a column.</summary>
internal enum Cell
{
    Null,
    Text,

    /// <summary>A large (TOASTed) value that an update left unchanged, and that PostgreSQL therefore did not send.</summary>
    Unavailable,

    /// <summary>Such a value in a column that has been dropped since. The record lacks the column, like the records that follow.</summary>
    Dropped,
}
