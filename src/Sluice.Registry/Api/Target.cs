using System.Net;
using Sluice.Registry.State;

namespace Sluice.Registry.Api;

/// <summary>The path and the query of a request. <c>/contexts/NAME</c> in front of a route chooses its context.</summary>
internal sealed class Target
{
    private readonly string[][] _query = [];

    public Target(string text)
    {
        int mark = text.IndexOf('?');
        string path = mark < 0 ? text : text[..mark];
        Path = Array.ConvertAll(path.Split('/', StringSplitOptions.RemoveEmptyEntries), Uri.UnescapeDataString);
        if (Path is ["http:" or "https:", _, ..]) Path = Path[2..]; // Proxies may send the whole URL.
        if (mark >= 0) _query = Array.ConvertAll(text[(mark + 1)..].Split('&'), pair => pair.Split('=', 2));
        if (Path is not ["contexts", var context, _, ..]) return;
        context = context.Trim(':');
        (Context, Path) = (context.StartsWith('.') ? context : $".{context}", Path[2..]);
    }

    public string[] Path { get; }

    public string? Context { get; }

    public string? this[string name] => _query.Length > 0 && All(name).FirstOrDefault() is { Length: > 0 } value ? value : null;

    public IEnumerable<string> All(string name) =>
        _query.Where(pair => pair.Length == 2 && pair[0] == name).Select(pair => WebUtility.UrlDecode(pair[1]));

    public bool Has(string flag) => bool.TryParse(this[flag], out bool isSet) && isSet;

    public string Qualify(string? subject) => Subjects.Qualify(subject ?? "", Context ?? Subjects.DefaultContext);

    public IEnumerable<T> Page<T>(IEnumerable<T> all) =>
        all.Skip(Number("offset") ?? 0).Take(Number("limit") is >= 0 and int limit ? limit : int.MaxValue);

    private int? Number(string name) => this[name] switch
    {
        null => null,
        var text => int.TryParse(text, out int number) ? number : throw Refusals.BadRequest($"{name}={text} is not a number."),
    };
}
