using Sluice.Backups;
using Sluice.Cli.Support.LogFiles;
using Sluice.CliTests.Waiting;
using Sluice.Metadata.Audit;
using Sluice.Operations.Fetching;
using Sluice.Operations.Reporting;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Backups;

/// <summary>What the commands and their flags do with a folder that has one backup of a cluster with one record, an hour old.</summary>
public sealed class BackupCommandTests : IAsyncLifetime
{
    private readonly TemporaryDirectory _directory = new();
    private TestCluster _cluster = null!;
    private Manifest _first = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private BackupFolder Folder => new(PathOf("backups"));

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(Configure, Token);

        // A restore goes by the real clock, and the cluster's clock can be ahead of the real one.
        var order = new ProducerRecord<string, string>("orders", "alice", "shoes") { Timestamp = DateTimeOffset.UtcNow.AddHours(-1) };
        await using IProducer<string, string> producer = _cluster.Client.CreateProducer<string, string>();
        await producer.ProduceAsync(order, Token);
        await CreateAsync("");
        _first = Folder.Read(Assert.Single(Folder.List()));
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _directory.Dispose();
    }

    [Fact]
    public async Task Only_a_full_backup_copies_old_records_again_and_so_replaces_a_damaged_chunk()
    {
        Chunk chunk = _first.Logs.Single().Chunks.Single();
        await File.WriteAllBytesAsync(PathOf($"backups/chunks/{chunk.Hash}"), new byte[chunk.Bytes], Token);

        await CreateAsync("");
        Assert.NotEqual(ExitCode.Ok, Run("verify").ExitCode);

        // Neither does a full backup continue a killed run that has built on the damaged chunk.
        Folder.WriteUnfinished(new(_first.ClusterId, Folder.List()[^1], IsFull: false, _first.Logs));
        await CreateAsync("--full --keep 2");

        Assert.Equal((ExitCode.Ok, 2), (Run("verify").ExitCode, Folder.List().Length));
    }

    [Fact]
    public async Task A_backup_continues_the_run_that_was_killed_after_the_newest_backup()
    {
        await CreateAsync("");
        Folder.WriteUnfinished(new(_first.ClusterId, Folder.List()[^1], IsFull: false, _first.Logs));

        await CreateAsync("", ExitCode.Ok, "Going on");
    }

    [Fact]
    public async Task A_backup_that_cannot_delete_old_ones_is_only_partly_done()
    {
        await File.WriteAllTextAsync(PathOf("backups/damaged.backup"), "?", Token);

        await CreateAsync("--keep 1", ExitCode.PartlyDone, "Nothing old was deleted");
    }

    [Fact]
    public async Task No_backup_is_made_in_a_locked_folder_or_after_a_backup_from_the_future()
    {
        using (Folder.Lock()) await CreateAsync("", ExitCode.Failed, "Another backup is being written");

        Folder.Write(_first with { Time = _first.Time.AddDays(2), ClusterId = "another cluster" });
        await CreateAsync("");
        Folder.Write(_first with { Time = _first.Time.AddDays(1) });
        await CreateAsync("", ExitCode.Failed, "is from the future");
    }

    [Fact]
    public async Task The_metadata_directory_of_another_cluster_or_an_outdated_one_is_refused()
    {
        KafkaClient client = _cluster.Client;
        var folder = new MetadataFolder(PathOf("metadata"));
        await Assert.ThrowsAsync<CommandFailedException>(new MetadataCopy(client.Admin, client, "another", folder).ReadAsync);

        await _cluster.NewTopicAsync();
        var outdated = new MetadataCopy(client.Admin, client, _first.ClusterId, folder);
        await Assert.ThrowsAsync<ClusterChangedException>(outdated.ReadAsync);
    }

    [Fact]
    public async Task A_restore_takes_the_last_backup_up_to_a_time_and_can_switch_retention_off()
    {
        foreach (int day in (int[])[1, 2, 3]) Folder.Write(_first with { Time = new DateTimeOffset(2020, 1, day, 0, 0, 0, TimeSpan.Zero) });
        string settings = TestClusterFiles.WriteSettings(_directory);

        ProgramResult result = Run("restore", settings, "--standalone", "--to-time", "2020-01-02T00:00Z", "--keep-old-records");

        Assert.Contains("from the backup 20200102T", result.Out + result.Error, StringComparison.Ordinal);
        await using TestCluster restored = await TestClusterFiles.StartFromAsync(PathOf("data"));
        Assert.Equal("-1", (await restored.Client.Admin.DescribeConfigAsync(ConfigTarget.Topic("orders"), Token))["retention.ms"].Value);
    }

    [Fact]
    public void A_restore_warns_that_it_lifts_the_retention_if_the_backup_has_no_settings()
    {
        Folder.Write(_first with { Time = _first.Time.AddHours(1), Settings = null });

        ProgramResult result = Run("restore", TestClusterFiles.WriteSettings(_directory), "--standalone");

        Assert.Equal(ExitCode.Ok, result.ExitCode);
        Assert.Contains("warning: The backup doesn't say which retention", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("60000", "--keep-old-records"), InlineData("60000", "--allow-expired"), InlineData("86400000", null)]
    public async Task A_restore_stops_only_if_the_first_start_would_delete_records(string retentionMs, string? flag)
    {
        ConfigChange[] changes =
            [ConfigChange.Set("sluice.retention.from.arrival", "false"), ConfigChange.Set("retention.ms", retentionMs)];
        await _cluster.Client.Admin.AlterConfigAsync(ConfigTarget.Topic("orders"), changes, false, Token);
        await CreateAsync("");

        // Retention may have been quicker than this backup.
        Folder.Write(Folder.Read(Folder.List()[^1]) with { Logs = _first.Logs });
        string settings = TestClusterFiles.WriteSettings(_directory);

        ProgramResult result = Run("restore", settings, "--standalone");

        Assert.Equal(flag is null ? ExitCode.Ok : ExitCode.Failed, result.ExitCode);
        if (flag is not null)
        {
            Assert.Contains(flag, result.Error, StringComparison.Ordinal);
            result = Run("restore", settings, "--standalone", flag);
        }
        bool announcesRetention = result.Error.Contains("stay for a whole retention.ms", StringComparison.Ordinal);
        Assert.Equal((ExitCode.Ok, flag != "--keep-old-records"), (result.ExitCode, announcesRetention));
    }

    [Fact]
    public async Task A_restored_cluster_has_its_audit_log_the_settings_of_its_topics_and_the_retention_of_the_old_brokers()
    {
        var orders = ConfigTarget.Topic("orders");
        await _cluster.Client.Admin.AlterConfigAsync(orders, [ConfigChange.Set("max.message.bytes", "54321")], false, Token);
        await CreateAsync("");
        string settings = TestClusterFiles.WriteSettings(_directory, "log.retention.ms=1");

        Assert.Equal(ExitCode.Ok, Run("restore", settings, "--standalone").ExitCode);

        byte[] audit = await File.ReadAllBytesAsync(PathOf($"data/{AuditFile.Name}"), Token);
        Assert.Equal(Folder.Read(Folder.Read(Folder.List()[^1]).Audit!), audit);
        await using TestCluster restored = await TestClusterFiles.StartFromAsync(PathOf("data"));
        var found = await restored.Client.Admin.DescribeConfigAsync(orders, Token);
        Assert.Equal(("54321", "604800000"), (found["max.message.bytes"].Value, found["retention.ms"].Value));
        Assert.NotEqual(ConfigOrigin.Default, found["retention.ms"].Origin);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task Pending_records_survive_a_backup_that_follows_a_trim_and_are_delivered_unless_they_are_paused(bool pauses)
    {
        DateTimeOffset dueAt = _cluster.Time.GetUtcNow().AddMinutes(8);
        await _cluster.CreateScheduleAsync();
        await _cluster.ScheduleAsync("yz", dueAt);
        await CreateAsync("");
        await _cluster.CancelAsync("y");
        await _cluster.ScheduleAsync("abcdefgh", _cluster.Time.GetUtcNow());
        await _cluster.ReadDeliveredAsync(default);
        await _cluster.AdvanceUntilTrimmedAsync();
        await CreateAsync("");
        string[] flags = pauses ? ["--standalone", "--pause-schedules"] : ["--standalone"];

        ProgramResult result = Run("restore", [TestClusterFiles.WriteSettings(_directory), .. flags]);

        Assert.Contains(pauses ? "are paused: later (to orders)" : "deliver as soon as", result.Error, StringComparison.Ordinal);
        await using TestCluster restored = await TestClusterFiles.StartFromAsync(PathOf("data"));
        if (pauses)
        {
            Assert.Equal("abcdefghshoes", await restored.ReadDeliveredAsync(dueAt));
            await restored.SetTargetAsync("orders");
        }
        Assert.Equal("abcdefghshoesz", await restored.ReadDeliveredAsync(dueAt));
    }

    private static void Configure(TestClusterOptions options)
    {
        options.Topic("orders").UseTcp = true;
        TestClusterFiles.KeepMetadataStill(options);
    }

    private string PathOf(string name) => _directory[name].Replace('\\', '/');

    private ProgramResult Run(string verb, params string[] more) => new RunningCommand(["backup", verb, PathOf("backups"), .. more]).Wait();

    private async Task CreateAsync(string flags, int exitCode = ExitCode.Ok, params string[] texts)
    {
        await _cluster.WaitForBrokersAsync(Token);
        await TestClusterFiles.ExportMetadataAsync(_cluster, PathOf("metadata"));
        string command = $"backup create '{PathOf("backups")}' --metadata-dir '{PathOf("metadata")}' {flags}";
        await _cluster.ExpectAsync(command.TrimEnd(), exitCode, texts);
    }
}
