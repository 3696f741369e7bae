using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Sluice.Operations.Reporting;
using Sluice.Pipes.Lake;
using Sluice.Pipes.Lake.Delta;
using Sluice.Pipes.Sinks;
using Sluice.Storage.Disks;
using Sluice.Storage.Remote;
using Xunit;
using static Sluice.PipeTests.Lake.LakeRig;

namespace Sluice.PipeTests.Lake;

/// <summary>What the pipe writes to a table's log, and how it reads the log after other engines have worked on it.</summary>
public sealed partial class LakeLogTests : IDisposable
{
    private const string Prefix = "sluice-pipe.p:in:";

    private readonly LakeRig _lake = new();

    private DeltaLog Log => new(new FolderStore(new PortableDisk(), _lake.Folder));

    public void Dispose() => _lake.Dispose();

    [Fact]
    public async Task The_first_commit_creates_the_table_and_later_ones_only_append()
    {
        await using ISink sink = await _lake.OpenAsync();
        await AppendAsync(sink, 0, 2);

        const string Info = "{'commitInfo':{'timestamp':?,'operation':'STREAMING UPDATE','operationParameters':{'outputMode':'Append',"
            + "'queryId':'sluice-pipe.p'},'isBlindAppend':true,'engineInfo':'Sluice','txnId':'?'}}";
        const string Offset = $"{{'txn':{{'appId':'{Prefix}AAAAAAAAAAEAAAAAAAAAAg:0";
        const string File = "{'add':{'path':'part-?.zstd.parquet','partitionValues':{},'size':?,'modificationTime':?,'dataChange':true}}";
        string[] expected =
        [
            Info, "{'protocol':{'minReaderVersion':1,'minWriterVersion':2}}",
            "{'metaData':{'id':'?','format':{'provider':'parquet','options':{}},'partitionColumns':[],"
            + "'configuration':{'delta.appendOnly':'true'},'createdTime':?}}",
            Offset + "','version':1,'lastUpdated':?}}", Offset + ":epoch','version':7,'lastUpdated':?}}", File,
            Info, Offset + "','version':2,'lastUpdated':?}}", File,
        ];
        Assert.Equal(expected.Select(Json), _lake.Actions.Select(Show));
        Assert.All(_lake.Find("add"), add => Assert.Equal(new FileInfo($"{_lake.Folder}/{add["path"]}").Length, (long)add["size"]!));

        static string Show(JsonNode action) => Varying().Replace(NestedJson().Replace(DeltaLog.Format(action), ""), "?");
    }

    [Fact]
    public void Only_the_pipes_own_transactions_are_its_positions()
    {
        var id = new Uuid(1, 2);
        (string, long)[] transactions =
        [
            ($"{Prefix}{id}:0", 9), ($"{Prefix}{id}:0:epoch", 20), ($"{Prefix}{default(Uuid)}:0", 5), ($"{Prefix}{id}:1", 3),
            ($"{Prefix}?:2", 1), ($"{Prefix}{id}:-3", 1), ($"sluice-pipe.q:in:{id}:4", 1), ("spark", 1),
        ];

        Dictionary<int, SinkPosition> positions = new LakePositions("p", "in").Read(transactions);

        Assert.Equal(new Dictionary<int, SinkPosition> { [0] = new(9, id, 20), [1] = new(3, id, -1) }, positions);
    }

    [Theory, InlineData(null, -1, 1), InlineData(null, 0, 2), InlineData(4, 4, 1), InlineData(4, -1, 2)]
    public void An_epoch_is_written_only_when_it_changes(int? stored, int epoch, int transactions)
    {
        Dictionary<int, SinkPosition> positions = stored is { } known ? new() { [0] = new(5, default, known) } : [];
        var move = new PositionMove(0, stored is null ? null : 5, new SinkPosition(6, default, epoch));

        Assert.Equal(((long[])[6, epoch])[..transactions], new LakePositions("p", "in").Move(move, positions).Select(one => one.Version));
    }

    [Theory]
    [InlineData(null, 0, 10), InlineData(20L, 1_000, 30), InlineData(20L, 1_100, 31), InlineData(20L, 1_000_000, 520)]
    public void A_table_with_many_files_gets_a_checkpoint_less_often(long? last, long actions, long due)
    {
        Checkpoint? checkpoint = last is { } version ? new Checkpoint(version, Parts: 0, actions) : null;

        Assert.Equal((false, true), (CheckpointWriter.IsDue(due - 1, checkpoint), CheckpointWriter.IsDue(due, checkpoint)));
    }

    [Theory]
    [InlineData("", null, 0, -1)]
    [InlineData("0.json 1.json 1.crc 2.json.tmp", null, 0, 1)]
    [InlineData("1.checkpoint.parquet 2.checkpoint.parquet 3.json", 2L, 0, 3)]
    [InlineData("1.checkpoint.parquet 2.checkpoint.0000000001.0000000002.parquet", 1L, 0, 2)]
    [InlineData("2.checkpoint.0000000002.0000000002.parquet", null, 0, 2)]
    [InlineData("2.checkpoint.0000000001.0000000002.parquet 2.checkpoint.0000000002.0000000002.parquet", 2L, 2, 2)]
    [InlineData("4.checkpoint.80a083e8-7026-4e79-81be-64bd76c43a11.json", null, 0, 4)]
    public void A_listing_finds_the_newest_checkpoint_that_has_all_its_parts(string files, long? checkpoint, int parts, long newest)
    {
        Directory.CreateDirectory(_lake.LogFile(""));
        foreach (string name in files.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            File.Create(_lake.LogFile(new string('0', 19) + name)).Dispose();

        Assert.Equal((checkpoint is { } version ? new Checkpoint(version, parts, Actions: 0) : null, newest), Log.List());
    }

    [Theory]
    [InlineData("{'version':3,'size':9,'parts':2}", "3 2 9"), InlineData("{'version':3}", "3 0 0")]
    [InlineData("{}", null), InlineData("[]", null), InlineData("", null), InlineData("{'version':'3'}", null)]
    public void A_damaged_pointer_to_a_checkpoint_is_none(string content, string? checkpoint)
    {
        Directory.CreateDirectory(_lake.LogFile(""));
        File.WriteAllText(_lake.LogFile("_last_checkpoint"), Json(content));

        Assert.Equal(checkpoint, Log.ReadPointer() is { } found ? $"{found.Version} {found.Parts} {found.Actions}" : null);
    }

    [Theory]
    [InlineData("", "The next commit is empty."), InlineData("[]", "An action is no object.")]
    [InlineData("{'txn':{'appId':'a'}}", "A txn action has no version.")]
    [InlineData("{'protocol':{'minReaderVersion':1}}", "It has no protocol, or no metadata.")]
    [InlineData("{'metaData':{'schemaString':'{}'}}", "is damaged after version 1")]
    public async Task A_damaged_commit_stops_the_pipe(string commit, string reason)
    {
        await using ISink sink = await _lake.OpenAsync();
        await AppendAsync(sink, 0, 1);
        await File.WriteAllTextAsync(_lake.LogFile($"{1:D20}.json"), Json(commit), TestContext.Current.CancellationToken);

        var failure = await Assert.ThrowsAsync<CommandFailedException>(() => sink.ReadPositionsAsync(CancellationToken.None));

        Assert.Contains(reason, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_old_table_opens_at_its_checkpoint_and_a_known_one_is_not_read_again()
    {
        await using ISink writer = await _lake.OpenAsync();
        await AppendAsync(writer, 0, 12);
        _lake.Reads.Clear();

        await using ISink sink = await _lake.OpenAsync();
        string[] atStart = ListReads();
        await AppendAsync(sink, 12, 13);

        Assert.Equal(["_last_checkpoint", "10.checkpoint.parquet", "10.json", "11.json", "12.json"], atStart);
        Assert.Equal(["_last_checkpoint", "12.json", "11.json"], ListReads());
        Assert.Equal(new Checkpoint(10, Parts: 0, Actions: 15), Log.ReadPointer());

        string[] ListReads()
        {
            string[] names = [.. _lake.Reads.Select(static key => Path.GetFileName(key).TrimStart('0')).Distinct()];
            _lake.Reads.Clear();
            return names;
        }
    }

    [Theory, InlineData(1), InlineData(11)]
    public async Task A_table_that_has_not_changed_is_neither_listed_nor_loaded_again(int commits)
    {
        await using ISink sink = await _lake.OpenAsync();
        await AppendAsync(sink, 0, commits);
        _lake.Reads.Clear();

        await sink.ReadPositionsAsync(CancellationToken.None);

        Assert.Equal(["_last_checkpoint", $"{commits:D20}.json", $"{commits - 1:D20}.json"], _lake.Reads.Select(Path.GetFileName));
    }

    [Fact]
    public void A_table_with_partition_columns_is_refused_in_its_first_commit_and_in_a_checkpoint()
    {
        Directory.CreateDirectory(_lake.LogFile(""));
        _lake.WriteCommit(
            0, Json("{'protocol':{'minReaderVersion':1,'minWriterVersion':2}}"), Json("{'metaData':{'partitionColumns':['a','b']}}"));
        DeltaTable first = new(Log, "url"), later = new(Log, "url");
        Assert.EndsWith("It has partition columns.", Record.Exception(first.Refresh)?.Message);

        Assert.Equal(new Checkpoint(0, Parts: 0, Actions: 2), CheckpointWriter.Write(Log, first, DateTimeOffset.UtcNow));

        Assert.EndsWith("It has partition columns.", Record.Exception(later.Refresh)?.Message);
        Assert.Equal(Json("['a','b']"), later.Metadata!["partitionColumns"]!.ToJsonString());
    }

    [Fact]
    public async Task A_checkpoint_of_another_process_counts_as_the_last_one()
    {
        await using ISink other = await _lake.OpenAsync();
        await using ISink sink = await _lake.OpenAsync();
        await AppendAsync(sink, 0, 1);
        await AppendAsync(other, 1, 11);

        await AppendAsync(sink, 11, 12);

        Assert.Single(Directory.GetFiles(_lake.LogFile(""), "*.parquet"));
    }

    [Theory, InlineData("{}", "young"), InlineData("{'delta.deletedFileRetentionDuration':'interval 30 days','b':''}", "old young")]
    public async Task A_checkpoint_repeats_what_other_engines_have_stored(string properties, string tombstones)
    {
        await using ISink sink = await _lake.OpenAsync();
        await AppendAsync(sink, 0, 1);
        DateTimeOffset now = DateTimeOffset.UtcNow;
        long expiry = now.AddDays(-7).ToUnixTimeMilliseconds();
        JsonNode metadata = _lake.Find("metaData")[0].DeepClone();
        metadata["configuration"] = JsonNode.Parse(Json(properties));
        const string Added = "'partitionValues':{},'size':1,'modificationTime':2,'dataChange':false,'stats':null,'tags':{'a':'b','c':null}";
        _lake.WriteCommit(1, new JsonObject { ["metaData"] = metadata }.ToJsonString(), Json("{'add':{'path':'y%6Fung'}}"));
        _lake.WriteCommit(
            2, Json($"{{'remove':{{'path':'old','deletionTimestamp':{expiry - 1}}}}}"),
            Json($"{{'remove':{{'path':'young','deletionTimestamp':{expiry}}}}}"), Json($"{{'add':{{'path':'new',{Added}}}}}"));
        var table = new DeltaTable(Log, "url");
        table.Refresh();

        Checkpoint checkpoint = CheckpointWriter.Write(Log, table, now);

        JsonObject[] read = [.. CheckpointReader.Read(Log, checkpoint, ["add", "remove", "metaData"])];
        JsonNode[] Find(string kind) => [.. read.Select(action => action[kind]).OfType<JsonNode>()];
        (metadata["name"], metadata["description"]) = (null, null);
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(metadata.ToJsonString()), JsonNode.Parse(Find("metaData").Single().ToJsonString())));
        Assert.Equal(tombstones.Split(), Find("remove").Select(static remove => (string?)remove["path"]));
        Assert.Equal((2, Json($"{{'path':'new',{Added}}}")), (Find("add").Length, Find("add")[0].ToJsonString()));
    }

    [Fact]
    public async Task A_checkpoint_that_fails_is_a_warning_and_the_next_commit_writes_one()
    {
        await using ISink sink = await _lake.OpenAsync();
        _lake.OnCreate = static (key, create) => key.Contains("10.checkpoint") ? throw new IOException("No space.") : create();

        await AppendAsync(sink, 0, 12);

        Assert.Matches("^Cannot write a checkpoint of file:.*table: No space.$", _lake.Warnings.Single());
        Assert.Equal(11, Log.ReadPointer()?.Version);
    }

    [Fact]
    public async Task A_cleanup_behind_an_unannounced_checkpoint_makes_the_pipe_open_the_table_again()
    {
        await using ISink sink = await _lake.OpenAsync();
        await AppendAsync(sink, 0, 5);
        var table = new DeltaTable(Log, "url");
        table.Refresh();
        CheckpointWriter.Write(Log, table, DateTimeOffset.UtcNow);
        foreach (string name in (string[])["_last_checkpoint", $"{0:D20}.json"]) File.Delete(_lake.LogFile(name));

        await AppendAsync(sink, 5, 15);

        Assert.Equal(new Checkpoint(14, Parts: 0, Actions: 19), Log.ReadPointer());
        Assert.Empty(_lake.Warnings);
    }

    [Fact]
    public void The_loser_of_a_race_for_a_checkpoint_leaves_the_pointer_alone()
    {
        Directory.CreateDirectory(_lake.Folder);

        foreach (long actions in (long[])[3, 4]) Log.Publish(new Checkpoint(1, Parts: 0, actions), new MemoryStream([1]));

        Assert.Equal(new Checkpoint(1, Parts: 0, Actions: 3), Log.ReadPointer());
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_missing_checkpoint_is_passed_over_and_a_damaged_one_is_named(bool exists)
    {
        await using ISink writer = await _lake.OpenAsync();
        await AppendAsync(writer, 0, 2);
        File.WriteAllLines(_lake.LogFile("_last_checkpoint"), [Json("{'version':1}")]);
        if (exists) File.WriteAllLines(_lake.LogFile($"{1:D20}.checkpoint.parquet"), ["no Parquet at all"]);
        var table = new DeltaTable(Log, "url");

        Exception? failure = Record.Exception(table.Refresh);

        Assert.Equal(exists ? true : null, failure?.Message.Contains("01.checkpoint.parquet can't be read", StringComparison.Ordinal));
        Assert.Equal(exists ? -1 : 1, table.Version);
    }

    [Fact]
    public async Task A_table_that_is_deleted_meanwhile_has_no_positions()
    {
        await using ISink sink = await _lake.OpenAsync();
        await AppendAsync(sink, 0, 1);

        Directory.Delete(_lake.LogFile(""), recursive: true);

        Assert.Empty(await sink.ReadPositionsAsync(CancellationToken.None));
    }

    [GeneratedRegex("""[0-9a-f-]{36}(?<=-[0-9a-f]{12})|(?<=:)[0-9]{3,}""")]
    private static partial Regex Varying();

    [GeneratedRegex(@",""(stats|schemaString)"":"".*""")]
    private static partial Regex NestedJson();
}
