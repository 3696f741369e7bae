using Sluice.Cli.Engines.Balancing;
using Sluice.Metadata.Balancing;
using Xunit;

namespace Sluice.CliTests.Membership;

/// <summary>Moves between the disks of played brokers, which refuse those of the topic b.</summary>
public sealed class DirectoryBalancerTests
{
    private static readonly DirectoryMove[] Moves = [new(1, new("a", 0), "/old", "/new", 9), new(2, new("b", 0), "/old", "/new", 9)];

    private readonly List<string> _requests = [];
    private readonly List<string> _warnings = [];

    [Fact]
    public async Task A_move_that_is_refused_gets_a_warning()
    {
        await CreateBalancer().StartAsync(Moves);

        Assert.Equal(["1 a /new", "2 b /new"], _requests);
        Assert.Equal([$"{Moves[1].Partition} on broker 2 was not moved. No."], _warnings);
    }

    [Fact]
    public async Task A_move_is_cancelled_by_one_to_its_old_directory_unless_that_is_refused()
    {
        Assert.Equal(Moves[..1], await CreateBalancer().CancelAsync(Moves));

        Assert.Equal(["1 a /old", "2 b /old"], _requests);
        Assert.Equal([$"{Moves[1].Partition} on broker 2 is still being moved. No."], _warnings);
    }

    private DirectoryBalancer CreateBalancer()
    {
        IAdminClient admin = Stub.Of<IAdminClient>((method, arguments) =>
        {
            if (method != nameof(IAdminClient.AlterReplicaLogDirectoriesAsync)) return null;
            (TopicPartition partition, string path) = Assert.Single((IReadOnlyDictionary<TopicPartition, string>)arguments[1]!);
            _requests.Add($"{arguments[0]} {partition.Topic} {path}");
            return Stub.List(new AdminResult<TopicPartition>(partition, partition.Topic == "b" ? new Error(default, "SLU1", "No.") : null));
        });
        return new(new BalancedCluster(admin, TimeProvider.System, new("id", 1, []), _warnings.Add));
    }
}
