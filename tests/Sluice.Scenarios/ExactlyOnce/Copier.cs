using System.Diagnostics;

namespace Sluice.Scenarios.ExactlyOnce;

/// <summary>One of the workers of a stage. Its process is replaced again and again.</summary>
internal sealed class Copier(int stage, bool isJava, string id)
{
    public int Stage => stage;

    public bool IsJava => isJava;

    public string TransactionalId { get; set; } = id;

    public Process? Process { get; set; }

    /// <summary>Returns its partition of <c>__transaction_state</c>, which follows from Java's hash code of the id.</summary>
    public int FindPartition(int count) => Math.Abs(TransactionalId.Aggregate(0, static (hash, c) => unchecked((31 * hash) + c)) % count);
}
