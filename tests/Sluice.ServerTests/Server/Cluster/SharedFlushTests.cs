using Microsoft.Extensions.Logging;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Settings;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Journal;
using Sluice.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>The partitions of a directory share their flushes.</summary>
public sealed class SharedFlushTests
{
    private const string Setting = "sluice.log.flush.before.ack";
    private const int Partitions = 12;

    [Theory]
    [InlineData("/a", 1)]
    [InlineData("/a,/b", 2)]
    public void A_request_to_many_partitions_takes_one_flush_for_each_directory(string directories, int expected)
    {
        SteppedNode node = Start(("log.dirs", directories));
        var flushes = new NthOperationFault(DiskOperationKind.Flush, nth: 0, fault: default);
        node.Disk.Faults = flushes;

        Assert.Equal(Partitions, ProduceToAll(node.Connect(), "c"));

        Assert.Equal(expected, flushes.Seen);
        node.Crash(CrashPolicies.LoseUnsynced);
        AssertAllHave(node, "abc");
    }

    [Theory]
    [InlineData("creation")]
    [InlineData("restart")]
    [InlineData("power cut")]
    public void The_first_request_to_200_partitions_shares_its_flush(string after)
    {
        const int many = 200;
        SteppedNode node = SteppedNode.Running(1);
        node.Connect().CreateTopic("t", many);
        if (after != "creation") ProduceToAll(node.Connect(), "a", many);
        if (after == "restart") node.Stop();
        if (after == "power cut") node.Crash(CrashPolicies.LoseUnsynced);
        if (after != "creation") node.Start();
        SteppedClient client = node.Connect();
        node.RunUntilIdle();
        var flushes = new FlushCounter();
        node.Disk.Faults = flushes;

        Assert.Equal(many, ProduceToAll(client, "b", many));

        Assert.InRange(flushes.Count, 1, 4);
        node.Crash(CrashPolicies.LoseUnsynced);
        AssertAllHave(node, after == "creation" ? "b" : "ab", many);
    }

    [Fact]
    public void The_first_requests_to_new_leaders_share_their_flushes_on_leaders_and_followers()
    {
        const int many = 90;
        SteppedCluster cluster = StartCluster(many);
        Assert.Equal(many, cluster.Members.Sum(member => ProduceToAll(member.Connect(), "a", many)));
        cluster.Members[2].BeginStop();
        Assert.True(cluster.RunUntil(() => cluster.Members[2].HasStopped));
        cluster.RunUntil(static () => false, maxMs: 1_000);
        var flushes = new FlushCounter("/t-");
        foreach (SteppedMember member in cluster.Members) member.Disk.Faults = flushes;

        Assert.Equal(many, cluster.Members.Take(2).Sum(member => ProduceToAll(member.Connect(), "b", many)));

        Assert.Equal(0, flushes.Count);
    }

    [Fact]
    public void A_follower_goes_on_with_other_partitions_while_one_flushes_alone()
    {
        SteppedCluster cluster = StartCluster(Partitions);
        Assert.Equal(Partitions, cluster.Members.Sum(member => ProduceToAll(member.Connect(), "a")));
        (SteppedMember leader, SteppedMember follower) = (cluster.Members[0], cluster.Members[1]);
        int[] led = [.. Enumerable.Range(0, Partitions).Where(i => leader.Metadata!.Image.Topics.Partition("t", i)!.Leader == leader.Id)];
        follower.Process!.Held = static lane => lane.StartsWith("flusher", StringComparison.Ordinal) && char.IsAsciiDigit(lane[^1]);
        SteppedClient bulk = leader.Connect();
        bulk.Send(
            ApiKey.Produce, SteppedRequests.ProduceVersion,
            SteppedRequests.ProduceOf("t", led[0], Batches.Of(new string('x', 2 * JournalEntry.MaxLength))));
        Assert.True(cluster.RunUntil(() => !bulk.Pump() && bulk.BytesUnsent == 0));
        cluster.RunUntil(static () => false, maxMs: 100); // The follower gets the large batch before the others.
        long beganMs = cluster.NowMs;

        foreach (int partition in led[1..]) Assert.Equal(0, leader.Connect().Produce("t", partition, Batches.Of("b")).ErrorCode);

        Assert.InRange(cluster.NowMs - beganMs, 0, 150);
        Assert.Equal(["a", "ab", "ab", "ab"], led.Select(partition => Read(leader.Connect(), partition)));
        follower.Process.Held = null;
        long flushedAtMs = cluster.NowMs;
        ProduceResponse response = bulk.Receive<ProduceResponse>(ApiKey.Produce, SteppedRequests.ProduceVersion);
        Assert.Equal(0, response.Responses[0].PartitionResponses[0].ErrorCode);
        Assert.InRange(cluster.NowMs - flushedAtMs, 0, 30);
    }

    [Fact]
    public void A_clean_shutdown_leaves_no_journal()
    {
        SteppedNode node = Start();
        node.Stop();

        node.Disk.Crash(CrashPolicies.LoseUnsynced);
        Assert.Empty(Journals(node));
        AssertAllHave(node, "ab");
    }

    [Fact]
    public void An_idle_directory_flushes_its_segments_and_then_deletes_its_journal()
    {
        SteppedNode node = Start();
        node.RunFor(61_000);

        Assert.Empty(Journals(node));
        node.Crash(CrashPolicies.LoseUnsynced);
        AssertAllHave(node, "ab");
    }

    [Fact]
    public void A_log_that_uses_only_the_journal_gets_resume_points()
    {
        SteppedNode node = Start();
        node.Disk.ResumeIntervalBytes = 1_000;
        SteppedClient client = node.Connect();

        for (int i = 0; i < 20; i++) client.Produce("t", 0, Batches.Of("c"));
        node.RunUntilIdle();

        Assert.Contains(
            node.Disk.List($"{node.Settings.Disk.LogDirs[0]}/t-0"),
            static file => file.Name.EndsWith(".snapshot", StringComparison.Ordinal));
    }

    [Fact]
    public void After_a_wrong_bit_in_the_journal_of_a_new_node_the_log_has_the_later_records_and_goes_on_after_them()
    {
        SteppedNode node = SteppedNode.Running(1);
        SteppedClient client = node.Connect();
        client.CreateTopic("t");
        for (int i = 0; i < 30; i++) client.Produce("t", 0, Batches.Of("v"));
        node.Crash(CrashPolicies.LoseUnsynced);
        int eleventhValue = (10 * JournalFile.SectorBytes) + JournalEntry.HeaderSize + "t-0".Length + Batches.Of("v").Length - 2;
        node.Disk.FlipBit(Journals(node).Single(), eleventhValue, bit: 0);

        node.Start();
        (client = node.Connect()).Produce("t", 0, Batches.Of("w"));

        Assert.Equal(ErrorCode.CorruptMessage, (ErrorCode)client.Fetch("t", 0, 10).ErrorCode);
        Assert.Equal($"{new string('v', 19)}w", string.Concat(client.ReadAll("t", from: 11).Select(static record => record.Value)));
    }

    [Fact]
    public void An_empty_mount_point_stays_and_its_records_are_read_once_the_volume_is_there()
    {
        SteppedNode node = Start();
        string folder = $"{node.Settings.Disk.LogDirs[0]}/t-0";
        node.RunFor(6_000);
        node.Crash(CrashPolicies.LoseUnsynced);
        node.Disk.Rename(folder, "/volume");
        node.Disk.CreateDirectory(folder);

        node.Start();
        node.RunFor(3_000);
        Assert.Contains(node.Node!.View.Standing.Findings, static finding => finding is { Kind: "replica-missing", IsProblem: true });
        node.Stop();

        Assert.True(node.Disk.DeleteIfEmpty(folder));
        node.Disk.Rename("/volume", folder);
        AssertAllHave(node, "ab");
    }

    [Fact]
    public void A_failed_flush_of_the_journal_acknowledges_nothing()
    {
        SteppedNode node = Start(("log.dirs", "/a,/b"), ("metadata.log.dir", "/meta"));
        node.Disk.Faults = new NthOperationFault(DiskOperationKind.Flush, 1, new DiskFault(DiskFailure.Io), Journals(node).Single());

        Assert.Equal(Partitions / 2, ProduceToAll(node.Connect(), "c"));
        Assert.Contains(node.Log.Errors, static line => line.Contains("/a/.sluice_journal_", StringComparison.Ordinal));
    }

    [Fact]
    public void A_deleted_topic_is_restored_with_the_records_of_the_journal_after_a_power_cut()
    {
        SteppedNode node = Start(SteppedRestores.Setting);
        Uuid id = node.Node!.Metadata.Image.Topics.Find("t")!.Id;
        SteppedClient client = node.Connect();
        client.Send(ApiKey.DeleteTopics, 6, new DeleteTopicsRequest { Topics = [new() { Name = "t" }], TimeoutMs = 1000 });
        client.Pump();
        node.RunUntil(() => !node.Node!.Metadata.Image.KeptTopics.IsEmpty);
        node.Crash(CrashPolicies.LoseUnsynced);
        node.Start();
        node.RunFor(5_000);

        Assert.Equal(ErrorCode.None, node.Connect().TryRestore(id, "t"));
        node.RunFor(1_000);
        Assert.Equal("ab", Read(node.Connect(), 0));
    }

    [Fact]
    public void Leaders_and_followers_have_all_records_after_a_power_cut_of_all_even_if_the_setting_is_then_off()
    {
        SteppedCluster cluster = StartCluster(Partitions);
        foreach (string value in (string[])["a", "b", "c"])
            Assert.Equal(Partitions, cluster.Members.Sum(member => ProduceToAll(member.Connect(), value)));

        foreach (SteppedMember member in cluster.Members) member.Crash(CrashPolicies.LoseUnsynced);
        foreach (SteppedMember member in cluster.Members)
        {
            Assert.All(Sizes(member), static size => Assert.Equal(0, size));
            member.Configure((Setting, "false"));
            member.Start();
            member.Process!.Held = static lane => lane.StartsWith("processor", StringComparison.Ordinal); // so that nothing is replicated
        }

        Assert.True(cluster.RunUntil(() => cluster.Members.SelectMany(Sizes).All(static size => size == 3 * Batches.Of("a").Length)));

        static IEnumerable<long> Sizes(SteppedMember member) =>
            Enumerable.Range(0, Partitions).Select(i => member.Disk.Find($"{member.LogDirs[0]}/t-{i}/{0:D20}.log")?.Length ?? 0);
    }

    [Fact]
    public void A_file_is_retired_thirty_seconds_after_its_first_entry_and_deleted_after_thirty_more_without_a_use()
    {
        SteppedNode node = Start();
        string first = Journals(node)[0];
        node.RunFor(29_000);
        ProduceToAll(node.Connect(), "c");

        Assert.Equal(["in use", "spare", "spare", "none"], ((int[])[0, 2_000, 28_000, 2_000]).Select(ms =>
        {
            node.RunFor(ms);
            return Journals(node) is [var path] ? path == first ? "in use" : "spare" : "none";
        }));
    }

    [Fact]
    public void A_full_file_is_sealed_at_once_but_not_while_the_one_before_is_retired()
    {
        SteppedNode node = Start();
        SteppedClient client = node.Connect();
        node.Disk.ResumeIntervalBytes = 1_000;
        node.Scheduler.Held = static lane => lane.StartsWith("journal-", StringComparison.Ordinal);

        foreach (char value in "cdefghijk") Assert.Equal(Partitions, ProduceToAll(client, $"{value}"));

        Assert.Equal(2, Journals(node).Length);
        node.Crash(CrashPolicies.LoseUnsynced);
        AssertAllHave(node, "abcdefghijk");
    }

    [Fact]
    public void A_file_that_has_become_full_meanwhile_is_sealed_as_soon_as_the_one_before_is_retired()
    {
        SteppedNode node = Start();
        SteppedClient client = node.Connect();
        node.Disk.ResumeIntervalBytes = 1_000;
        node.Scheduler.Held = static lane => lane.StartsWith("journal-", StringComparison.Ordinal);
        foreach (char value in "cdefghijk") ProduceToAll(client, $"{value}");
        node.RunUntilIdle();
        string[] inUse = Journals(node);

        node.Scheduler.Held = null;
        node.RunUntilIdle();

        Assert.Equal((2, 0), (inUse.Length, inUse.Intersect(Journals(node)).Count()));
    }

    [Fact]
    public void The_revocations_of_a_deleted_topic_go_with_their_entries_and_a_failure_to_delete_them_stops_the_directory()
    {
        SteppedNode node = Start(("log.dirs", "/a"), ("metadata.log.dir", "/m"));
        node.Connect().DeleteTopic("t");
        node.RunFor(1_000);
        Assert.Equal(1 + Partitions, Journals(node).Length);
        LogDirectory directory = node.Node!.Parts.Housekeeping.Spaces.Keys.Single();
        node.Disk.Faults = new NthOperationFault(DiskOperationKind.Delete, Partitions, new(DiskFailure.Io), ".revoked");

        node.Scheduler.RunUntil(() => directory.IsOffline, int.MaxValue / 1_000);

        Assert.Equal((true, 2), (directory.IsOffline, Journals(node).Length));
    }

    [Fact]
    public void A_start_says_what_it_has_replayed_and_which_folder_it_misses()
    {
        SteppedNode node = Start();
        node.RunFor(6_000);
        node.Crash(CrashPolicies.LoseUnsynced);
        node.Disk.Rename("/data/t-0", "/elsewhere");
        node.Log.Level = LogLevel.Information;

        node.Start();

        long bytes = 2 * (Partitions - 1) * Batches.Of("a").Length;
        foreach (string start in (string[])[$"Wrote {bytes} bytes from the journal of /data ", "The folder /data/t-0 is missing or cannot"])
            Assert.Single(node.Log.Lines, line => line.StartsWith(start, StringComparison.Ordinal));
    }

    private static SteppedCluster StartCluster(int partitions)
    {
        SteppedCluster cluster = ClusterFixture.Run(3, static _ => ProcessRoles.Broker | ProcessRoles.Controller);
        cluster.Members[0].Connect().CreateTopic("t", partitions, replicas: 3);
        cluster.RunUntil(static () => false, maxMs: 2_000);
        return cluster;
    }

    /// <summary>Each partition has a and b only in the journal.</summary>
    private static SteppedNode Start(params (string, string)[] settings)
    {
        SteppedNode node = SteppedNode.Running(1, SteppedOptions.With(settings));
        SteppedClient client = node.Connect();
        client.CreateTopic("t", Partitions);
        Assert.Equal(2 * Partitions, ProduceToAll(client, "a") + ProduceToAll(client, "b"));
        Assert.Single(Journals(node));
        node.RunUntilIdle();
        return node;
    }

    private static string[] Journals(SteppedNode node) =>
        [.. JournalName.List(node.Disk, node.Settings.Disk.LogDirs[0]).Select(static file => file.Path)];

    /// <summary>Returns how many partitions have acknowledged the record.</summary>
    private static int ProduceToAll(SteppedClient client, string value, int partitions = Partitions)
    {
        ProduceRequest request = SteppedRequests.ProduceOf("t", 0, Batches.Of(value));
        for (int i = 1; i < partitions; i++) request.TopicData[0].PartitionData.Add(new() { Index = i, Records = Batches.Of(value) });
        ProduceResponse response = client.Call<ProduceResponse>(ApiKey.Produce, SteppedRequests.ProduceVersion, request);
        return response.Responses[0].PartitionResponses.Count(static partition => partition.ErrorCode == 0);
    }

    private static string Read(SteppedClient client, int partition) =>
        string.Concat(client.ReadAll("t", partition).Select(static record => record.Value));

    private static void AssertAllHave(SteppedNode node, string values, int partitions = Partitions)
    {
        node.Start();
        SteppedClient client = node.Connect();
        for (int i = 0; i < partitions; i++) Assert.Equal(values, Read(client, i));
    }

    /// <summary>Counts the flushes of files and of folders whose paths contain a text.</summary>
    private sealed class FlushCounter(string inPath = "") : IDiskFaults
    {
        public int Count { get; private set; }

        public DiskFault Before(in DiskOperation operation)
        {
            bool isFlush = operation.Kind is DiskOperationKind.Flush or DiskOperationKind.SyncDirectory;
            if (isFlush && operation.Path.Contains(inPath, StringComparison.Ordinal)) Count++;
            return default;
        }
    }
}
