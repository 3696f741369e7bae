using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.Metadata.Acls;
using Sluice.Metadata.Images;

namespace Sluice.Cli.Commands.Acls;

/// <summary><c>sluice acl check</c>. No request asks a broker about another user, so the command applies Kafka's rules itself.</summary>
internal sealed class AclCheck : FriendlyCommand
{
    private readonly AclOptions _options;

    public AclCheck()
        : base("check", "Says whether the ACLs allow an operation, and which of them decide.", SharedFlags.Cluster | SharedFlags.Output)
    {
        _options = new AclOptions(this, ArgumentArity.ExactlyOne, ArgumentArity.OneOrMore, hasPrefix: false);
        Remarks = "The exit code is 0 if they allow it, and 4 if not. Those in super.users may do everything, whatever the ACLs say.";
        Examples =
        [
            new("Ask whether a user may produce", "sluice acl check alice write --topic orders"),
            new("Include the ACLs for one address", "sluice acl check bob read --group billing --host 10.0.0.7"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        if (_options.ReadAcls(run) is not [{ Operation: not AclOperation.All } asked])
            throw CommandFailedException.Usage("Name only one resource and one operation.");
        await using KafkaClient client = await run.ConnectAsync();
        IReadOnlyList<Acl> all = await client.Admin.ListAclsAsync(
            new AclFilter { ResourceType = asked.ResourceType, ResourceName = asked.ResourceName, PatternType = AclPatternType.Match });
        Acl[] ofUser = [.. all.Where(acl => Covers(acl, asked))];
        if (asked.Host == "*" && ofUser.Any(static acl => acl.Host != "*"))
            run.Warn("Some ACLs apply only to certain addresses. Add --host to include them.");
        Acl[] applying = [.. ofUser.Where(acl => acl.Host == asked.Host || acl.Host == "*")];
        Acl[] denying = [.. applying.Where(static acl => acl.Permission == AclPermissionType.Deny)];
        run.Print(AclText.ToTable(denying.Length > 0 ? denying : applying));
        if (denying.Length == 0 && applying.Length > 0) return run.Finish("The ACLs allow it.");
        run.Say(denying.Length > 0 ? "An ACL denies it."
            : all.Count > 0 ? "No ACL allows it."
            : "The resource has no ACLs. So it is denied, unless the nodes have allow.everyone.if.no.acl.found=true.");
        return ExitCode.NotAuthorized;
    }

    private static bool Covers(Acl acl, Acl asked)
    {
        AclGrants grants = AclGrants.Of(new AclImage(
            (sbyte)acl.ResourceType, acl.ResourceName, (sbyte)acl.PatternType, acl.Principal, acl.Host, (sbyte)acl.Operation,
            (sbyte)acl.Permission));
        bool namesUser = acl.Principal == asked.Principal || acl.Principal == "User:*";
        return namesUser && (grants.Allows(asked.Operation) || grants.Denies(asked.Operation));
    }
}
