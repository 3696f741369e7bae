using System.CommandLine;
using Sluice.Cli.Commands.Framework;

namespace Sluice.Cli.Commands.Acls;

/// <summary><c>sluice acl list</c>.</summary>
internal sealed class AclList : FriendlyCommand
{
    private readonly AclOptions _options;

    public AclList()
        : base("list", "Lists all ACLs, or those of a user or a resource.", SharedFlags.Cluster | SharedFlags.Output)
    {
        _options = new AclOptions(this, ArgumentArity.ZeroOrOne, ArgumentArity.ZeroOrMore);
        Examples =
        [
            new("List the ACLs that name a user", "sluice acl list alice"),
            new("List all that apply to a topic, also by a prefix or by '*'", "sluice acl list --topic orders -o json"),
        ];
    }

    /// <summary>Returns the ACLs that any of the filters chooses.</summary>
    public static async Task<Acl[]> FindAsync(IAdminClient admin, IEnumerable<AclFilter> filters)
    {
        List<Acl> found = [];
        foreach (AclFilter filter in filters) found.AddRange(await admin.ListAclsAsync(filter));
        return [.. found.Distinct()];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        AclFilter[] filters = _options.ReadFilters(run, AclPatternType.Match);
        await using KafkaClient client = await run.ConnectAsync();
        Acl[] acls = await FindAsync(client.Admin, filters);
        if (acls.Length == 0) run.Say("There are no such ACLs. 'sluice acl grant' makes some.");
        run.Print(AclText.ToTable(acls));
        return ExitCode.Ok;
    }
}
