using System.Diagnostics.CodeAnalysis;
using Sluice.Hosting.Binding;
using Sluice.Hosting.Listeners;

namespace Sluice.Hosting;

/// <summary>
/// The handlers of a listener whose topics have several types of events. A header of each record names its type: <c>event-type</c>,
/// Spring's <c>__TypeId__</c>, KafkaFlow's <c>Message-Type</c> or CloudEvents' <c>ce_type</c>. A record that no handler takes counts as one
/// whose bytes are wrong.
/// </summary>
/// <remarks>
/// The name of a type is that of its <see cref="EventTypeAttribute"/>, or else that of its class. In the latter case, the package or
/// namespace in the headers of Spring and KafkaFlow doesn't matter.
/// </remarks>
public sealed class EventHandlers
{
    private readonly List<(string? Name, bool IsDefault, Func<BindingSite, BoundHandler?> Bind)> _handlers = [];

    internal EventHandlers()
    {
    }

    /// <summary>The only header that names the type of an event, or null for the usual ones.</summary>
    public string? TypeHeader { get; set; }

    /// <summary>Adds the handler for the type of its value. It has parameters as for <c>MapTopic</c>, but no batch.</summary>
    /// <param name="name">What records call the type, if that is not its name.</param>
    [RequiresUnreferencedCode(HandlerMethod.NeedsReflection)]
    [RequiresDynamicCode(HandlerMethod.NeedsReflection)]
    public EventHandlers On(Delegate handler, string? name = null) =>
        Add(handler, name, isDefault: false, site => HandlerCompiler.Compile(new HandlerMethod(handler), site));

    /// <summary>Adds the handler for a type. This needs no reflection, and works with Native AOT.</summary>
    /// <param name="name">What records call the type, if that is not its name.</param>
    public EventHandlers On<TEvent>(Func<TEvent, MessageContext, CancellationToken, ValueTask> handler, string? name = null) => Add(
        handler, name, isDefault: false, site => site.Bind<Ignore, TEvent>(
            (in record, context, token) => handler(record.IsTombstone ? throw BoundCalls.RefuseTombstone() : record.Value!, context, token),
            null,
            true));

    /// <summary>Adds the handler for a type, which gets whole records. This works with Native AOT.</summary>
    /// <param name="name">What records call the type, if that is not its name.</param>
    public EventHandlers On<TKey, TEvent>(
        Func<ConsumeResult<TKey, TEvent>, MessageContext, CancellationToken, ValueTask> handler, string? name = null) =>
        Add(handler, name, isDefault: false, site => BindRecords(site, handler));

    /// <summary>Adds the handler for records of other types, and for those that name none. Its value is usually bytes or a text.</summary>
    [RequiresUnreferencedCode(HandlerMethod.NeedsReflection)]
    [RequiresDynamicCode(HandlerMethod.NeedsReflection)]
    public EventHandlers Otherwise(Delegate handler) =>
        Add(handler, null, isDefault: true, site => HandlerCompiler.Compile(new HandlerMethod(handler), site));

    /// <summary>Adds the handler for records of other types, and for those that name none. This works with Native AOT.</summary>
    public EventHandlers Otherwise<TKey, TValue>(Func<ConsumeResult<TKey, TValue>, MessageContext, CancellationToken, ValueTask> handler) =>
        Add(handler, null, isDefault: true, site => BindRecords(site, handler));

    /// <summary>Counts the records that no handler takes as processed, without deserializing them.</summary>
    public EventHandlers IgnoreOthers() => Otherwise<Ignore, Ignore>(static (_, context, _) =>
    {
        context.Ack();
        return default;
    });

    internal EventHandlers Add(object handler, string? name, bool isDefault, Func<BindingSite, BoundHandler?> bind)
    {
        ArgumentNullException.ThrowIfNull(handler);
        _handlers.Add((name, isDefault, bind));
        return this;
    }

    /// <summary>Returns null after it has reported problems.</summary>
    internal BoundHandler? Bind(BindingSite site)
    {
        if (_handlers.Count == 0) site.Report("There is no handler.", "Call On for each type of event.");
        BoundHandler?[] bound = [.. _handlers.Select(handler => handler.Bind(site))];
        if (Array.Exists(bound, static handler => handler?.IsBatch == true))
            site.Report("A handler for one type among others can't take batches.", "Take single records.");
        if (site.HasProblems) return null;
        var table = new EventTable(TypeHeader);
        foreach (((string? name, bool isDefault, _), BoundHandler? handler) in _handlers.Zip(bound))
        {
            if (table.Add(handler!.ToRoute(site), name, isDefault) is { } problem) site.Report(problem);
        }
        return site.HasProblems ? null : new BoundHandler<object?, object?>(table.ToHandler())
        {
            TakesContext = Array.TrueForAll(bound, static handler => handler!.TakesContext),
            ResolveSingletons = () => Array.ForEach(bound, static handler => handler!.ResolveSingletons?.Invoke()),
        };
    }

    private static BoundHandler? BindRecords<TKey, TValue>(
        BindingSite site, Func<ConsumeResult<TKey, TValue>, MessageContext, CancellationToken, ValueTask> handler) =>
        site.Bind<TKey, TValue>((in record, context, token) => handler(record, context, token), null, true);
}
