using System.Text.Json.Nodes;
using Sluice.Operations.Reporting;
using Sluice.Pipes.Lake;
using Sluice.Pipes.Lake.Types;
using Sluice.Pipes.Sinks;
using Xunit;
using static Sluice.PipeTests.Lake.LakeRig;

namespace Sluice.PipeTests.Lake;

public sealed class LakeCommitTests : IDisposable
{
    private readonly LakeRig _lake = new();

    public void Dispose() => _lake.Dispose();

    [Fact]
    public async Task A_new_process_finds_the_offset_the_topic_and_the_epoch_in_the_table()
    {
        await using ISink sink = await _lake.OpenAsync();
        await AppendAsync(sink, 0, 2);

        Assert.Equal(new SinkPosition(2, new Uuid(1, 2), 7), await ReadPositionAsync());
        Assert.Equal($"sluice-pipe.p:in:{new Uuid(1, 2)}:0", (string?)_lake.Find("txn")[0]["appId"]);
        Assert.Equal(Json("{'minReaderVersion':1,'minWriterVersion':2}"), _lake.Find("protocol").Single().ToJsonString());
    }

    [Fact]
    public async Task A_process_whose_position_has_moved_stores_nothing_and_drops_its_file()
    {
        await using ISink slow = await _lake.OpenAsync();
        await using ISink quick = await _lake.OpenAsync();
        Add(slow, 0, "slow");
        await AppendAsync(quick, 0, 1);

        await Assert.ThrowsAsync<StaleBatchException>(() => CommitAsync(slow, null, 1));

        Assert.Equal(["v0"], await _lake.ReadAsync("value"));
        Assert.Single(_lake.DataFiles);
    }

    [Theory, InlineData("other", true), InlineData("sluice-pipe.p:in:AAAAAAAAAAEAAAAAAAAAAg:0", false)]
    public async Task A_commit_that_loses_its_version_takes_the_next_one_unless_its_position_has_moved(string rival, bool isStored)
    {
        await using ISink sink = await _lake.OpenAsync();
        await AppendAsync(sink, 0, 1);
        _lake.OnCreate = (key, create) =>
        {
            if (key.EndsWith("01.json", StringComparison.Ordinal))
                _lake.WriteCommit(1, Json($"{{'txn':{{'appId':'{rival}','version':2}}}}"));
            return create();
        };

        Exception? failure = await Record.ExceptionAsync(() => AppendAsync(sink, 1, 2));

        Assert.Equal(isStored ? null : typeof(StaleBatchException), failure?.GetType());
        Assert.Equal(isStored ? ["v0", "v1"] : ["v0"], await _lake.ReadAsync("value"));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_commit_whose_response_is_lost_counts_once_and_keeps_its_file(bool isRepeated)
    {
        await using ISink sink = await _lake.OpenAsync();
        _lake.OnCreate = (_, create) => create() && isRepeated ? create() : throw new IOException("The response is lost.");

        Exception? failure = await Record.ExceptionAsync(() => AppendAsync(sink, 0, 1));

        _lake.OnCreate = static (_, create) => create();
        Assert.Equal(isRepeated ? null : typeof(IOException), failure?.GetType());
        Assert.Equal(1, (await ReadPositionAsync()).Offset);
        Assert.Equal(["v0"], await _lake.ReadAsync("value"));
    }

    [Fact]
    public async Task A_file_is_dropped_if_another_process_has_given_its_column_another_type()
    {
        await using ISink slow = await _lake.OpenAsync();
        await using ISink quick = await _lake.OpenAsync();
        Add(slow, 0, "1", Schema("a.avsc", "{'type':'int'}"));
        Add(quick, 0, "1", Schema("a.avsc", "{'type':'long'}"));
        await quick.CommitAsync([new PositionMove(1, null, new SinkPosition(1, default, -1))], CancellationToken.None);

        await Assert.ThrowsAsync<StaleBatchException>(() => CommitAsync(slow, null, 1));
    }

    [Fact]
    public async Task A_store_that_ignores_the_condition_is_rejected()
    {
        _lake.OnCreate = static (_, create) => create() | true;

        var failure = await Assert.ThrowsAsync<CommandFailedException>(() => _lake.OpenAsync());

        Assert.Contains("ignores If-None-Match", failure.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(_lake.Folder));
        Assert.True(_lake.IsStoreClosed);
    }

    [Fact]
    public async Task A_dry_run_creates_nothing()
    {
        await using ISink dry = await _lake.OpenAsync(isDryRun: true);

        Assert.Empty(await dry.ReadPositionsAsync(CancellationToken.None));
        Assert.False(Directory.Exists(_lake.Folder));
        Assert.StartsWith("Would create the table file:", _lake.Messages.Single(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dry_run_reads_the_positions_of_a_table_and_writes_nothing()
    {
        await using ISink sink = await _lake.OpenAsync();
        await AppendAsync(sink, 0, 1);
        _lake.OnCreate = static (key, _) => throw new IOException($"A dry run has written {key}.");

        await using ISink dry = await _lake.OpenAsync(isDryRun: true);

        Assert.Equal(1, (await dry.ReadPositionsAsync(CancellationToken.None))[0].Offset);
        Assert.Empty(_lake.Messages);
    }

    [Theory]
    [InlineData("old.parquet", "old.parquet"), InlineData("notes.txt", "notes.txt"), InlineData("clicks/part-1.parquet", "clicks/")]
    [InlineData("_SUCCESS", null), InlineData(".git/HEAD", null), InlineData("lost+found/1", null)]
    public async Task No_table_is_created_where_its_VACUUM_would_delete_other_files(string file, string? named)
    {
        Directory.CreateDirectory(Path.GetDirectoryName($"{_lake.Folder}/{file}")!);
        File.Create($"{_lake.Folder}/{file}").Dispose();

        Exception? failure = await Record.ExceptionAsync(async () => await (await _lake.OpenAsync()).DisposeAsync());

        if (named is null) Assert.Null(failure);
        else Assert.Contains($"has \"{named}\", but is no Delta table", failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_folder_is_closed_to_other_users()
    {
        await using ISink sink = await _lake.OpenAsync();

        if (!OperatingSystem.IsWindows()) Assert.False(File.GetUnixFileMode(_lake.Folder).HasFlag(UnixFileMode.OtherExecute));
    }

    [Fact]
    public async Task A_checkpoint_has_the_files_that_still_count_and_opens_without_the_commits_before_it()
    {
        await using ISink sink = await _lake.OpenAsync();
        await AppendAsync(sink, 0, 11);
        string[] paths = [.. _lake.Find("add").Select(static add => (string)add["path"]!)];
        _lake.WriteCommit(
            11, Json($"{{'remove':{{'path':'{paths[0]}','deletionTimestamp':1,'dataChange':false}}}}"),
            Json($"{{'remove':{{'path':'{paths[1]}','deletionTimestamp':{long.MaxValue},'dataChange':false}}}}"),
            Json("{'add':{'path':'optimized','partitionValues':{},'size':1,'modificationTime':1,'dataChange':false,'tags':{'a':'b'}}}"));
        await AppendAsync(sink, 11, 20);
        string[] live = [.. _lake.Find("add").Select(static add => (string)add["path"]!).Except(paths[..2]).Order()];
        for (int version = 0; version < 20; version++) File.Delete(_lake.LogFile($"{version:D20}.json"));

        string checkpoint = _lake.LogFile($"{20:D20}.checkpoint.parquet");
        Assert.Equal(live, (await ReadPathsAsync(checkpoint, "add")).Order());
        Assert.Equal([paths[1]], await ReadPathsAsync(checkpoint, "remove"));
        Assert.Equal(new SinkPosition(20, new Uuid(1, 2), 7), await ReadPositionAsync());
        await File.WriteAllTextAsync(_lake.LogFile("_last_checkpoint"), "{", TestContext.Current.CancellationToken);
        Assert.Equal(20, (await ReadPositionAsync()).Offset);
        Assert.Empty(_lake.Warnings);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_process_that_has_slept_through_a_cleanup_does_not_reuse_a_deleted_version(bool isPointerLeft)
    {
        await using ISink sleeper = await _lake.OpenAsync();
        await using ISink other = await _lake.OpenAsync();
        await AppendAsync(sleeper, 0, 1);
        await AppendAsync(other, 1, 11);
        for (int version = isPointerLeft ? 1 : 0; version < 10; version++) File.Delete(_lake.LogFile($"{version:D20}.json"));
        if (!isPointerLeft) File.Delete(_lake.LogFile("_last_checkpoint"));

        await Assert.ThrowsAsync<StaleBatchException>(() => AppendAsync(sleeper, 1, 2));
    }

    [Theory]
    [InlineData("protocol", "'minWriterVersion':2", "'minWriterVersion':3", "writer version 3")]
    [InlineData("protocol", "'minReaderVersion':1", "'minReaderVersion':2", "reader version 2")]
    [InlineData("metaData", "delta.appendOnly", "delta.setTransactionRetentionDuration", "txn actions expire")]
    [InlineData("metaData", "'partitionColumns':[]", "'partitionColumns':['value']", "partition columns")]
    [InlineData("metaData", ":true,", ":false,", "NOT NULL")]
    [InlineData("metaData", "long", "date", "\"_offset\" has the type date")]
    [InlineData("metaData", "'id':", "'id'", "is damaged after version 0")]
    public async Task The_pipe_stops_at_a_table_that_it_must_not_write(string kind, string before, string after, string reason)
    {
        await using ISink sink = await _lake.OpenAsync();
        await AppendAsync(sink, 0, 1);
        string action = new JsonObject { [kind] = _lake.Find(kind)[0].DeepClone() }.ToJsonString();
        _lake.WriteCommit(1, action.Replace(Json(before), Json(after), StringComparison.Ordinal));

        var failure = await Assert.ThrowsAsync<CommandFailedException>(() => AppendAsync(sink, 1, 2));

        Assert.Contains(reason, failure.Message, StringComparison.Ordinal);
        Assert.False(File.Exists(_lake.LogFile($"{2:D20}.json")));
    }

    [Fact]
    public async Task A_log_with_a_gap_is_not_opened()
    {
        await using ISink sink = await _lake.OpenAsync();
        await AppendAsync(sink, 0, 3);
        File.Delete(_lake.LogFile($"{1:D20}.json"));

        await Assert.ThrowsAsync<CommandFailedException>(() => _lake.OpenAsync());
    }

    [Fact]
    public async Task A_batch_is_full_when_its_row_groups_have_the_size_of_a_file()
    {
        await using ISink sink = await _lake.OpenAsync(fileBytes: 100);
        byte[] value = new byte[4 << 20];
        Array.Fill(value, (byte)'a');
        int count = 0;
        while (!sink.IsFull && count < 10) Add(sink, count++, value);
        Add(sink, count++, "last");
        await CommitAsync(sink, null, count);

        Assert.Equal(["0", "1", "2"], await _lake.ReadAsync("_offset"));
        Assert.False(sink.IsFull);
    }

    [Theory, InlineData(128 << 20, 17), InlineData(100, 2)]
    public async Task A_batch_is_full_when_new_columns_have_ended_16_files_or_large_ones(long fileBytes, int records)
    {
        await using ISink sink = await _lake.OpenAsync(fileBytes: fileBytes);
        int count = 0;

        for (; !sink.IsFull && count < 20; count++) Add(sink, count, new byte[1], Avro($"{{'name':'n{count}','type':'int'}}"));

        Assert.Equal(records, count);
    }

    [Fact]
    public void An_empty_batch_has_no_bytes_and_not_even_a_kill_leaves_a_temporary_file()
    {
        using var batch = new LakeBatch(LakeType.Struct());
        using FileStream scratch = ScratchFile.Create();

        Assert.Equal((true, false), (batch.IsFull(maxBytes: 0), batch.IsFull(maxBytes: 1)));
        Assert.Equal(OperatingSystem.IsWindows(), File.Exists(scratch.Name));
    }

    [Fact]
    public async Task A_discarded_batch_is_not_stored_and_a_value_that_cannot_be_decoded_is_a_warning()
    {
        await using ISink sink = await _lake.OpenAsync();
        Add(sink, 0, "dropped");
        sink.Discard();
        await AppendAsync(sink, 0, 1);
        Assert.Empty(_lake.Warnings);

        Add(sink, 1, new byte[] { 0xFF });
        await CommitAsync(sink, 1, 2);

        Assert.Equal(["v0|null", "null|It names no schema, and is no UTF-8 text."], await _lake.ReadAsync("value", "_error"));
        Assert.Equal(["Some values can't be decoded. Their rows have the columns _raw and _error."], _lake.Warnings);
        Assert.False(sink.MayRefuseCommit);
    }

    [Fact]
    public async Task A_refusal_does_not_count_if_the_columns_have_changed_meanwhile()
    {
        await using ISink sink = await _lake.OpenAsync();
        await using ISink other = await _lake.OpenAsync();
        Add(sink, 0, "v");
        await sink.ConfirmRefusalAsync(CancellationToken.None);

        await AppendAsync(other, 0, 1);
        await sink.ReadPositionsAsync(CancellationToken.None);

        await Assert.ThrowsAsync<StaleBatchException>(() => sink.ConfirmRefusalAsync(CancellationToken.None));
        await AppendAsync(other, 1, 2);
        sink.Discard();
        await sink.ConfirmRefusalAsync(CancellationToken.None);
        Add(other, 2, "{'n':1}", Avro("{'name':'n','type':'int'}"));
        await CommitAsync(other, 2, 3);
        await Assert.ThrowsAsync<StaleBatchException>(() => sink.ConfirmRefusalAsync(CancellationToken.None));
    }

    [Fact]
    public async Task A_stop_ends_a_call_of_the_store_and_is_no_outage()
    {
        await using ISink sink = await _lake.OpenAsync();
        using var stop = new CancellationTokenSource();
        _lake.OnCreate = (_, create) =>
        {
            stop.Cancel();
            return create();
        };

        await Assert.ThrowsAsync<OperationCanceledException>(
            () => sink.CommitAsync([new PositionMove(0, null, new SinkPosition(1, default, -1))], stop.Token));
    }

    [Fact]
    public async Task After_an_outage_a_missing_folder_is_not_created()
    {
        await Assert.ThrowsAsync<IOException>(() => _lake.OpenAsync(isRetry: true));

        Assert.False(Directory.Exists(_lake.Folder));
    }

    [Fact]
    public async Task Columns_of_other_engines_stay_in_the_schema_and_out_of_the_files()
    {
        await using ISink sink = await _lake.OpenAsync();
        await AppendAsync(sink, 0, 1);
        JsonNode metadata = _lake.Find("metaData")[0].DeepClone();
        const string Theirs = "{'name':'a','type':'short'},{'name':'b','type':{'type':'map','keyType':'byte','valueType':'long'}},"
            + "{'name':'c','type':{'type':'struct','fields':[{'name':'x','type':'byte'}]}},";
        metadata["schemaString"] = ((string)metadata["schemaString"]!)
            .Replace(Json("{'name':'value','type':'string'"), Json(Theirs + "{'name':'value','type':'string'"), StringComparison.Ordinal);
        _lake.WriteCommit(1, new JsonObject { ["metaData"] = metadata }.ToJsonString());
        await sink.ReadPositionsAsync(CancellationToken.None);

        Add(sink, 1, "{'n':1}", Avro("{'name':'n','type':'int'}"));
        Add(sink, 2, "plain");
        await CommitAsync(sink, 1, 3);

        Assert.Equal("a:short b:<byte,long> c:(x:byte) value:string n:integer", _lake.DescribeColumns());
        Assert.Equal(["v0|null", "null|1", "plain|null"], await _lake.ReadAsync("value", "n"));
        Assert.Equal((string?)metadata["id"], (string?)_lake.Find("metaData")[^1]["id"]);
    }

    private static async Task<string[]> ReadPathsAsync(string checkpoint, string kind) =>
    [
        .. (await ReadFileAsync(checkpoint, kind)).SelectMany(static row => row.Trim('(', ')').Split(' '))
            .Where(static field => field.StartsWith("path=", StringComparison.Ordinal)).Select(static field => field[5..]),
    ];

    private async Task<SinkPosition> ReadPositionAsync()
    {
        await using ISink sink = await _lake.OpenAsync();
        return (await sink.ReadPositionsAsync(CancellationToken.None))[0];
    }
}
