using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore.Storage;

namespace Sluice.Outbox.EntityFrameworkCore;

/// <summary>One call of the operation that an execution strategy repeats. The default stands for code outside of any strategy.</summary>
internal readonly record struct Attempt(ExecutionStrategy? Strategy, int EarlierFailures)
{
    public static Attempt Current => ExecutionStrategy.Current is { } strategy ? new(strategy, GetFailures(strategy).Count) : default;

    public bool HasFailed => Strategy is not null && GetFailures(Strategy).Count > EarlierFailures;

    /// <summary>True if the caller runs in a later attempt of the same strategy.</summary>
    public bool IsBeingRepeated => HasFailed && ExecutionStrategy.Current == Strategy;

    /// <summary>No interceptor hears of a retry. This is a documented member for derived strategies.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_ExceptionsEncountered")]
    private static extern List<Exception> GetFailures(ExecutionStrategy strategy);
}
