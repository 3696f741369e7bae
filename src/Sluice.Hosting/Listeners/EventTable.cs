using System.Text;

namespace Sluice.Hosting.Listeners;

/// <summary>Finds the handler for a record by its headers. They only choose among the handlers, and never load a type.</summary>
/// <param name="onlyHeader">The header that names the type, or null for the usual ones.</param>
internal sealed class EventTable(string? onlyHeader)
{
    private const string OfSpring = "__TypeId__";
    private const string OfKafkaFlow = "Message-Type";
    private const int MaxNameLength = 512;

    private readonly string[] _headers = onlyHeader is null ? [EventNames.Header, OfSpring, OfKafkaFlow, "ce_type"] : [onlyHeader];
    private readonly Dictionary<string, EventRoute> _byName = new(StringComparer.Ordinal);
    private readonly Dictionary<string, EventRoute> _byClass = new(StringComparer.Ordinal); // those whose name nobody has chosen
    private EventRoute? _other;

    public IEnumerable<EventRoute> Routes => _other is null ? _byName.Values : _byName.Values.Append(_other);

    /// <summary>Returns what is wrong with the route, or null.</summary>
    public string? Add(EventRoute route, string? name, bool isDefault)
    {
        if (isDefault) return (_other ??= route) == route ? null : "Two handlers take all other records. Remove one.";
        name ??= EventNames.FindChosen(route.Type);
        if (name is null)
        {
            if (route.Type == typeof(Ignore) || route.Type == typeof(object) || route.Type.IsAbstract)
                return "A handler doesn't say which type of event it takes. Give it a value of a concrete type, or a name.";
            _byClass[name = EventNames.Of(route.Type)] = route;
        }
        return _byName.TryAdd(name, route) ? null : $"Two handlers take the type {name}. Merge them, or give their types other names.";
    }

    public ListenerHandler<object?, object?> ToHandler() =>
        new((in record, context, token) => Find(record.Headers)!.HandleAsync(in record, context, token), null)
        {
            NeedsContext = Routes.Any(static route => route.NeedsContext),
            Observer = Routes.First().Observer,
            Keys = new EventDeserializer(this, MessageComponentType.Key),
            Values = new EventDeserializer(this, MessageComponentType.Value),
        };

    public EventRoute? Find(Headers headers)
    {
        foreach (string name in _headers)
        {
            if (headers.TryGetLast(name, out Header header) && Find(header.Value.Span, name is OfSpring or OfKafkaFlow) is { } route)
                return route;
        }
        return _other;
    }

    public KafkaException Refuse(Headers headers) =>
        ListenerErrors.UnknownEvent(_headers.Select(headers.GetString).FirstOrDefault(static name => name is not null), _headers);

    /// <param name="isClass">Whether the name may be like <c>com.shop.Events$Paid</c> or <c>Shop.Paid, Shop.Contracts</c>.</param>
    private EventRoute? Find(ReadOnlySpan<byte> bytes, bool isClass)
    {
        if (bytes.Length > MaxNameLength) return null;
        Span<char> name = stackalloc char[bytes.Length];
        name = name[..Encoding.UTF8.GetChars(bytes, name)];
        if (Find(_byName, name) is { } exact) return exact;
        if (!isClass || name.Contains('[')) return null;
        if (name.IndexOf(',') is >= 0 and int end) name = name[..end];
        return Find(_byName, name) ?? Find(_byClass, name[(name.LastIndexOfAny('.', '$', '+') + 1)..]);
    }

    private static EventRoute? Find(Dictionary<string, EventRoute> routes, ReadOnlySpan<char> name) =>
        routes.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out EventRoute? route) ? route : null;
}
