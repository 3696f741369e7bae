using Successor = Sluice.Base.Buffers.MemoryAccount;

namespace Sluice.Storage.Producers;

/// <summary>What limited the memory for producers in release 0.2.0. It now stands for a <see cref="Successor"/> of that size.</summary>
[Obsolete("Use Sluice.Base.Buffers.MemoryAccount.Fixed.")]
public sealed class ProducerBudget(long limitBytes)
{
    private const long NoLimitBytes = long.MaxValue / 2;

    private readonly Successor _account = Successor.Fixed(Math.Min(limitBytes, NoLimitBytes));

    public static ProducerBudget Unlimited => new(NoLimitBytes);

    public bool IsHalfUsed => _account.UsedBytes > limitBytes / 2;

    public static implicit operator Successor(ProducerBudget budget) => budget._account;
}
