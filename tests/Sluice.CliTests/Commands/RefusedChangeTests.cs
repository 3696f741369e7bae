using Sluice.CliTests.Waiting;
using Sluice.Operations.Reporting;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Commands;

/// <summary>Changes that are refused before the cluster is asked, or only after their plan has passed.</summary>
public sealed class RefusedChangeTests
{
    [Theory]
    [InlineData("user create User:ann", "Leave out \"User:\".")]
    [InlineData("quota unset --user ann producer_rate", "producer_rate is no limit for")]
    [InlineData("topic restore a/b", "a/b")]
    [InlineData("topic restore a --as a/b", "a/b")]
    public void A_wrong_name_is_refused_before_the_cluster_is_chosen(string command, string reason)
    {
        // Choosing the cluster would fail too, but with a message about the context.
        ProgramResult result = RunningCommand.Run($"{command} --context missing");

        Assert.Equal(ExitCode.Usage, result.ExitCode);
        Assert.Contains(reason, result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_user_whose_name_is_refused_for_new_users_can_get_another_password()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        await cluster.Client.Admin.SetScramCredentialAsync("User:ann", SaslMechanism.ScramSha256, "secret", 4096);
        await cluster.WaitForBrokersAsync(CancellationToken.None);

        await cluster.ExpectAsync("user password User:ann --dry-run", 0, "Would change the password of \"User:ann\" for SCRAM-SHA-256.");
    }

    [Fact]
    public async Task Partitions_that_are_refused_after_their_check_are_not_reported_as_added()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(static options => options.Topic("t"));
        FaultGate growth = cluster.Faults.On(ApiKey.CreatePartitions).Skip(1).Hold();
        Task<ProgramResult> running = cluster.Start("topic alter t -p 3 --yes").WaitAsync();
        await Task.WhenAny(growth.Entered, running);

        await cluster.Client.Admin.CreatePartitionsAsync("t", 5);
        growth.Release();
        ProgramResult result = await running;

        Assert.True(growth.Entered.IsCompleted && result.ExitCode != ExitCode.Ok, result.ToString());
        Assert.DoesNotContain("now has 3", result.Error, StringComparison.Ordinal);
    }
}
