using System.Text.Json.Nodes;
using Sluice.Protocol;
using Xunit;

namespace Sluice.ConsoleTests;

public sealed class AccessTests
{
    [Fact]
    public async Task Acls_are_added_checked_and_removed_one_by_one()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.User("admin", "secret").UseAuthorizer = true);
        await console.LogInAsync("admin", "secret");
        Assert.True((bool)(await console.GetAsync("access"))["hasAuthorizer"]!);
        var allow = new
        {
            principal = "User:ann",
            permission = "Allow",
            operation = "Read",
            type = "Topic",
            name = "ord",
            pattern = "Prefixed",
            host = "*",
        };
        var deny = allow with { permission = "Deny", name = "orders", pattern = "Literal" };
        await console.SendAsync("POST", "acls", new[] { allow, deny, allow with { name = "other" } });
        await WaitForTotalAsync(console, "acls", 3);
        Assert.Equal(2, (int)(await console.GetAsync("acls?topic=orders"))["total"]!);

        const string Check = "acls/check?principal=User:ann&type=Topic&name=orders&operation=";
        Assert.True((bool)(await console.GetAsync($"{Check}Describe"))["isAllowed"]!);
        JsonNode read = await console.GetAsync($"{Check}Read");
        Assert.Equal((false, "Deny"), ((bool)read["isAllowed"]!, (string)read["deciding"]![0]!["permission"]!));

        Assert.Equal(400, (await console.TryAsync("POST", "acls", new[] { allow with { operation = "ClusterAction" } })).Status);
        Assert.Equal(400, (await console.TryAsync("DELETE", "acls", deny with { pattern = "Match" })).Status);
        Assert.Equal(400, (await console.TryAsync("DELETE", "acls", deny with { name = null! })).Status);
        await console.SendAsync("DELETE", "acls", deny);
        await WaitForTotalAsync(console, "acls", 2);
        Assert.True((bool)(await console.GetAsync($"{Check}Read"))["isAllowed"]!);

        foreach (var useless in new[] { deny with { host = "localhost" }, deny with { name = "ord*" }, allow with { name = "*" } })
            Assert.Equal(400, (await console.TryAsync("POST", "acls", new[] { useless })).Status);
        var onCluster = allow with { operation = "All", type = "Cluster", name = "kafka-cluster", pattern = "Literal", host = "::1" };
        await console.SendAsync("POST", "acls", new[] { onCluster, deny with { operation = "All" } });
        Assert.Contains("0:0:0:0:0:0:0:1", (await WaitForTotalAsync(console, "acls", 4)).ToJsonString());
        Assert.True((bool)(await console.GetAsync($"{Check}Create&host=::1"))["isAllowed"]!);
        Assert.True((bool)(await console.GetAsync($"{Check}Delete&host=::1"))["isAllowed"]!);
        Assert.False((bool)(await console.GetAsync($"{Check}Delete&host=::2"))["isAllowed"]!);
    }

    [Fact]
    public async Task A_new_password_replaces_that_of_each_mechanism()
    {
        await using TestConsole console = await TestConsole.StartAsync();
        await console.SendAsync("POST", "users", new { name = "ann", password = "old" });
        await console.WaitForAsync("users", page => page["items"]!.AsArray().FirstOrDefault()?["mechanisms"]!.AsArray().Count == 2);
        long before = console.Cluster.Faults.Count(ApiKey.AlterUserScramCredentials);

        await console.SendAsync("PUT", "users", new { name = "ann", password = "new" });

        Assert.Equal(before + 2, console.Cluster.Faults.Count(ApiKey.AlterUserScramCredentials));
    }

    [Fact]
    public async Task Users_and_quotas_need_no_authorizer()
    {
        await using TestConsole console = await TestConsole.StartAsync();
        Assert.False((bool)(await console.GetAsync("access"))["hasAuthorizer"]!);
        var user = new { name = "a/b", password = "secret" };
        Assert.Equal(404, (await console.TryAsync("PUT", "users", user)).Status);
        await console.SendAsync("POST", "users", user);
        await console.WaitForAsync("users", page => page["items"]!.AsArray().FirstOrDefault()?["mechanisms"]!.AsArray().Count == 2);
        Assert.Equal(409, (await console.TryAsync("POST", "users", user)).Status);
        await console.SendAsync("PUT", "users", user with { password = "another" });
        await console.SendAsync("DELETE", "users?name=a%2Fb");
        await WaitForTotalAsync(console, "users", 0);

        var quota = new { clients = new { user = "" }, limits = new Dictionary<string, double?> { ["producer_byte_rate"] = 1e6 } };
        await console.SendAsync("PUT", "quotas", quota);
        JsonNode row = (await WaitForTotalAsync(console, "quotas", 1))["items"]![0]!;
        Assert.Equal(("every other user", 1e6), ((string)row["description"]!, (double)row["limits"]!["producer_byte_rate"]!));
        quota.limits["producer_byte_rate"] = null;
        await console.SendAsync("PUT", "quotas", quota);
        await WaitForTotalAsync(console, "quotas", 0);

        quota.limits["producer_byte_rate"] = 1e6;
        await console.Kafka.Admin.AlterClientQuotasAsync(new QuotaClients("User:ann", null, null), quota.limits);
        JsonNode slip = (await WaitForTotalAsync(console, "quotas", 1))["items"]![0]!;
        Assert.Contains("Leave out \"User:\"", (string?)slip["warning"], StringComparison.Ordinal);
        Assert.Null(row["warning"]);
    }

    private static Task<JsonNode> WaitForTotalAsync(TestConsole console, string path, int total) =>
        console.WaitForAsync(path, page => (int)page["total"]! == total);
}
