using Sluice.Base;
using Sluice.Server.Settings;
using Sluice.Storage.Disks;
using Successor = Sluice.Server.Hosting.Formatting.StorageFormatter;

namespace Sluice.Server.Formatting;

/// <summary>The name that <see cref="Successor"/> had in release 0.2.0.</summary>
[Obsolete("Use Sluice.Server.Hosting.Formatting.StorageFormatter.")]
public sealed class StorageFormatter(
    BrokerSettings settings, IDisk disk, long nowMs, IRandomSource random, Action<string>? onSnapshot = null)
{
    private readonly Successor _formatter = new(settings, disk, nowMs, random, onSnapshot);

    public void Format(FormatRequest request, TextWriter output) => StorageFormatException.Translate(() =>
    {
        _formatter.Format(request.ToSuccessor(), output);
        return true;
    });

    public void CreateDurably(string directory) => _formatter.CreateDurably(directory);
}
