using Sluice.Registry.State;

namespace Sluice.Registry.Api;

/// <summary>The routes under <c>/mode</c>.</summary>
internal static class ModeApi
{
    public static byte[] Get(Call call)
    {
        string scope = ConfigApi.ScopeOf(call);
        return Describe(HasMode(call, scope) ? call.State.ModeOf(scope) : throw Refusals.NoMode(scope));
    }

    public static byte[] Put(Call call)
    {
        string scope = ConfigApi.ScopeOf(call);
        Subjects.CheckScope(scope);
        string mode = call.Body.Text("mode")?.ToUpperInvariant() ?? "";
        if (!Modes.All.Contains(mode)) throw Refusals.InvalidMode(Modes.All);
        if (mode == Modes.Import && call.State.ModeOf(scope) != Modes.Import && !call.Target.Has("force")) MakeRoom(call, scope);
        call.Change.Add(LogRecord.OfSubject(new RecordKey(RecordKey.Mode, scope), json => json.WriteString("mode", mode)));
        return Describe(mode);
    }

    public static byte[] Delete(Call call)
    {
        string scope = ConfigApi.ScopeOf(call);
        if (!HasMode(call, scope)) throw Refusals.NoSubject(scope);
        if (call.State.OwnModes.TryGetValue(scope, out string? own)) call.Change.Remove(new RecordKey(RecordKey.Mode, scope));
        return Describe(own ?? call.State.ModeOf(scope));
    }

    /// <summary>Writes tombstones and not CLEAR_SUBJECT, whose meaning changes when compaction keeps only the last one.</summary>
    private static void MakeRoom(Call call, string scope)
    {
        SchemaVersion[] versions = [.. call.State.VersionsIn(scope)];
        if (versions.Any(version => !version.IsDeleted))
            throw Refusals.NotPermitted("Cannot import since found existing subjects. Delete them, or use force=true.");
        call.Change.Remove([.. versions.Where(version => call.State.ReferrersOf(version).TrueForAll(referrer => referrer.IsDeleted))]);
    }

    private static bool HasMode(Call call, string scope) => ConfigApi.MayInherit(call) || call.State.OwnModes.ContainsKey(scope);

    private static byte[] Describe(string mode) => JsonFields.WriteObject(json => json.WriteString("mode", mode));
}
