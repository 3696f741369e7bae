using System.Collections.Immutable;

namespace Sluice.Registry.State;

/// <summary>Changes one index of a <see cref="RegistryState"/>. Its order doesn't depend on that of the records.</summary>
internal sealed class VersionIndex<TKey>(ImmutableDictionary<TKey, ImmutableList<SchemaVersion>> before) where TKey : notnull
{
    private static readonly Comparer<SchemaVersion> Order = Comparer<SchemaVersion>.Create(static (left, right) =>
        left.Subject == right.Subject ? left.Number.CompareTo(right.Number) : string.CompareOrdinal(left.Subject, right.Subject));

    // The tree is changed once for each key, and not for each record.
    private readonly Dictionary<TKey, ImmutableList<SchemaVersion>> _changed = [];

    public IEnumerable<TKey> Keys => before.Keys.Union(_changed.Keys);

    public ImmutableList<SchemaVersion> this[TKey key] =>
        _changed.TryGetValue(key, out ImmutableList<SchemaVersion>? versions) ? versions : before.GetValueOrDefault(key, []);

    /// <summary>Returns the version with the same subject and number.</summary>
    public SchemaVersion? FindLike(TKey key, SchemaVersion version) =>
        this[key].BinarySearch(version, Order) is >= 0 and var index ? this[key][index] : null;

    public void Set(TKey key, SchemaVersion version, bool isPresent)
    {
        ImmutableList<SchemaVersion> versions = this[key];
        int index = versions.BinarySearch(version, Order);
        if (isPresent && index < 0) _changed[key] = versions.Insert(~index, version);
        if (!isPresent && index >= 0) _changed[key] = versions.RemoveAt(index);
    }

    public ImmutableDictionary<TKey, ImmutableList<SchemaVersion>> Build() =>
        before.SetItems(_changed).RemoveRange(_changed.Where(static entry => entry.Value.IsEmpty).Select(static entry => entry.Key));
}
