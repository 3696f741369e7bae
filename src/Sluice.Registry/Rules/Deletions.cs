using Sluice.Registry.State;

namespace Sluice.Registry.Rules;

/// <summary>Deletes in two steps. After the soft one, a schema can still be read by its id.</summary>
internal static class Deletions
{
    public static int DeleteVersion(Change change, string subject, int number, bool isPermanent)
    {
        RegistryState state = change.State;
        SchemaVersion version = state.Get(subject, number, withDeleted: isPermanent || number != SchemaVersion.Latest);
        state.RequireWritable(subject);
        if (version.IsDeleted && !isPermanent) throw Refusals.VersionDeleted(subject, version.Number);
        RequireUnused(state, version, exceptBy: null);
        if (!version.IsDeleted && isPermanent) throw Refusals.VersionNotDeleted(subject, version.Number);

        if (!isPermanent) change.Add(LogRecord.Of(version.AsDeleted()));
        else if (state.BySubject[subject].Count > 1) change.Remove([version]);
        else Forget(change, subject);
        return version.Number;
    }

    public static int[] DeleteSubject(Change change, string subject, bool isPermanent)
    {
        RegistryState state = change.State;
        SchemaVersion last = state.Get(subject, SchemaVersion.Latest, withDeleted: true);
        state.RequireWritable(subject);
        bool isLive = state.VersionsOf(subject).Any();
        if (!isLive && !isPermanent) throw Refusals.SubjectDeleted(subject);
        SchemaVersion[] versions = [.. state.VersionsOf(subject, withDeleted: isPermanent)];
        foreach (SchemaVersion version in versions) RequireUnused(state, version, exceptBy: subject);
        if (isLive && isPermanent) throw Refusals.SubjectNotDeleted(subject);

        if (isPermanent) Forget(change, subject);
        else change.Add(LogRecord.OfSubject(new(RecordKey.DeleteSubject, subject), json => json.WriteNumber("version", last.Number)));
        return [.. versions.Select(version => version.Number)];
    }

    private static void Forget(Change change, string subject)
    {
        change.Remove(change.State.BySubject[subject]);
        if (change.State.Configs.ContainsKey(subject)) change.Remove(new RecordKey(RecordKey.Config, subject));
        if (change.State.OwnModes.ContainsKey(subject)) change.Remove(new RecordKey(RecordKey.Mode, subject));
    }

    private static void RequireUnused(RegistryState state, SchemaVersion version, string? exceptBy)
    {
        if (state.ReferrersOf(version).Find(referrer => !referrer.IsDeleted && referrer.Subject != exceptBy) is { } user)
            throw Refusals.Referenced(version.Subject, version.Number, user.ToString());
    }
}
