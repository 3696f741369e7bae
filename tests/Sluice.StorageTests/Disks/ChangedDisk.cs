using System.Reflection;
using Sluice.Storage.Disks;
using Sluice.TestKit;

namespace Sluice.Tests.Storage.Disks;

/// <summary>Gives a disk in memory a behaviour that only real disks have, such as links or permissions.</summary>
internal static class ChangedDisk
{
    /// <summary>Returns the same disk, in which a function of the arguments replaces one method.</summary>
    public static IDisk Replacing(this IDisk disk, string method, Func<object?[], object?> answer) =>
        Stub.Of<IDisk>((name, arguments) => name == method
            ? answer(arguments)
            : typeof(IDisk).GetMethods().Single(one => one.Name == name && one.GetParameters().Length == arguments.Length)
                .Invoke(disk, BindingFlags.DoNotWrapExceptions, null, arguments, null));
}
