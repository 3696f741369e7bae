using Successor = Sluice.Server.Hosting.Formatting.StorageFormatException;

namespace Sluice.Server.Formatting;

/// <summary>The name that <see cref="Successor"/> had in release 0.2.0.</summary>
[Obsolete("Use Sluice.Server.Hosting.Formatting.StorageFormatException.")]
public sealed class StorageFormatException(string message) : Exception(message)
{
    /// <summary>Callers of the old names catch this type, and not its successor.</summary>
    internal static T Translate<T>(Func<T> call)
    {
        try
        {
            return call();
        }
        catch (Successor failure)
        {
            throw new StorageFormatException(failure.Message);
        }
    }
}
