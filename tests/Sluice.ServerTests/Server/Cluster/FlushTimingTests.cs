using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Base.Transports;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Admin.Topics;
using Sluice.Server.Settings;
using Sluice.Stepped;
using Sluice.Storage.Logs;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>A broker times a flush on each log directory when <c>sluice doctor</c> asks.</summary>
public sealed class FlushTimingTests
{
    private readonly SteppedCluster _cluster = new(
        1, seed: 1, properties: [("log.dirs", "/a,/b"), (OwnSettings.FlushBeforeAck, "true")],
        rolesOf: static _ => ProcessRoles.Broker | ProcessRoles.Controller);

    public FlushTimingTests()
    {
        Node.Start();
        ClusterFixture.WaitForBrokers(_cluster);
    }

    private SteppedMember Node => _cluster.Members[0];

    [Fact]
    public void Each_directory_of_an_idle_broker_gets_its_own_time_and_keeps_no_file()
    {
        using SickDisk slow = Delay("/b", delayMs: 10);

        DescribeLogDirsResponse response = TimeFlushes();

        // The write and the flush are both delayed.
        Assert.Equal([("/a", 0), ("/b", 20)], response.Flushes.Select(static one => (one.LogDir, one.MedianMicros / 1000)));
        Assert.True(response.FlushesBeforeAck);
        Assert.False(Node.Disk.FileExists($"/a/{FlushProbe.FileName}") || Node.Disk.FileExists($"/b/{FlushProbe.FileName}"));
    }

    [Fact]
    public void A_disk_that_hangs_is_named_and_the_other_still_gets_its_time()
    {
        SickDisk hung = Delay("/b", delayMs: null);

        List<DescribeLogDirsResponseFlush> flushes = TimeFlushes().Flushes;
        hung.Heal();

        Assert.Equal([0, -1], flushes.Select(static one => one.MedianMicros));
        Assert.Contains("has not finished", flushes[1].Failure, StringComparison.Ordinal);
    }

    [Fact]
    public void A_full_disk_gets_no_time_but_keeps_its_ballast()
    {
        _cluster.RunUntil(() => Node.Disk.FileExists("/b/.ballast-7"));
        Node.Disk.CapacityBytes = Node.Disk.UsedBytes;

        List<DescribeLogDirsResponseFlush> flushes = TimeFlushes().Flushes;

        Assert.Equal([-1, -1], flushes.Select(static one => one.MedianMicros));
        Assert.Contains(FlushProbe.FileName, flushes[1].Failure, StringComparison.Ordinal);
        Assert.False(Node.Disk.FileExists($"/b/{FlushProbe.FileName}"));
        Assert.True(Node.Disk.FileExists("/b/.ballast-7"));
    }

    [Fact]
    public void A_client_that_asks_again_at_once_causes_no_further_flushes()
    {
        TimeFlushes();
        using SickDisk slow = Delay("/a", delayMs: 10);
        Assert.Equal(0, TimeFlushes().Flushes[0].MedianMicros);

        _cluster.RunUntil(static () => false, maxMs: 6_000);

        Assert.Equal(20, TimeFlushes().Flushes[0].MedianMicros / 1000);
    }

    [Fact]
    public void A_result_is_used_again_for_exactly_five_seconds_and_a_probe_that_fails_says_why_and_ends_its_lane()
    {
        var time = new ManualTimeProvider();
        var scheduler = new CountingScheduler(new SteppingScheduler(time, new Prng(1)));
        using var log = new LogFixture();
        var timer = new FlushTimer(log.Directory, Node.Broker!.Parts.Seams with { Disk = log.Disk, Scheduler = scheduler });
        (string Failure, int Lanes) Probe(long afterMs)
        {
            time.AdvanceMs(afterMs);
            timer.Begin(time.Now);
            scheduler.Stepping.RunUntilIdle();
            Assert.Equal(log.Root, timer.Result!.LogDir);
            return (timer.Result.Failure, scheduler.Lanes);
        }

        Assert.Equal(("", 0), Probe(afterMs: 0));
        log.Memory.Interleave = static () => throw new InvalidOperationException("broken");
        Assert.Equal([("", 0), ("broken", 0)], [Probe(afterMs: 4_999), Probe(afterMs: 1)]);
        log.Memory.Interleave = null;
        scheduler.HasThreads = false;
        Assert.Equal(("The system has no thread for the test", 0), Probe(afterMs: 5_000));
    }

    private SickDisk Delay(string directory, int? delayMs) =>
        new(_cluster, Node, operation => operation.Path == $"{directory}/{FlushProbe.FileName}", delayMs);

    private DescribeLogDirsResponse TimeFlushes() =>
        Node.Connect().Call<DescribeLogDirsResponse>(ApiKey.DescribeLogDirs, 4, new DescribeLogDirsRequest { TimesFlushes = true });

    private sealed class CountingScheduler(SteppingScheduler stepping) : IScheduler
    {
        public SteppingScheduler Stepping => stepping;

        public int Lanes { get; private set; }

        public bool HasThreads { get; set; } = true;

        public TimeProvider Time => stepping.Time;

        public Action? Interleave => null;

        public Lane Create(LaneSettings settings, ILaneOwner owner, ITransport? transport, Action<Lane, Exception> fault)
        {
            Lanes += HasThreads ? 1 : throw new IOException();
            return stepping.Create(settings, owner, transport, fault);
        }

        public void Stop(Lane lane)
        {
            Lanes--;
            stepping.Stop(lane);
        }
    }
}
