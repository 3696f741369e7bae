using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Metadata.Health;
using Sluice.Protocol.Messages;
using Sluice.Replication.Isr;
using Sluice.Server.Replicas;
using Sluice.Server.Replicas.Losses;
using Sluice.Server.Replicas.Partitions;
using Sluice.Storage.Logs;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Server.Partitions;

/// <summary>What broker 1 reports about the replicas that its start has found. No topic flushes.</summary>
public sealed class LossWatchTests : IDisposable
{
    private const long DayMs = 86_400_000;

    private readonly HostedFixture _hosted = new();
    private readonly LossWatch _watch = new(nodeId: 1, NullLogger.Instance);
    private readonly Dictionary<TopicPartition, MissingReplica> _missing = [];

    private string Kinds => string.Join(' ', _watch.Findings.Select(static finding => finding.Kind));

    [Theory]
    [InlineData(1, false, false, "records-lost")]
    [InlineData(1, true, false, "")]
    [InlineData(2, false, false, "")]
    [InlineData(2, false, true, "records-lost")]
    public void A_short_log_is_a_loss_at_once_only_if_it_is_the_only_copy_or_leads(int replicas, bool isTiered, bool leads, string kinds)
    {
        Partition partition = Add(replicas, committed: 3);
        partition.Configure(partition.Log!.Settings with { IsTiered = isTiered });
        if (leads) _hosted.Run(lane => partition.Lead(1, new PartitionAssignment(1, 1, [1, 2], [1], IsRecovering: false), lane));

        Begin();

        Assert.Equal((kinds, true), (Kinds, _hosted.HasTimers));
    }

    [Theory]
    [InlineData(new[] { 1 }, new int[0], "records-maybe-lost")]
    [InlineData(new int[0], new[] { 1 }, "records-maybe-lost")]
    [InlineData(new[] { 1 }, new[] { 2 }, "")]
    [InlineData(new[] { 2 }, new int[0], "")]
    public void After_a_power_cut_catching_up_heals_a_replica_unless_it_was_the_last_with_all_records(int[] isr, int[] elr, string kinds)
    {
        Partition partition = _hosted.Add(new PartitionRecord { Replicas = [1, 2], Isr = [.. isr], EligibleLeaderReplicas = [.. elr] });
        Begin(isAfterPowerCut: true);
        Assert.Empty(_watch.Findings);

        partition.Follow(leaderEpoch: 2, new WakeList());
        partition.OnLeaderOffsets(leaderEpoch: 2, highWatermark: 0, logStartOffset: 0);
        _hosted.RunFor(1_000);

        Assert.Equal((kinds, kinds.Length > 0), (Kinds, _hosted.HasTimers));
    }

    /// <summary>The metadata has epoch 1. The log has a later one if the metadata comes from a backup.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    public void Only_an_epoch_that_begins_after_the_start_shows_that_the_partition_has_gone_on_without_the_records(int logEpoch)
    {
        PartitionLog log = Add(replicas: 2, committed: 4).Log!;
        log.Append([new Batch { Count = 2 }.Append()], logEpoch, AppendOrigin.Client, LogFixture.Now);
        Begin();
        Assert.Empty(_watch.Findings);

        log.Append([new Batch().Append()], logEpoch + 1, AppendOrigin.Client, LogFixture.Now);
        _hosted.RunFor(1_000);

        Assert.EndsWith(": u-0 (offsets 2-3).", Assert.Single(_watch.Findings).Cause, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nothing", "", false)]
    [InlineData("a suspect", "", true)]
    [InlineData("a missing only replica", "replica-missing", true)]
    [InlineData("a missing follower", "", false)]
    public void A_loss_is_shown_unchanged_for_exactly_a_day_whatever_else_is_watched(string other, string kindsAfterwards, bool goesOn)
    {
        Add(replicas: 1, committed: 3);
        if (other == "a suspect") Add(replicas: 2, committed: 3);
        else if (other != "nothing") _missing.Add(Add(other == "a missing follower" ? 2 : 1, 0, hasLog: false).Name, default);
        Begin();
        IReadOnlyList<NodeFinding> first = _watch.Findings;
        Assert.Equal($"{kindsAfterwards} records-lost".Trim(), Kinds);

        _hosted.Shared.Pass(DayMs - 1_000);
        Assert.Same(first, _watch.Findings);
        _hosted.RunFor(1_000);

        Assert.Equal((kindsAfterwards, goesOn), (Kinds, _hosted.HasTimers));
    }

    [Fact]
    public void A_missing_only_replica_is_reported_until_it_is_retired()
    {
        Partition partition = Add(replicas: 1, committed: 0, hasLog: false);
        _missing.Add(partition.Name, default);
        Begin();
        Assert.Equal("replica-missing", Kinds);

        partition.Retire(new WakeList());
        _hosted.RunFor(1_000);

        Assert.Equal(("", false), (Kinds, _hosted.HasTimers));
    }

    public void Dispose() => _hosted.Dispose();

    private Partition Add(int replicas, long committed, bool hasLog = true) =>
        _hosted.Add(new PartitionRecord { Replicas = [.. Enumerable.Range(1, replicas)], Isr = [1], LeaderEpoch = 1 }, committed, hasLog);

    private void Begin(bool isAfterPowerCut = false)
    {
        var found = new LoadedReplicas(_hosted.Image.Topics, [], _missing, []);
        if (isAfterPowerCut) found.AfterPowerCut.Add(_hosted.Shared.Log.Directory);
        _hosted.Run(lane => _watch.Begin(_hosted.Topics, _hosted.Image.Topics, found, lane));
    }
}
