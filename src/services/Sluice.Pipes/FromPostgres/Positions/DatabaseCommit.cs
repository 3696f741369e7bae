namespace Sluice.Pipes.FromPostgres.Positions;

/// <summary>The commit of a database transaction. A restored database uses LSNs and ids again, but not with the same time.</summary>
/// <param name="Lsn">Where its commit record starts.</param>
/// <param name="Time">In microseconds since 1970, or null if this only marks a place in the WAL.</param>
internal readonly record struct DatabaseCommit(long Lsn, long? Time);
