using System.Text.Json;
using Sluice.Registry.Rules;
using Sluice.Registry.State;

namespace Sluice.Registry.Api;

/// <summary>One attempt to answer a request from a state. If another node writes first, the request gets a new one.</summary>
internal sealed class Call(Target target, JsonElement body, Change change, SchemaReader reader)
{
    public Target Target => target;

    public JsonElement Body => body;

    public Change Change { get; } = change;

    public RegistryState State => Change.State;

    public SchemaReader Reader => reader;

    public bool WithDeleted => target.Has("deleted");

    public static int ParseVersion(string text)
    {
        if (text.Trim().Equals("latest", StringComparison.OrdinalIgnoreCase)) return SchemaVersion.Latest;
        return int.TryParse(text, out int number) && number is > 0 or SchemaVersion.Latest ? number : throw Refusals.InvalidVersion(text);
    }

    /// <summary>Returns the subject that a name in the path means, which can be an alias.</summary>
    public string Subject(string name)
    {
        string subject = target.Qualify(name);
        string? alias = State.Configs.GetValueOrDefault(subject)?["alias"];
        return string.IsNullOrEmpty(alias) ? subject : Subjects.Qualify(alias, Subjects.ContextOf(subject));
    }

    public SchemaVersion Version(string name, string version) => State.Get(Subject(name), ParseVersion(version), WithDeleted);

    public Candidate ReadCandidate(string subject) => new(State, Reader, subject, SchemaBody.Read(body), target.Has("normalize"));

    public IEnumerable<string> ListSubjects()
    {
        string? asked = target["subjectPrefix"];
        string prefix = asked is null && target.Context is null ? Subjects.AllContexts : target.Qualify(asked);
        return State.BySubject.Keys.Where(subject => Subjects.HasPrefix(subject, prefix)).Order(StringComparer.Ordinal);
    }

    /// <summary>Returns a schema in the format that the client asks for.</summary>
    public SchemaBody Format(SchemaVersion version) =>
        target["format"] is { } format && Reader.Parse(version).TextIn(format) is { } text
            ? version.Body with { Text = text }
            : version.Body;
}
