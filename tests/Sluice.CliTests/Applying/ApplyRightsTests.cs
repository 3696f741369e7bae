using Sluice.CliTests.Waiting;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Applying;

public sealed class ApplyRightsTests
{
    [Theory]
    [InlineData(AclOperation.Describe, true), InlineData(AclOperation.All, false)]
    public async Task A_plan_deletes_a_topic_only_with_the_permission_on_it_or_on_the_cluster(AclOperation onCluster, bool isRefused)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(static options =>
        {
            options.BrokerConfig["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
            options.BrokerConfig["allow.everyone.if.no.acl.found"] = "true";
            options.Topic("kept").Topic("old");
        });
        await using KafkaClient client = cluster.CreateClient();
        var acl = new Acl("User:ANONYMOUS", AclOperation.Describe, AclResourceType.Topic, "old");
        await client.Admin.CreateAclsAsync(
        [
            acl, acl with { Operation = AclOperation.DescribeConfigs },
            new(acl.Principal, onCluster, AclResourceType.Cluster, Acl.ClusterName),
        ]);
        await cluster.WaitForBrokersAsync(CancellationToken.None);
        using var folder = new TemporaryDirectory();
        await File.WriteAllTextAsync(folder["a.yaml"], "topics: [kept]");

        ProgramResult result = await cluster.Start($"apply --dry-run --prune topics '{folder["a.yaml"].Replace('\\', '/')}'").WaitAsync();

        Assert.Contains("delete\ttopic\told", result.Out, StringComparison.Ordinal);
        Assert.Equal(isRefused, result.Error.Contains("You may not make all of these changes", StringComparison.Ordinal));
    }
}
