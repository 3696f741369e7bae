using Sluice.Operations.Changes;

namespace Sluice.Operations.Acls;

/// <summary>Warns if other ACLs keep a change from doing what it is made for. It looks before the change, which spreads slowly.</summary>
internal static class AclEffects
{
    /// <summary>Each ACL takes a request, so a change of very many is only sampled.</summary>
    private const int MaxChecked = 50;

    public static async Task WarnOfDenialsAsync(ChangeContext context, IEnumerable<Acl> granted)
    {
        foreach (Acl acl in granted.Where(IsCheckable).Take(MaxChecked))
        {
            AclVerdict verdict = await AclVerdict.FindAsync(context.Admin, acl, context.Stop);
            if (verdict is not { IsAllowed: false, Deciding: [var denial, ..] }) continue;
            context.Warn($"{Describe(acl)} stays denied by another ACL: {Describe(denial)}.\n'sluice acl revoke --deny' deletes that.");
        }
    }

    public static async Task WarnOfOtherGrantsAsync(ChangeContext context, Acl[] revoked)
    {
        foreach (Acl acl in revoked.Where(IsCheckable).Take(MaxChecked))
        {
            AclVerdict verdict = await AclVerdict.FindAsync(context.Admin, acl, context.Stop);
            if (!verdict.IsAllowed || verdict.Deciding.Except(revoked).ToArray() is not [var other, ..]) continue;
            context.Warn($"{Describe(acl)} stays allowed by another ACL: {Describe(other)}.\nRevoke that too, or use 'sluice acl deny'.");
        }
    }

    private static bool IsCheckable(Acl acl) => acl is { Permission: AclPermissionType.Allow, Operation: not AclOperation.All };

    public static string Describe(Acl acl) => $"{AclWords.Of(acl.Operation)} for {acl.Principal} on the {AclWords.Of(acl.ResourceType)} "
        + $"{(acl.PatternType == AclPatternType.Prefixed ? "prefix " : "")}\"{acl.ResourceName}\"";
}
