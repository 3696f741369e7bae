using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Mirroring;

public sealed class MirrorMishapTests : MirrorPair
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Records_that_others_wrote_to_the_target_and_deleted_do_not_count_as_copies()
    {
        Mirror(Old, New);
        await WriteAsync(New, "xy");
        await Admin(New).DeleteRecordsAsync([new(Topic, 0, 2)], Token);
        await WriteAsync(Old, "abc");

        Mirror(Old, New);

        Assert.Equal("a2 b3 c4", await ReadAsync(New));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_group_that_lags_comes_back_from_shifted_offsets_to_its_exact_position()
    {
        await WriteAsync(Old, "ab", commits: true);
        await WriteAsync(Old, "cde", commits: true);
        await CommitAsync(Old, "billing", 4);
        PoseAsApache(New);
        Mirror(Old, New);
        await CommitAsync(New, "billing", 4);

        Mirror(New, Old);

        Assert.Equal(5, await FindPositionAsync(Old, "billing"));
    }

    [Fact]
    public async Task Cleanup_policy_and_retention_change_together()
    {
        await SetAsync(Old, Topic, ConfigChange.Set("cleanup.policy", "compact"));
        Mirror(Old, New);
        await SetAsync(Old, Topic, ConfigChange.Set("cleanup.policy", "delete"), ConfigChange.Set("retention.ms", "-1"));
        FaultGate second = New.Faults.On(ApiKey.IncrementalAlterConfigs).Skip(1).Hold();

        Task mirror = Task.Run(() => Mirror(Old, New), Token);
        await Task.WhenAny(mirror, second.Entered);

        WaitFor(async () => await GetAsync(New, Topic, "cleanup.policy") == "delete");
        Assert.Equal("-1", await GetAsync(New, Topic, "retention.ms"));
        second.Release();
        await mirror;
    }

    [Fact]
    public async Task The_way_back_from_a_smaller_cluster_does_not_lower_the_replicas_that_must_be_in_sync()
    {
        await using TestCluster large = await TestCluster.StartAsync(
            static options => (options.Topic(Topic, 1, 2).Brokers, options.UseTcp) = (2, true), Token);
        await SetAsync(large, Topic, ConfigChange.Set("min.insync.replicas", "2"));
        Mirror(large, New);

        Mirror(New, large);

        Assert.Equal("2", await GetAsync(large, Topic, "min.insync.replicas"));
    }
}
