using System.Collections.Concurrent;
using System.Reflection;

namespace Sluice.CliTests.Changes;

/// <summary>Passes calls on to an admin client, and notes those that nobody could cancel.</summary>
internal class WatchedAdmin : DispatchProxy
{
    private IAdminClient _inner = null!;
    private ConcurrentBag<string> _uncancellable = null!;

    public static IAdminClient Around(IAdminClient inner, ConcurrentBag<string> uncancellable)
    {
        IAdminClient proxy = Create<IAdminClient, WatchedAdmin>();
        var watched = (WatchedAdmin)(object)proxy;
        (watched._inner, watched._uncancellable) = (inner, uncancellable);
        return proxy;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        if (args is [.., CancellationToken { CanBeCanceled: false }]) _uncancellable.Add(targetMethod!.Name);
        object? result = targetMethod!.Invoke(_inner, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
        return result is IAdminClient derived ? Around(derived, _uncancellable) : result;
    }
}
