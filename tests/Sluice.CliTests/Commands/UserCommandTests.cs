using Sluice.Cli.Commands.Contexts;
using Sluice.CliTests.Waiting;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Commands;

/// <summary>What a new password and the deletion of a user mean for the logins that exist.</summary>
public sealed class UserCommandTests
{
    [Fact]
    public async Task A_new_password_goes_only_into_the_contexts_that_had_the_old_one_for_this_cluster()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(static options => options.User("ann", "old"));
        using var home = new TemporaryDirectory();
        Dictionary<string, string> variables = new() { ["XDG_CONFIG_HOME"] = home.Path };
        var contexts = new ContextStore(variables.GetValueOrDefault);
        Save("own", cluster.BootstrapServers, "ann", "old");
        Save("older", cluster.BootstrapServers, "ann", "older");
        Save("bob", cluster.BootstrapServers, "bob", "old");
        Save("elsewhere", "elsewhere.test:9092", "ann", "old");
        string[] words = ["user", "password", "ann", "--context", "own"];

        ProgramResult result = await new RunningCommand(words, [.. "new\n"u8], variables, false, new SkippedPauses(cluster)).WaitAsync();

        Assert.True(result.ExitCode == 0, result.ToString());
        Assert.Equal(
            ["bob old", "elsewhere old", "older older", "own new"],
            contexts.List().Order(StringComparer.Ordinal).Select(name => $"{name} {contexts.Read(name)["sasl.password"]}"));
        Assert.Contains("The context \"older\" logs in as ann, and was not updated.", result.Error, StringComparison.Ordinal);
        Assert.Contains("That is your own login.", result.Error, StringComparison.Ordinal);

        void Save(string name, string address, string user, string password) => contexts.Write(name, new Dictionary<string, string>
        {
            ["bootstrap.servers"] = address, ["default.api.timeout.ms"] = "600000", ["security.protocol"] = "SASL_PLAINTEXT",
            ["sasl.mechanism"] = "SCRAM-SHA-256", ["sasl.username"] = user, ["sasl.password"] = password,
        });
    }

    [Theory]
    [InlineData("false", "tokens stay, because sluice.sasl.revocation.enable is false."), InlineData("true", "tokens end.")]
    public async Task A_deletion_says_whether_the_connections_of_the_user_end(string revokes, string effect)
    {
        await using TestCluster cluster =
            await TestCluster.StartAsync(options => options.BrokerConfig["sluice.sasl.revocation.enable"] = revokes);
        await cluster.Client.Admin.SetScramCredentialAsync("ann", SaslMechanism.ScramSha256, "secret", 4096);
        await cluster.WaitForBrokersAsync(CancellationToken.None);

        await cluster.ExpectAsync("user delete ann --dry-run", 0, "Would delete the user \"ann\".", $"delegation {effect}");
    }
}
