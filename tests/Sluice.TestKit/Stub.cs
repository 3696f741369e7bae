using System.Reflection;

namespace Sluice.TestKit;

/// <summary>Implements a large interface with one function, which gets the name and the arguments of each call.</summary>
public class Stub : DispatchProxy
{
    private Func<string, object?[], object?> _answer = null!;

    public static T Of<T>(Func<string, object?[], object?> answer) where T : class
    {
        T proxy = Create<T, Stub>();
        ((Stub)(object)proxy)._answer = answer;
        return proxy;
    }

    /// <summary>Returns what the admin client's calls for several items return.</summary>
    public static Task<IReadOnlyList<T>> List<T>(params IEnumerable<T> items) => Task.FromResult<IReadOnlyList<T>>([.. items]);

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => _answer(targetMethod!.Name, args ?? []);
}
