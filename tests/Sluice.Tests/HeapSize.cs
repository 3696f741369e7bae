using System.Reflection;

namespace Sluice.Tests;

/// <summary>Measures the arrays that an object keeps alive. The garbage collector can't tell that while other tests run.</summary>
internal static class HeapSize
{
    private const BindingFlags OwnFields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Returns the length of the longest array that can be reached from the object, without passing certain others.</summary>
    public static int LongestArray(object root, params object[] ignored)
    {
        var seen = new HashSet<object>(ignored, ReferenceEqualityComparer.Instance);
        var open = new Stack<object?>([root]);
        int longest = 0;
        while (open.TryPop(out object? next))
        {
            if (next is null or string or MemberInfo or Pointer || next.GetType().IsPrimitive || !seen.Add(next)) continue;
            if (next is Array array)
            {
                longest = Math.Max(longest, array.Length);
                foreach (object? item in array) open.Push(item);
            }
            for (Type? type = next.GetType(); type is not null; type = type.BaseType)
            {
                foreach (FieldInfo field in type.GetFields(OwnFields)) open.Push(field.GetValue(next));
            }
        }
        return longest;
    }
}
