using Sluice.Operations.Changes;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Changes;

/// <summary>The changes of ACLs, users and quotas that the commands and the console share.</summary>
public sealed class AccessChangeTests : ChangeRig
{
    private static readonly Acl Describing = new("User:ann", AclOperation.Describe, AclResourceType.Topic, "t");

    [Fact]
    public async Task Only_missing_acls_are_created_and_a_revocation_says_what_stays_allowed()
    {
        Acl ofAll = Describing with { Principal = "User:*" };
        await ApplyAsync(await AclCreation.PlanAsync(Context, [Describing]));
        Acl[] shown = [];

        AclCreation both = await ApplyAsync(await AclCreation.PlanAsync(Context, [Describing, ofAll, ofAll], added => shown = added));
        Assert.Equal([ofAll], shown);
        Assert.Equal([ofAll], both.Results.Select(static one => one.Item));
        Assert.Empty((await ApplyAsync(await AclCreation.PlanAsync(Context, [ofAll]))).Results);
        await AclDeletion.PlanAsync(Context, [Describing, ofAll]);
        Assert.Empty(Warnings);

        await ApplyAsync(await AclDeletion.PlanAsync(Context, [Describing]));
        Assert.Contains("stays allowed by another ACL", Assert.Single(Warnings), StringComparison.Ordinal);
        Assert.Equal([ofAll], await Kafka.Admin.ListAclsAsync(new AclFilter()));
    }

    [Fact]
    public async Task A_missing_permission_is_named_with_its_resource()
    {
        await Kafka.Admin.AlterGroupOffsetsAsync("g", [new("t", 0, 0)]);
        Acl ofCluster = Describing with { ResourceType = AclResourceType.Cluster, ResourceName = Acl.ClusterName };
        Acl ofGroup = Describing with { ResourceType = AclResourceType.Group, ResourceName = "g" };
        await Kafka.Admin.CreateAclsAsync([Describing, ofCluster, ofGroup]);
        await SettleAsync();
        await using KafkaClient ofAnn = Cluster.CreateClientFor("ann");
        IAdminClient ann = CreateContext(ofAnn.Admin).Admin;

        Assert.Contains("Delete on the topic \"t\"", await FindAsync(AclOperation.Delete, "t", null), StringComparison.Ordinal);
        Assert.Contains("Read on the group \"g\"", await FindAsync(AclOperation.Read, null, "g"), StringComparison.Ordinal);
        Assert.Contains("Alter on the cluster", await FindAsync(AclOperation.Alter, null, null), StringComparison.Ordinal);
        Assert.Null(await FindAsync(AclOperation.Describe, "t", null) ?? await FindAsync(AclOperation.Describe, null, "g"));

        // All operations on the cluster allow the deletion of any topic, but no write.
        await Kafka.Admin.CreateAclAsync(ofCluster with { Operation = AclOperation.All });
        await SettleAsync();
        Assert.Null(await FindAsync(AclOperation.Delete, "t", null) ?? await FindAsync(AclOperation.Alter, null, null));
        Assert.NotNull(await FindAsync(AclOperation.Write, "t", null));
        Assert.NotNull(await FindAsync(AclOperation.Read, null, "g"));

        Task<string?> FindAsync(AclOperation needed, string? topic, string? group) =>
            Rights.FindMissingAsync(ann, needed, topic, group, Stop.Token);
    }

    [Fact]
    public async Task A_new_password_keeps_the_mechanism_and_the_iterations_of_its_user()
    {
        PasswordChange creation = await PasswordChange.PlanNewAsync(Context, "bob", SaslMechanism.ScramSha256);
        (creation.Password, creation.Iterations) = ("first", 4097);
        await ApplyAsync(creation);
        PasswordChange change = await PasswordChange.PlanAsync(Context, "bob");
        change.Password = "second";

        await ApplyAsync(change);

        Assert.Equal([new("bob", SaslMechanism.ScramSha256, 4097)], await Kafka.Admin.ListScramCredentialsAsync("bob"));
        await ApplyAsync(await UserDeletion.PlanAsync(Context, "bob", ("admin", null)));
        await RefuseAsync("There is no user \"bob\"", () => PasswordChange.PlanAsync(Context, "bob"));
        await RefuseAsync("hardly the name", () => PasswordChange.PlanNewAsync(Context, ""));
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task A_quota_changes_only_while_it_is_as_the_user_saw_it()
    {
        const string Rate = "producer_byte_rate";
        var ann = new QuotaClients("ann");
        await ApplyAsync(await QuotaChange.PlanAsync(Context, new("bob"), new() { [Rate] = 7 }));
        QuotaChange change = await QuotaChange.PlanAsync(Context, ann, new() { [Rate] = 1000 });
        await change.ValidateAsync();
        await SettleAsync();
        await change.RequireSeenAsync(new Dictionary<string, double?>());

        await ApplyAsync(change);

        await change.RequireSeenAsync(new Dictionary<string, double?> { [Rate] = 1000 });
        await RefuseAsync("from 5 to 1000", () => change.RequireSeenAsync(new Dictionary<string, double?> { [Rate] = 5 }));
        await RefuseAsync("rate is no limit", () => QuotaChange.PlanAsync(Context, ann, new() { ["rate"] = 1 }));
        await RefuseAsync("", () => QuotaChange.PlanAsync(Context, new(), new() { [Rate] = 1 }));
        await QuotaChange.PlanAsync(Context, ann, new() { ["rate"] = null });
    }

    [Fact]
    public async Task An_acl_that_could_match_nothing_is_refused_or_gets_a_warning()
    {
        Acl ofGroup = Describing with { ResourceType = AclResourceType.Group };
        (Acl Acl, string Reason)[] slips =
        [
            (Describing with { ResourceName = "" }, "Name a resource"), (ofGroup with { ResourceName = "t*" }, "not a pattern"),
            (ofGroup with { ResourceName = "*", PatternType = AclPatternType.Prefixed }, "not a pattern"),
            (Describing with { ResourceName = "a,b" }, "No topic can have"), (Describing with { Host = "10.1" }, "would mean 10.0.0.1"),
            (ofGroup with { Operation = AclOperation.Write }, "only these operations"),
        ];
        foreach ((Acl acl, string reason) in slips) await RefuseAsync(reason, () => AclCreation.PlanAsync(Context, [acl]));

        await AclCreation.PlanAsync(Context, [Describing with { ResourceName = "*", Host = "10.0.0.1" }]);
        await AclCreation.PlanAsync(Context, [ofGroup with { ResourceName = "a " }, Describing with { Principal = "Group:x" }]);

        Assert.Matches("^Group:x matches nobody.*\\|\"a \" matches nothing", string.Join('|', Warnings).ReplaceLineEndings(" "));
    }

    protected override void Configure(TestClusterOptions options) => options.User("ann", "secret").UseAuthorizer = true;
}
