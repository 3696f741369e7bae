using Sluice.CliTests.Replay;
using Xunit;

namespace Sluice.CliTests.Membership;

[Trait("Category", "Slow")]
public sealed class CancelledMoveTests
{
    [Fact]
    public void A_broker_whose_moves_are_cancelled_is_not_reported_as_empty()
    {
        // A fetch copies one batch, which uses up a throttle of one byte per second for longer than the test runs.
        using var cluster = new RealCluster(3, "replica.fetch.max.bytes=1", "replication.quota.window.size.seconds=3600");
        Succeed($"kafka-topics --bootstrap-server {cluster.Broker} --create --topic orders --replica-assignment 3");
        for (int batch = 0; batch < 4; batch++) Succeed($"produce orders {cluster.Flags}", input: $"{new string('x', 200_000)}\n");

        foreach (string command in (string[])["balance --remove 3", "remove 3"])
        {
            var moving = new RunningCommand(Escapes.Split($"cluster {command} --throttle 1B --yes {cluster.Flags}"));
            Assert.True(Until.Holds(IsMoving));
            Succeed($"cluster balance --cancel {cluster.Flags}");

            ProgramResult result = moving.Wait();

            Assert.True(result.ExitCode == 1, result.ToString());
            Assert.Contains("orders-0 is on 3 instead of ", result.Error, StringComparison.Ordinal);
            Assert.DoesNotContain("Done", result.Out, StringComparison.Ordinal);
        }

        bool IsMoving() => Succeed($"cluster balance --cancel --dry-run {cluster.Flags}").Contains("orders-0", StringComparison.Ordinal);

        string Succeed(string commandLine, string input = "")
        {
            ProgramResult result = cluster.Run(commandLine, input);
            Assert.True(result.ExitCode == 0, result.ToString());
            return result.Out;
        }
    }
}
