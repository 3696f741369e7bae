using Sluice.Operations.Schemas;
using Sluice.Testing;
using Xunit;
using static Sluice.PipeTests.ToPostgres.SinkRig;

namespace Sluice.PipeTests.ToPostgres;

/// <summary>What becomes of a record that the table can't take.</summary>
public sealed class BadRecordTests
{
    private const string Table = "CREATE TABLE t (id int PRIMARY KEY, code varchar(3))";

    [Theory]
    [InlineData("{'id':2,'code':'long'}", "value too long", "ALTER TABLE t ALTER code TYPE text")]
    [InlineData("{'id':2,'size':1}", "no column for the field \"size\"", "ALTER TABLE t ADD size int")]
    public async Task A_bad_record_blocks_only_its_partition_until_the_table_is_fixed(string record, string reason, string fix)
    {
        await using SinkRig rig = await StartAsync(Table, partitions: 2);
        await rig.SendAsync("{'id':1}", record, "{'id':3}");
        await using RunningPipe pipe = rig.Start("--metrics", "127.0.0.1:0");
        await pipe.SaysAsync(reason);
        await rig.SendAsync(1, (null, "{'id':4}"));

        await rig.WaitForRowsAsync(pipe, "1|NULL", "4|NULL");
        Assert.Contains("The record at offset 1 of in", pipe.Errors, StringComparison.Ordinal);
        await pipe.UntilAsync(
            async () => await rig.ListAsync() == """{"pipe":"p","kind":"to-postgres","state":"blocked","lag":2,"lagBytes":null}""");
        Assert.Equal("503 A record blocks the pipe.", await pipe.GetAsync("/health/ready"));
        Assert.Matches("healthy{pipe=\"p\"} 0(?s:.*)blocked_partitions{pipe=\"p\"} 1", await pipe.GetAsync("/metrics"));

        await rig.Database.ExecuteAsync(fix);

        await pipe.UntilAsync(
            async () => await rig.ListAsync() == """{"pipe":"p","kind":"to-postgres","state":"running","lag":0,"lagBytes":null}""");
        Assert.Equal(["1", "2", "3", "4"], await rig.Database.QueryAsync("SELECT id FROM t ORDER BY 1"));
        await pipe.UntilAsync(async () => await pipe.GetAsync("/health/ready") == "200 The pipe is healthy.");
        Assert.Contains("records_total{pipe=\"p\",topic=\"in\"} 4", await pipe.GetAsync("/metrics"));
        Assert.Contains("in-0 is no longer blocked.", pipe.Errors);
        await pipe.StopAsync();
        Assert.Equal("""{"pipe":"p","kind":"to-postgres","state":"stopped","lag":0,"lagBytes":null}""", await rig.ListAsync());
    }

    [Fact]
    public async Task A_later_record_with_the_same_key_does_not_hide_a_bad_one()
    {
        await using SinkRig rig = await StartAsync(Table);
        await rig.SendAsync("{'id':1,'code':'long'}", "{'id':1,'code':'ok'}");
        await using RunningPipe pipe = rig.Start();

        await pipe.SaysAsync("offset 0 of in");

        Assert.Contains("With --dead-letters, it would set the record aside.", pipe.Errors);
        Assert.Empty(await rig.ReadRowsAsync());
    }

    [Fact]
    public async Task Dead_letters_are_set_aside_and_their_replay_reaches_only_the_pipe_that_failed()
    {
        await using SinkRig rig = await StartAsync($"{Table}; CREATE TABLE other (id int, code text)");
        string[] other = ["pipe", "to-postgres", "q", "--database", rig.Database.Url, "--topic", "in", "--table", "other"];
        await rig.SendAsync("{'id':1}", "{'id':2,'code':'long'}", "{'id':3}", "not JSON", "{'id':5,'code':'longer'}", "{'id':6}");

        ProgramResult result = await rig.CatchUpAsync("--dead-letters");

        Assert.Contains("in\t3\t3\t0", result.Out);
        Assert.Single(result.Error.Split('\n'), static line => line.Contains("goes to the dead letters"));
        Assert.Equal(["1|NULL", "3|NULL", "6|NULL"], await rig.ReadRowsAsync());
        var letters = await rig.Cluster.Topic("in.p.DLT").ReadAsync<string>();
        Assert.Equal(["1", "3", "4"], letters.Select(static letter => letter.Headers.GetString("sluice-original-offset")).Order());

        await rig.Database.ExecuteAsync("ALTER TABLE t ALTER code TYPE text");
        await RunningPipe.ExpectAsync(rig.Cluster, ["dlt", "replay", "in.p.DLT", "--yes"], 0);
        await rig.CatchUpAsync("--dead-letters");
        await RunningPipe.ExpectAsync(rig.Cluster, [.. other, "--until-caught-up", "--dead-letters"], 0);

        Assert.Equal(["1|NULL", "2|long", "3|NULL", "5|longer", "6|NULL"], await rig.ReadRowsAsync());
        Assert.Equal(["1", "2", "3", "5", "6"], await rig.Database.QueryAsync("SELECT id FROM other ORDER BY 1"));
    }

    [Theory]
    [InlineData("{'id':2,'code':'long'}")]
    [InlineData("{'id':2,'size':1}")]
    public async Task A_change_record_never_becomes_a_dead_letter(string row)
    {
        await using SinkRig rig = await StartAsync(Table);
        await rig.SendAsync(Change('c', "{'id':1}"), "not JSON", Change('c', row), Change('c', "{'id':3}"));
        await using RunningPipe pipe = rig.Start("--dead-letters");

        await pipe.SaysAsync("offset 2 of in");

        await pipe.UntilAsync(async () => await rig.ReadOffsetsAsync() is ["2"]);
        Assert.Equal(["1|NULL"], await rig.ReadRowsAsync());
        Assert.Equal(["not JSON"], (await rig.Cluster.Topic("in.p.DLT").ReadAsync<string>()).Select(static letter => letter.Value));
    }

    [Fact]
    public async Task A_refused_tombstone_after_the_changes_of_an_earlier_run_becomes_no_dead_letter()
    {
        await using SinkRig rig = await StartAsync($"{Table}; CREATE TABLE child (id int REFERENCES t)");
        await rig.SendAsync(Change('c', "{'id':1}"));
        await rig.CatchUpAsync();
        await rig.Database.ExecuteAsync("INSERT INTO child VALUES (1)");
        await rig.SendAsync(0, ("{'id':1}", null));
        await using RunningPipe pipe = rig.Start("--dead-letters");

        await pipe.UntilAsync(async () => pipe.Errors.Contains("The partition waits") || await rig.ReadOffsetsAsync() is ["2"]);

        Assert.Equal(["1"], await rig.ReadOffsetsAsync());
    }

    [Fact]
    public async Task A_column_that_was_just_added_makes_no_dead_letter()
    {
        await using SinkRig rig = await StartAsync(Table);
        await using RunningPipe pipe = rig.Start("--dead-letters");
        await rig.SendAsync("{'id':1}");
        await rig.WaitForRowsAsync(pipe, "1|NULL");

        await rig.Database.ExecuteAsync("ALTER TABLE t ADD size int");
        await rig.SendAsync("{'id':2,'size':5}");

        await rig.WaitForRowsAsync(pipe, "1|NULL|NULL", "2|NULL|5");
        Assert.DoesNotContain("dead letters", pipe.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_outage_of_the_registry_makes_no_record_bad()
    {
        await using SinkRig rig = await StartAsync("CREATE TABLE t (id int PRIMARY KEY, data bytea)");
        await using TestRegistry registry = rig.Cluster.StartSchemaRegistry();
        using var folder = new TemporaryDirectory();
        await File.WriteAllTextAsync(
            folder["row.avsc"], """{"type":"record","name":"R","fields":[{"name":"id","type":"int"},{"name":"data","type":"bytes"}]}""");
        await RunningPipe.ExpectAsync(rig.Cluster, ["schema", "register", "in-value", folder["row.avsc"], "--registry", registry.Url], 0);
        await rig.SendBytesAsync(0, [(null, [0, 0, 0, 0, 1, 2, 4, 0xFF, 0x41])]);
        using var silent = new Proxy(new Uri(registry.Url).Port) { Loss = Loss.Everything };
        await using (RunningPipe pipe = rig.Start(
            "--dead-letters", "--registry", $"http://{silent.Address}", "-X", "schema.registry.request.timeout.ms=200"))
        {
            await pipe.SaysAsync("The partition waits");
        }

        ProgramResult result = await rig.CatchUpAsync("--dead-letters", "--registry", registry.Url);

        Assert.Equal(["1|\\xff41"], await rig.ReadRowsAsync());
        Assert.DoesNotContain("dead letters", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Many_unknown_schemas_do_not_make_a_record_bad_whose_schema_belongs_to_another_subject()
    {
        await using SinkRig rig = await StartAsync(Table);
        await using TestRegistry registry = rig.Cluster.StartSchemaRegistry();
        using var folder = new TemporaryDirectory();
        await File.WriteAllTextAsync(folder["row.avsc"], """{"type":"record","name":"R","fields":[{"name":"id","type":"int"}]}""");
        await RunningPipe.ExpectAsync(rig.Cluster, ["schema", "register", "other", folder["row.avsc"], "--registry", registry.Url], 0);
        int[] ids = [.. Enumerable.Range(100, SubjectSchemas.MaxMisses), 1];
        await rig.SendBytesAsync(0, ids.Select(static id => ((byte[]?)null, (byte[]?)[0, 0, 0, 0, (byte)id, 14])));

        await rig.CatchUpAsync("--dead-letters", "--registry", registry.Url);

        Assert.Equal(["7|NULL"], await rig.ReadRowsAsync());
    }

    [Fact]
    public async Task A_truncation_stops_the_pipe_if_the_topic_has_several_partitions()
    {
        await using SinkRig rig = await StartAsync(Table, partitions: 2);
        await rig.SendAsync(Change('c', "{'id':1}"), Change('t', null));

        await rig.ExpectFailureAsync(1, "offset 1 of in", "several partitions");

        Assert.Equal(["1|NULL"], await rig.ReadRowsAsync());
    }

    [Theory]
    [InlineData("21000", true)]
    [InlineData("22000", true)]
    [InlineData("23000", true)]
    [InlineData("54000", true)]
    [InlineData("P0001", true)]
    [InlineData("42501", false)]
    public async Task Only_a_record_that_is_itself_at_fault_becomes_a_dead_letter(string state, bool isAtFault)
    {
        await using SinkRig rig = await StartAsync($"""
            {Table}; CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE SQLSTATE ''{state}''; END';
            CREATE TRIGGER refuse BEFORE INSERT ON t FOR EACH ROW WHEN (NEW.id = 2) EXECUTE FUNCTION refuse()
            """);
        await rig.SendAsync("{'id':1}", "{'id':2}");
        await using RunningPipe pipe = rig.Start("--dead-letters");

        await pipe.SaysAsync($"({state})");

        Assert.Contains($"offset 1 of in-0 {(isAtFault ? "goes to the dead letters" : "can't be stored")}", pipe.Errors);
        Assert.DoesNotContain("With --dead-letters", pipe.Errors);
    }

    [Fact]
    public async Task A_dead_letter_keeps_its_key_and_its_place_and_the_records_of_other_partitions_are_stored_once()
    {
        await using SinkRig rig = await StartAsync("CREATE TABLE t (v int CHECK (v <> 4))", partitions: 2);
        await rig.SendAsync("{'v':1}", "{'v':2}");
        await rig.SendAsync(1, (null, "{'v':3}"), ("key", "{'v':4}"), (null, "{'v':5}"));

        await rig.CatchUpAsync("--dead-letters");

        Assert.Equal(["1", "2", "3", "5"], await rig.ReadRowsAsync());
        Assert.Equal(["2", "3"], await rig.ReadOffsetsAsync());
        var letter = Assert.Single(await rig.Cluster.Topic("in.p.DLT").ReadAsync<string>());
        Assert.Equal(("key", """{"v":4}"""), (letter.Key, letter.Value));
        await RunningPipe.ExpectAsync(rig.Cluster, ["dlt", "show", "in.p.DLT"], 0, "public.t refuses it");
    }

    [Fact]
    public async Task A_pipe_that_must_catch_up_gives_up_when_a_record_blocks_it_for_too_long()
    {
        await using SinkRig rig = await StartAsync(Table);
        await rig.SendAsync("{'id':1}", "not JSON");
        await using RunningPipe pipe = rig.Start("--until-caught-up", "--timeout", "10m", "--interval", "10m");
        await Until.TrueAsync(() => pipe.Errors.Contains("The partition waits"));

        await pipe.UntilAsync(() => Task.FromResult(pipe.Errors.Contains("stuck")), TimeSpan.FromMinutes(10));

        await pipe.EndsAsync(6, "stuck for 10 min", "The same command goes on", "in\t1\t0\t1");
    }
}
