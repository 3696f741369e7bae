using Sluice.Testing;
using Xunit;

namespace Sluice.RegistryTests;

public sealed class LoginTests
{
    [Fact]
    public async Task Users_of_the_cluster_may_do_what_their_ACLs_on_the_topic_allow_and_guessing_locks_none_of_them_out()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options =>
        {
            options.User("reader", "r:1").User("other", "o");
            (options.UseAuthorizer, options.SaslMechanisms) = (true, [SaslMechanism.Plain]);
            options.BrokerConfig["connection.failed.authentication.delay.ms"] = "0";
        });
        await using KafkaClient admin = cluster.CreateClient();
        await admin.Admin.CreateAclsAsync([new Acl("User:reader", AclOperation.Read, AclResourceType.Topic, "_schemas")]);
        await using var node = new RegistryNode(cluster, hasUsers: true);

        Assert.Matches("kafka-cluster", await node.AskAsync("GET /v1/metadata/id", field: "scope"));
        Assert.Equal(("401", "1"), (await node.RegisterAsync("A"), await node.As("admin:admin").RegisterAsync("A")));
        Assert.Equal("40301", await node.As("other:o").AskAsync("GET /schemas/ids/1"));
        Assert.Equal("404", await node.AskAsync("GET /associations/resources/-/a"));
        Assert.Equal(("1", "40301"), (await node.As("reader:r:1").RegisterAsync("A"), await node.RegisterAsync("B")));

        string[] guesses = await Task.WhenAll(Enumerable.Range(0, 11).Select(i => node.As($"admin:{i}").AskAsync("GET /subjects")));
        Assert.Equal([.. Enumerable.Repeat("401", 10), "429"], guesses);
        Assert.Equal("2", await node.As("admin:admin").RegisterAsync("B"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_deleted_user_changes_nothing_with_a_login_that_the_registry_remembers()
    {
        const SaslMechanism scram = SaslMechanism.ScramSha256;
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.User("carol", "c").SaslMechanisms = [scram]);
        await using KafkaClient admin = cluster.CreateClient();
        await using var node = new RegistryNode(cluster, hasUsers: true, mechanism: scram);
        Assert.Equal("1", await node.As("carol:c").RegisterAsync("A"));

        await admin.Admin.DeleteScramCredentialAsync("carol", scram);
        await Task.Delay(TimeSpan.FromSeconds(1.1), TestContext.Current.CancellationToken); // A verdict counts for one second.

        Assert.Equal("401", await node.RegisterAsync("B"));
    }
}
