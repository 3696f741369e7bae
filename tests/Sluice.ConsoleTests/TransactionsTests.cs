using System.Text.Json.Nodes;
using Sluice.Protocol;
using Xunit;

namespace Sluice.ConsoleTests;

public sealed class TransactionsTests
{
    private const string Hanging = "transactions/hanging?topic=orders&partition=0&startOffset=0";

    private static readonly ProducerConfig Billing = new() { TransactionalId = "billing", TransactionTimeoutMs = 900_000 };

    [Fact]
    public async Task Only_the_open_transaction_that_the_user_has_seen_is_aborted()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("orders"));
        ITransaction<string, string> transaction = await OpenAsync(console);
        JsonNode open = await console.GetAsync("transactions");
        JsonNode row = Assert.Single(open["items"]!.AsArray())!;
        Assert.Empty(open["gaps"]!.AsArray());
        Assert.Equal(("Ongoing", "orders"), ((string)row["state"]!, (string)row["partitions"]![0]!["topic"]!));
        Assert.Equal(409, (await console.TryAsync("DELETE", Hanging)).Status);
        Assert.Equal(409, (await console.TryAsync("DELETE", "transactions?id=billing&started=1")).Status);

        await console.SendAsync("DELETE", $"transactions?id=billing&started={row["started"]}");
        await console.WaitForAsync("transactions", page => (int)page["total"]! == 0);
        await Assert.ThrowsAnyAsync<KafkaException>(() => transaction.CommitAsync());
    }

    [Fact]
    public async Task A_transaction_that_its_coordinator_has_lost_is_found_and_aborted()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("orders"));
        await OpenAsync(console);
        await console.Kafka.Admin.DeleteTopicAsync("__transaction_state");
        JsonNode found = await console.WaitForAsync("transactions/hanging", page => (int)page["total"]! == 1);
        Assert.Equal("orders", (string?)found["items"]![0]!["topic"]);
        await console.SendAsync("DELETE", Hanging);
        Assert.Equal(0, (int)(await console.GetAsync(Hanging))["total"]!);
    }

    [Fact]
    public async Task A_lost_transaction_with_a_recent_record_is_named_as_too_recent_to_judge()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("orders"));
        await OpenAsync(console, minutesAgo: 5);
        Assert.Empty((await console.GetAsync("transactions/hanging"))["gaps"]!.AsArray());

        await console.Kafka.Admin.DeleteTopicAsync("__transaction_state");

        JsonNode found = await console.WaitForAsync("transactions/hanging?topic=orders", page => page["gaps"]!.AsArray().Count > 0);
        Assert.Matches("^Too recent to judge: .* offset 0 of orders-0", (string?)found["gaps"]![0]);
        Assert.Equal((0, 409), ((int)found["total"]!, (await console.TryAsync("DELETE", Hanging)).Status));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_silent_broker_is_named_and_the_transactions_of_the_others_are_listed()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("orders").Brokers = 2);
        await OpenAsync(console);
        int coordinator = (await console.Kafka.Admin.ListTransactionsAsync()).Single().Coordinator;
        int other = console.Cluster.Brokers.Single(broker => broker.Id != coordinator).Id;
        console.Cluster.Faults.On(ApiKey.ListTransactions).ToBroker(other).Times(int.MaxValue).DropConnection();

        JsonNode page = await console.WaitForAsync("transactions", page => (int)page["total"]! == 1);

        Assert.StartsWith($"Could not read the transactions of broker {other}.", (string?)Assert.Single(page["gaps"]!.AsArray()));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_search_names_the_partitions_that_it_could_not_ask()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("orders", 3, 1).Brokers = 3);
        await (await console.Cluster.Topic("orders").GetLeaderAsync(1)).StopAsync();

        JsonNode found = await console.WaitForAsync("transactions/hanging?topic=orders", static _ => true);

        Assert.StartsWith("Not searched: orders-1.", (string?)Assert.Single(found["gaps"]!.AsArray()));
    }

    [Theory]
    [InlineData("other", "another")]
    [InlineData("*", "billing")]
    public async Task A_transaction_that_the_user_may_not_see_is_not_taken_for_a_hanging_one(string allowed, string denied)
    {
        await using TestConsole console =
            await TestConsole.StartAsync(cluster => cluster.Topic("orders").User("ann", "secret").UseAuthorizer = true);
        await console.Kafka.Admin.CreateAclAsync(new Acl("User:ann", AclOperation.All, AclResourceType.Cluster, Acl.ClusterName));
        await console.Kafka.Admin.CreateAclAsync(new Acl("User:ann", AclOperation.All, AclResourceType.Topic, "*"));
        var acl = new Acl("User:ann", AclOperation.Describe, AclResourceType.TransactionalId, allowed);
        await console.Kafka.Admin.CreateAclsAsync([acl, acl with { ResourceName = denied, Permission = AclPermissionType.Deny }]);
        ITransaction<string, string> transaction = await OpenAsync(console);
        await console.LogInAsync("ann", "secret");
        Assert.Contains("all transactional ids", (string?)(await console.TryAsync("DELETE", Hanging)).Body["detail"]);
        await transaction.CommitAsync();
    }

    /// <summary>By default, the record is old enough to make its transaction a suspect. The client disposes the producer.</summary>
    private static async Task<ITransaction<string, string>> OpenAsync(TestConsole console, int minutesAgo = 60)
    {
        ITransaction<string, string> transaction = await console.Kafka.CreateProducer<string, string>(Billing).BeginTransactionAsync();
        await transaction.ProduceAsync(new("orders", "key", "value") { Timestamp = DateTimeOffset.UtcNow.AddMinutes(-minutesAgo) });
        return transaction;
    }
}
