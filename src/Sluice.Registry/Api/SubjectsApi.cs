using System.Text;
using Sluice.Registry.Rules;
using Sluice.Registry.State;

namespace Sluice.Registry.Api;

/// <summary>The routes under <c>/subjects</c> and <c>/compatibility</c>.</summary>
internal static class SubjectsApi
{
    public static Route? Find(string[] path) => path switch
    {
        [] => new(List),
        [var name] => new(Post: call => LookUp(call, call.Subject(name)), Delete: call => Delete(call, call.Subject(name))),
        [var name, "metadata"] => new(call => FindByMetadata(call, call.Subject(name))),
        [var name, "versions"] => new(call => ListVersions(call, call.Subject(name)), Post: call => Register(call, call.Subject(name))),
        [var name, "versions", var version] => new(
            call => Bodies.Entry(call, call.Version(name, version)), Delete: call => DeleteVersion(call, call.Subject(name), version)),
        [var name, "versions", var version, "schema"] => new(call => Encoding.UTF8.GetBytes(call.Format(call.Version(name, version)).Text)),
        [var name, "versions", var version, "referencedby" or "referencedBy"] => new(call => ListReferrers(call, name, version)),
        _ => null,
    };

    public static byte[] Check(Call call, string name, string? version)
    {
        string subject = call.Subject(name);
        SchemaVersion[] versions = [.. call.State.VersionsOf(subject)];
        if (version is not null)
        {
            int number = Call.ParseVersion(version);
            versions = call.State.Find(subject, number) is { } found ? [found] : [];
            if (versions is [] && number != SchemaVersion.Latest) throw Refusals.NoVersion(number);
        }
        Candidate candidate = call.ReadCandidate(subject);
        List<string> reasons = [];
        if (candidate.FindAmong(versions) is null)
        {
            candidate.CheckAsNew();
            reasons = Compatibility.Check(candidate, versions);
        }
        return JsonFields.WriteObject(json =>
        {
            json.WriteBoolean("is_compatible", reasons.Count == 0);
            if (!call.Target.Has("verbose")) return;
            json.WritePropertyName("messages");
            json.WriteRawValue(Bodies.Names(reasons));
        });
    }

    private static Func<bool, bool> ShowsIfDeleted(Call call)
    {
        (bool only, bool also) = (call.Target.Has("deletedOnly"), call.WithDeleted);
        return isDeleted => isDeleted ? only || also : !only;
    }

    private static byte[] List(Call call)
    {
        Func<bool, bool> shows = ShowsIfDeleted(call);
        return Bodies.Names(call.Target.Page(call.ListSubjects().Where(subject => shows(!call.State.VersionsOf(subject).Any()))));
    }

    private static byte[] ListVersions(Call call, string subject)
    {
        Func<bool, bool> shows = ShowsIfDeleted(call);
        SchemaVersion[] versions = VersionsOf(call, subject, withDeleted: shows(true));
        return Bodies.Numbers(call.Target.Page(versions.Where(version => shows(version.IsDeleted)).Select(version => version.Number)));
    }

    private static byte[] ListReferrers(Call call, string name, string version)
    {
        SchemaVersion target = call.State.Get(call.Subject(name), Call.ParseVersion(version), withDeleted: true);
        IEnumerable<int> ids = call.State.ReferrersOf(target).Where(referrer => !referrer.IsDeleted).Select(referrer => referrer.Id);
        return Bodies.Numbers(call.Target.Page(ids.Distinct().Order()));
    }

    private static byte[] LookUp(Call call, string subject)
    {
        SchemaVersion[] versions = VersionsOf(call, subject, call.WithDeleted);
        return Bodies.Entry(call, call.ReadCandidate(subject).FindAmong(versions) ?? throw Refusals.NoSchema());
    }

    private static byte[] FindByMetadata(Call call, string subject)
    {
        (string Key, string Value)[] wanted = [.. call.Target.All("key").Zip(call.Target.All("value"))];
        SchemaVersion? found = VersionsOf(call, subject, call.WithDeleted)
            .LastOrDefault(version => wanted.All(property => Contracts.PropertyOf(version.Body, property.Key) == property.Value));
        return Bodies.Entry(call, found ?? throw Refusals.NoSchema());
    }

    private static byte[] Register(Call call, string subject)
    {
        Subjects.Check(subject);
        Candidate candidate = call.ReadCandidate(subject);

        // Clients send 0 or -1 for what they leave to the registry. But old registries began with the id 0.
        (int? id, int? number) = (call.Body.Number("id"), call.Body.Number("version"));
        bool hasId = id > 0 || (id == 0 && candidate.IsImport);
        SchemaVersion version = new Registration(call.Change, candidate).Register(hasId ? id : null, number > 0 ? number : null);
        return JsonFields.WriteObject(json =>
        {
            json.WriteNumber("id", version.Id);
            json.WriteNumber("version", version.Number);
            json.WriteString("guid", version.Guid);
            call.Format(version).WriteFields(json, namesAvro: true);
        });
    }

    private static byte[] Delete(Call call, string subject) =>
        Bodies.Numbers(Deletions.DeleteSubject(call.Change, subject, call.Target.Has("permanent")));

    private static byte[] DeleteVersion(Call call, string subject, string version)
    {
        int deleted = Deletions.DeleteVersion(call.Change, subject, Call.ParseVersion(version), call.Target.Has("permanent"));
        return JsonFields.Write(json => json.WriteNumberValue(deleted));
    }

    private static SchemaVersion[] VersionsOf(Call call, string subject, bool withDeleted) =>
        call.State.VersionsOf(subject, withDeleted).ToArray() is [_, ..] versions ? versions : throw Refusals.NoSubject(subject);
}
