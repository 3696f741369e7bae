using System.Collections.Immutable;

namespace Sluice.Metadata.Images;

/// <summary>The deleted topics that are kept. Several may have the same name. Immutable.</summary>
internal sealed record KeptTopicsImage
{
    /// <summary>
    /// A node that keeps deleted topics names this among the features of its registration. No level of it is ever finalized, so
    /// controllers that don't know it store it all the same.
    /// </summary>
    public const string Feature = "sluice.kept.topics";

    public static KeptTopicsImage Empty { get; } = new();

    public ImmutableSortedDictionary<Uuid, KeptTopic> ById { get; private init; } = ImmutableSortedDictionary<Uuid, KeptTopic>.Empty;

    public bool IsEmpty => ById.IsEmpty;

    private ImmutableSortedDictionary<string, ImmutableList<Uuid>> IdsByName { get; init; } = SortedMaps.Strings<ImmutableList<Uuid>>();

    public KeptTopic? Find(Uuid id) => ById.GetValueOrDefault(id);

    public IEnumerable<KeptTopic> FindAll(string name) => IdsOf(name).Select(id => ById[id]);

    public KeptTopicsImage With(KeptTopic topic) => new()
    {
        ById = ById.SetItem(topic.Id, topic),
        IdsByName = ById.ContainsKey(topic.Id) ? IdsByName : IdsByName.SetItem(topic.Name, IdsOf(topic.Name).Add(topic.Id)),
    };

    public KeptTopicsImage Without(Uuid id)
    {
        if (Find(id) is not { } topic) return this;
        ImmutableList<Uuid> others = IdsOf(topic.Name).Remove(id);
        return new()
        {
            ById = ById.Remove(id),
            IdsByName = others.IsEmpty ? IdsByName.Remove(topic.Name) : IdsByName.SetItem(topic.Name, others),
        };
    }

    private ImmutableList<Uuid> IdsOf(string name) => IdsByName.GetValueOrDefault(name) ?? [];
}
