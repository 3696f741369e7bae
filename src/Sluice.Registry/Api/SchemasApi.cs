using System.Text;
using Sluice.Registry.State;

namespace Sluice.Registry.Api;

/// <summary>The routes under <c>/schemas</c> and <c>/contexts</c>.</summary>
internal static class SchemasApi
{
    public static Route? Find(string[] path) => path switch
    {
        [] => new(List),
        ["types"] => new(_ => Bodies.Names([SchemaBody.Json, SchemaBody.Protobuf, SchemaBody.Avro])),
        ["guids", _] => new(Describe),
        ["ids", var id, .. var rest] when int.TryParse(id, out _) => rest switch
        {
            [] => new(Describe),
            ["schema"] => new(call => Encoding.UTF8.GetBytes(call.Format(Get(call)).Text)),
            ["subjects"] => new(call => Bodies.Names(call.Target.Page(ListUses(call).Select(version => version.Subject).Distinct()))),
            ["versions"] => new(call => Bodies.Objects(call.Target.Page(ListUses(call)), Bodies.WritePlace)),
            _ => null,
        },
        _ => null,
    };

    /// <summary>True if a request asks only what a known id or GUID means, which never changes.</summary>
    public static bool AsksForKnownSchema(Target target, RegistryState state)
    {
        if (target.Path is not ["schemas", "ids" or "guids", _] || target.Has("fetchMaxId")) return false;

        // Under another subject, the id may be that of a context of which this node hasn't heard yet.
        return Seek(target, state) is { } found && (target["subject"] is not { } subject || found.Subject == target.Qualify(subject));
    }

    public static byte[] ListContexts(Call call) =>
        Bodies.Names(call.Target.Page(call.State.HighestIds.Keys.Union([Subjects.DefaultContext]).Order(StringComparer.Ordinal)));

    private static SchemaVersion? Seek(Target target, RegistryState state) => target.Path switch
    {
        [_, "ids", var text, ..] when int.TryParse(text, out int id) => state.FindId(id, target.Qualify(target["subject"])),
        [_, "guids", var text] when Guid.TryParse(text, out Guid guid) && state.ByGuid[guid] is [var first, ..] => first,
        _ => null,
    };

    private static SchemaVersion Get(Call call) => Seek(call.Target, call.State) ?? throw Refusals.NoSchema(call.Target.Path[2]);

    private static byte[] Describe(Call call)
    {
        SchemaVersion version = Get(call);
        bool withMaxId = call.Target.Has("fetchMaxId");
        return withMaxId || call.Target["format"] is not null ? Write() : version.ResponseById ??= Write();

        byte[] Write() => JsonFields.WriteObject(json =>
        {
            Bodies.WriteEntry(json, version, call.Format(version), hasId: false);
            if (withMaxId) json.WriteNumber("maxId", call.State.HighestIds[version.Context]);
        });
    }

    private static IEnumerable<SchemaVersion> ListUses(Call call)
    {
        (SchemaVersion any, bool withDeleted) = (Get(call), call.WithDeleted);
        return call.State.VersionsWithId(any.Context, any.Id).Where(version => withDeleted || !version.IsDeleted);
    }

    private static byte[] List(Call call)
    {
        (int most, bool withDeleted) = (call.Target.Has("latestOnly") ? 1 : int.MaxValue, call.WithDeleted);
        SchemaVersion[] page =
            [.. call.Target.Page(call.ListSubjects().SelectMany(subject => call.State.VersionsOf(subject, withDeleted).TakeLast(most)))];
        if (page.Sum(version => (long)version.Body.Text.Length) > RegistryLimits.ListChars)
            throw Refusals.TooLarge($"These schemas exceed the limit of {RegistryLimits.ListChars} characters. Use offset and limit.");
        return Bodies.Objects(page, (json, version) => Bodies.WriteEntry(json, version, version.Body, hasId: true));
    }
}
