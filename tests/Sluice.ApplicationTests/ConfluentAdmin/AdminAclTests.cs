using Sluice.Confluent;
using Sluice.Confluent.Admin;
using Sluice.Testing;
using Xunit;

// As an application is, this is outside of the namespace Sluice, whose types have the same names.
namespace ConfluentApplication;

public sealed class AdminAclTests
{
    [Fact]
    public async Task Equal_ACLs_get_a_report_each()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options =>
        {
            options.UseTcp = true;
            options.BrokerConfig["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
            options.BrokerConfig["super.users"] = "User:ANONYMOUS";
        });
        using var admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = cluster.BootstrapServers }).Build();
        var good = new AclBinding
        {
            Pattern = new() { Type = ResourceType.Group, Name = "g", ResourcePatternType = ResourcePatternType.Prefixed },
            Entry = new() { Principal = "User:ada", Host = "*", Operation = AclOperation.Read, PermissionType = AclPermissionType.Deny },
        };
        AclBinding bad = good.Clone();
        bad.Entry.Principal = "ada";
        var failure = await Assert.ThrowsAsync<CreateAclsException>(() => admin.CreateAclsAsync([good, good, bad]));
        Assert.Equal([false, false, true], failure.Results.Select(one => one.Error.IsError));
        Assert.Equal([good], (await admin.DeleteAclsAsync([good.ToFilter()])).Single().AclBindings);
    }
}
