using System.Collections;
using System.Globalization;
using System.Reflection;

namespace Sluice.Mutation;

/// <summary>
/// A fact, or one row of a theory, which is run by reflection. Of xUnit's features it has those that our tests use. A test
/// that needs another one fails without a mutant, and the campaign says so.
/// </summary>
internal sealed record TestCase(Type Class, MethodInfo Method, object?[] Row)
{
    /// <summary>The fixtures that tests share. They live as long as the process.</summary>
    private static readonly Dictionary<Type, object> Fixtures = [];

    public static IEnumerable<TestCase> FindAll(Type type, bool withSlow) =>
        from method in type.GetMethods(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static)
        where !type.IsAbstract
        where Attributes(method, "FactAttribute").Concat(Attributes(method, "TheoryAttribute")).Any(IsEnabled)
        where withSlow || !(IsSlow(type) || IsSlow(method))
        from row in FindRows(method)
        select new TestCase(type, method, row);

    /// <summary>Returns null if the test passes or skips itself, and otherwise why it has failed.</summary>
    public string? Run()
    {
        try
        {
            RunAsync(Create(Class)).GetAwaiter().GetResult();
            return null;
        }
        catch (Exception e)
        {
            Exception cause = e is TargetInvocationException { InnerException: { } inner } ? inner : e;
            return cause.Message.StartsWith("$XunitDynamicSkip$", StringComparison.Ordinal) ? null : cause.GetType().Name;
        }
    }

    public override string ToString() =>
        string.Concat($"{Class}.{Method.Name}({string.Join(", ", Row)})".Take(240).Select(static c => char.IsControl(c) ? ' ' : c));

    private static object Create(Type type)
    {
        ConstructorInfo constructor = type.GetConstructors().Single();
        object created = constructor.Invoke([.. constructor.GetParameters().Select(static parameter => Provide(parameter.ParameterType))]);
        if (type.GetInterface("IAsyncLifetime")?.GetMethod("InitializeAsync")!.Invoke(created, []) is ValueTask initializing)
            initializing.AsTask().GetAwaiter().GetResult();
        return created;
    }

    private static object Provide(Type type)
    {
        if (type.IsInterface) return SilentOutput.Create(type);
        return Fixtures.TryGetValue(type, out object? fixture) ? fixture : Fixtures[type] = Create(type);
    }

    private static IEnumerable<object> Attributes(MemberInfo member, string name) =>
        member.GetCustomAttributes(inherit: true).Where(attribute => attribute.GetType().Name == name);

    private static object? Get(object attribute, string property) => attribute.GetType().GetProperty(property)!.GetValue(attribute);

    private static bool IsEnabled(object fact) => Get(fact, "Skip") is null && Get(fact, "Explicit") is false;

    private static bool IsSlow(MemberInfo member) =>
        Attributes(member, "TraitAttribute").Any(static trait => Get(trait, "Value") is "Slow");

    private static IEnumerable<object?[]> FindRows(MethodInfo method)
    {
        if (method.GetParameters().Length == 0) yield return [];
        foreach (object inline in Attributes(method, "InlineDataAttribute")) yield return (object?[])Get(inline, "Data")!;
        foreach (object data in Attributes(method, "MemberDataAttribute"))
        {
            const BindingFlags Any = BindingFlags.Public | BindingFlags.Static | BindingFlags.FlattenHierarchy
                | BindingFlags.GetProperty | BindingFlags.GetField | BindingFlags.InvokeMethod;
            Type owner = (Type?)Get(data, "MemberType") ?? method.ReflectedType!;
            var arguments = (object?[])Get(data, "Arguments")!;
            object? rows = owner.InvokeMember((string)Get(data, "MemberName")!, Any, null, null, arguments, CultureInfo.InvariantCulture);
            foreach (object row in (IEnumerable)rows!) yield return row as object?[] ?? ValuesOf(row);
        }
    }

    private static object?[] ValuesOf(object row) =>
        (object?[])row.GetType().GetInterface("ITheoryDataRow")!.GetMethod("GetData")!.Invoke(row, [])!;

    /// <summary>An attribute has an <c>int</c> where the test takes a <c>short</c> or a <c>long?</c>.</summary>
    private static object? Convert(object? value, Type parameter)
    {
        Type type = Nullable.GetUnderlyingType(parameter) ?? parameter;
        return value is not null && type.IsPrimitive ? System.Convert.ChangeType(value, type, CultureInfo.InvariantCulture) : value;
    }

    private async Task RunAsync(object test)
    {
        using var disposable = test as IDisposable;
        await using var asyncDisposable = test as IAsyncDisposable;
        object? result = Method.Invoke(test, Arguments());
        if (result is Task running) await running;
        if (result is ValueTask pending) await pending;
    }

    private object?[] Arguments() => [.. Method.GetParameters().Select(Argument)];

    private object? Argument(ParameterInfo parameter, int index)
    {
        bool isGiven = index < Row.Length;
        if (!parameter.IsDefined(typeof(ParamArrayAttribute)) || (isGiven && Row[index] is Array))
            return isGiven ? Convert(Row[index], parameter.ParameterType) : Type.Missing;
        var rest = Array.CreateInstanceFromArrayType(parameter.ParameterType, Row.Length - index);
        for (int i = 0; i < rest.Length; i++) rest.SetValue(Row[index + i], i);
        return rest;
    }
}

/// <summary>Stands in for xUnit's <c>ITestOutputHelper</c>.</summary>
internal class SilentOutput : DispatchProxy
{
    public static object Create(Type helper) => Create(helper, typeof(SilentOutput));

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => null;
}
