using System.Net;
using Sluice.Fuzz.Engine;
using Sluice.Metadata.Acls;
using Sluice.Metadata.Images;

namespace Sluice.Fuzz.Acls;

/// <summary>
/// Adds and removes ACLs, and compares the authorizer with <see cref="ReferenceAuthorizer"/>. An input is a question, followed by changes.
/// Their bytes choose among few names, so that ACLs often concern the question and one another.
/// </summary>
internal sealed class AclTarget(string name) : FuzzTarget(name)
{
    private const int ItemBytes = 4;
    private const int Ids = 16;

    private static readonly string[] Names = ["*", "*", "a", "a", "ab", "ab", "abc", "abca", "aa", "aab", "abb", "ac", "b", "A", "*a", ""];
    private static readonly string[] Principals = ["User:a", "User:a", "User:a", "User:*", "User:*", "User:a:", "Group:a", "Group:*"];
    private static readonly KafkaPrincipal[] Users = [.. Principals.Select(text => KafkaPrincipal.TryParse(text)!)];
    private static readonly string[] Hosts = ["10.0.0.1", "10.0.0.1", "10.1", "::ffff:10.0.0.1", "0:0:0:0:0:0:0:1", "::1", "0.0.0.1", ""];
    private static readonly sbyte[] Operations = [2, 2, 2, 2, 3, 3, 3, 4, 5, 6, 7, 8, 8, 8, 10, 11];
    private static readonly Authorizer[] Authorizers = [new([], allowsUncovered: false), new([], allowsUncovered: true)];

    private static readonly (IPAddress Address, string InJava)[] Clients =
    [
        (IPAddress.Parse("10.0.0.1"), "10.0.0.1"), (IPAddress.Parse("::ffff:10.0.0.1"), "10.0.0.1"),
        (IPAddress.IPv6Loopback, "0:0:0:0:0:0:0:1"), (IPAddress.Any, "0.0.0.0"),
    ];

    public override int MaxBytes => 24 * ItemBytes;

    /// <summary>Only the check is measured, not the changes.</summary>
    public override long AllowedBytes(int inputBytes) => 0;

    public override void Generate(FuzzRandom random, CaseBytes into) => random.Fill(into.Take(ItemBytes * (2 + random.Below(7))));

    public override void Run(ReadOnlySpan<byte> input, CaseMeter meter)
    {
        if (input.Length < ItemBytes) return;
        (AclRules rules, AclImage[] acls) = Build(input[ItemBytes..]);
        AclImage asked = Read(input);
        (var type, var operation) = ((AclResourceType)asked.ResourceType, (AclOperation)Math.Max(asked.Operation, (sbyte)3));
        (IPAddress address, string host) = Clients[(input[2] >> 3) & 3];
        (KafkaPrincipal user, Authorizer authorizer) = (Users[input[2] & 7], Authorizers[input[3] & 1]);
        var reference = new ReferenceAuthorizer(acls, asked.Principal, host, allowsUncovered: (input[3] & 1) == 1);

        meter.Begin();
        AclGrants grants = authorizer.Decide(rules, user, address, type, asked.ResourceName);
        meter.End();

        Expect(grants.Allows(operation) == reference.Allows(operation, type, asked.ResourceName), "the decision");
        Expect(authorizer.AllowsAny(rules, user, address, operation, type) == reference.AllowsAny(operation, type), "any resource");
        if (acls is [AclImage first, ..]) Expect(rules.Find(AclQuery.For(first)).Count() == acls.Count(first.Equals), "an exact filter");
        var match = new AclQuery(type, asked.ResourceName, AclPatternType.Match, null, null, AclOperation.Any, AclPermissionType.Any);
        int applying = acls.Count(acl => ReferenceAuthorizer.Applies(acl, type, asked.ResourceName));
        Expect(rules.Find(match).Count() == applying, "a matching filter");
        meter.NoteSize(applying);
        meter.Note(grants.Denies(operation) ? -(int)operation : (int)operation);
        if (grants.Allows(operation)) meter.Accept();
    }

    private static (AclRules Rules, AclImage[] Acls) Build(ReadOnlySpan<byte> changes)
    {
        AclRules rules = AclRules.Empty;
        var byId = new AclImage?[Ids];
        for (; changes.Length >= ItemBytes; changes = changes[ItemBytes..])
        {
            int slot = changes[3] % Ids;
            var id = new Uuid(0, (ulong)slot);
            if (byId[slot] is { } old) (rules, byId[slot]) = (rules.Remove(id, old), null);
            else rules = rules.Add(id, byId[slot] = Read(changes));
        }
        return (rules, [.. byId.OfType<AclImage>()]);
    }

    private static AclImage Read(ReadOnlySpan<byte> bytes) => new(
        (sbyte)(bytes[0] >= 224 ? AclResourceType.Group : AclResourceType.Topic), Names[bytes[0] & 15],
        (sbyte)((bytes[0] & 16) == 0 ? AclPatternType.Literal : AclPatternType.Prefixed), Principals[bytes[2] & 7],
        bytes[2] >= 192 ? Hosts[(bytes[2] >> 3) & 7] : "*", Operations[bytes[1] & 15],
        (sbyte)(bytes[1] >= 176 ? AclPermissionType.Deny : AclPermissionType.Allow));

    private static void Expect(bool agrees, string what)
    {
        if (!agrees) throw new FuzzFinding($"the reference disagrees about {what}");
    }
}
