using System.Text.Json;
using Xunit;

namespace Sluice.PipeTests.FromPostgres;

[Trait("Category", "Slow")]
public sealed class SourceRecordTests
{
    private const string Documents = """
        CREATE TABLE docs (id int PRIMARY KEY, former int, n int, body text);
        ALTER TABLE docs DROP former, ALTER body SET STORAGE EXTERNAL;
        INSERT INTO docs SELECT i, 0, repeat('x', 9000) FROM generate_series(1, 3) i;
        """;

    [Fact]
    public async Task The_rows_come_first_and_then_each_kind_of_change()
    {
        await using SourceRig rig = await SourceRig.StartAsync(SourceRig.Orders + "INSERT INTO orders VALUES (1, 'tea')");
        await rig.CatchUpAsync();
        await rig.ExecuteAsync("""
            INSERT INTO orders VALUES (2, NULL); UPDATE orders SET item = '' WHERE id = 2; UPDATE orders SET id = 3 WHERE id = 1;
            ALTER TABLE orders REPLICA IDENTITY FULL, ADD paid bool DEFAULT false;
            UPDATE orders SET paid = true WHERE id = 2; DELETE FROM orders WHERE id = 3; TRUNCATE orders
            """);

        await rig.CatchUpAsync();
        await rig.CatchUpAsync();

        Assert.Equal(
        [
            """r {"id":1} null {"id":1,"item":"tea"}""",
            """c {"id":2} null {"id":2,"item":null}""",
            """u {"id":2} null {"id":2,"item":""}""",
            """d {"id":1} {"id":1} null""",
            """tombstone {"id":1}""",
            """c {"id":3} null {"id":3,"item":"tea"}""",
            """u {"id":2} {"id":2,"item":"","paid":false} {"id":2,"item":"","paid":true}""",
            """d {"id":3} {"id":3,"item":"tea","paid":false} null""",
            """tombstone {"id":3}""",
            "t {} null null",
        ], await rig.ReadAsync());
        await RunningPipe.ExpectAsync(
            rig.Cluster, ["topic", "describe", rig.TopicOf(), "-o", "json"], 0, "compact", "604800000", "31536000000");
    }

    [Fact]
    public async Task The_copy_and_the_slot_write_the_same_values_whatever_the_display_settings()
    {
        const string Values = """
            12345678901234567890.120, 0.1::float8 + 0.2, '2026-01-31 12:00:00.5+02', '2026-01-31', '1 day 02:00', '\x00ff',
            '{"a": [1]}', E'tab\there\\ "é"\n', '{{1,NULL},{3,4}}', 'glad', '{glad}', 7, '(1,"a b")', '{"(1,1),(0,0)"}', '1 2', 12.5
            """;
        await using SourceRig rig = await SourceRig.StartAsync($"""
            CREATE TYPE mood AS ENUM ('glad'); CREATE DOMAIN small AS int; CREATE TYPE pair AS (a int, b text);
            CREATE TABLE orders (id int PRIMARY KEY, n numeric, f float8, at timestamptz, day date, span interval, bytes bytea, j jsonb,
              t text, grid int[], m mood, ms mood[], s small, p pair, boxes box[], v int2vector, price money,
              twice int GENERATED ALWAYS AS (2 * id) STORED);
            INSERT INTO orders VALUES (1, {Values})
            """);
        string[] settings =
            ["DateStyle=German", "TimeZone='Asia/Seoul'", "IntervalStyle=iso_8601", "bytea_output=escape", "extra_float_digits=-3"];
        foreach (string setting in settings) await rig.ExecuteAsync($"ALTER DATABASE {rig.Name} SET {setting}");
        await rig.CatchUpAsync();
        await rig.ExecuteAsync($"INSERT INTO orders VALUES (2, {Values})");

        await rig.CatchUpAsync();

        const string Row = """
            "n":12345678901234567890.120,"f":0.30000000000000004,"at":"2026-01-31T10:00:00.500000Z","day":"2026-01-31",
            "span":"1 day 02:00:00","bytes":"AP8=","j":{"a": [1]},"t":"tab\there\\ \"é\"\n","grid":[[1,null],[3,4]],"m":"glad",
            "ms":["glad"],"s":7,"p":"(1,\"a b\")","boxes":["(1,1),(0,0)"],"v":"1 2","price":"$12.50"}
            """;
        string row = Row.ReplaceLineEndings("");
        Assert.Equal([$$"""r {"id":1} null {"id":1,{{row}}""", $$"""c {"id":2} null {"id":2,{{row}}"""], await rig.ReadAsync());
    }

    [Fact]
    public async Task An_unchanged_large_value_is_read_from_the_table_and_is_never_null()
    {
        await using SourceRig rig = await SourceRig.StartAsync(Documents);
        await rig.CatchUpAsync("docs");
        await rig.ExecuteAsync("""
            UPDATE docs SET id = 11 WHERE id = 1; UPDATE docs SET n = 1 WHERE id = 2; UPDATE docs SET body = NULL WHERE id = 2;
            UPDATE docs SET n = 1 WHERE id = 3; ALTER TABLE docs REPLICA IDENTITY FULL; UPDATE docs SET n = 2 WHERE id = 3;
            DELETE FROM docs WHERE id = 3
            """);

        await rig.CatchUpAsync("docs");

        Assert.Equal(
        [
            """c {"id":11} null {"id":11,"n":0,"body":"X"}""",
            """u {"id":2} null {"id":2,"n":1,"body":"__debezium_unavailable_value"}""",
            """u {"id":2} null {"id":2,"n":1,"body":null}""",
            """u {"id":3} null {"id":3,"n":1,"body":"__debezium_unavailable_value"}""",
            """u {"id":3} {"id":3,"n":1,"body":"X"} {"id":3,"n":2,"body":"X"}""",
        ], (await rig.ReadAsync("docs"))[5..10].Select(static record => record.Replace(new string('x', 9000), "X")));
    }

    [Theory]
    [InlineData("ALTER body TYPE varchar", ""","body":"X"}""", null)]
    [InlineData("RENAME body TO content", ""","body":"X"}""", null)]
    [InlineData("DROP n; ALTER TABLE docs RENAME body TO content", ""","body":"X"}""", null)]
    [InlineData("DROP body, ADD other text DEFAULT 'other'", "}", null)]
    [InlineData("ALTER body TYPE int USING 1", ""","body":"__debezium_unavailable_value"}""", """["body"]""")]
    public async Task An_unchanged_large_value_is_still_found_after_its_column_has_changed(string change, string rest, string? header)
    {
        await using SourceRig rig = await SourceRig.StartAsync(Documents);
        await rig.CatchUpAsync("docs");
        await rig.ExecuteAsync("UPDATE docs SET id = 11 WHERE id = 1");
        await rig.ExecuteAsync($"ALTER TABLE docs {change}");

        await rig.CatchUpAsync("docs");

        var last = (await rig.Cluster.Topic(rig.TopicOf("docs")).ReadAsync<string>())[^1];
        Assert.Equal(
            ("""c {"id":11} null {"id":11,"n":0""" + rest, header),
            (SourceRig.Summarize(last.Key, last.Value).Replace(new string('x', 9000), "X"),
                last.Headers.GetString("sluice-unavailable-columns")));
    }

    [Fact]
    public async Task A_row_that_is_larger_than_kafkas_usual_limit_arrives()
    {
        await using SourceRig rig = await SourceRig.StartAsync(SourceRig.Orders + "INSERT INTO orders VALUES (1, repeat('x', 3000000))");
        await rig.CatchUpAsync();
        await rig.ExecuteAsync("INSERT INTO orders VALUES (2, repeat('x', 3000000))");

        await rig.CatchUpAsync();

        Assert.Equal([3_000_000, 3_000_000], (await rig.ReadAsync()).Select(static record => record.Count('x')));
    }

    [Fact]
    public async Task A_wildcard_takes_a_partitioned_table_as_one_and_odd_names_stay_names()
    {
        await using SourceRig rig = await SourceRig.StartAsync(""""
            CREATE TABLE parts (id int PRIMARY KEY, n int) PARTITION BY RANGE (id);
            CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (10);
            CREATE TABLE high (n int, id int NOT NULL); ALTER TABLE parts ATTACH PARTITION high DEFAULT;
            ALTER TABLE parts REPLICA IDENTITY FULL; ALTER TABLE low REPLICA IDENTITY FULL; CREATE VIEW seen AS SELECT 1;
            CREATE TABLE "Odd ""; --" ("the $1" text PRIMARY KEY); INSERT INTO "Odd ""; --" VALUES ('''');
            INSERT INTO parts VALUES (1, 5)
            """");
        await rig.CatchUpAsync("public.*");
        await rig.ExecuteAsync("UPDATE parts SET id = 20; DELETE FROM parts");

        await rig.CatchUpAsync("*.*");

        Assert.Equal(
        [
            """r {"id":1} null {"id":1,"n":5}""", """d {"id":1} {"id":1,"n":5} null""", """tombstone {"id":1}""",
            """c {"id":20} null {"id":20,"n":5}""", """d {"id":20} {"id":20} null""", """tombstone {"id":20}""",
        ], await rig.ReadAsync("parts"));
        Assert.Equal(["""r {"the $1":"'"} null {"the $1":"'"}"""], await rig.ReadAsync("Odd____--"));
    }

    [Fact]
    public async Task Avro_gets_a_new_version_for_a_new_column_and_for_a_value_outside_a_type()
    {
        await using SourceRig rig = await SourceRig.StartAsync("""
            CREATE TABLE orders (id int PRIMARY KEY, total numeric(8, 2), at timestamptz, tags text[], ok bool, f float8);
            INSERT INTO orders VALUES (1, -12.5, '1969-12-31 23:59:59.25Z', '{a,NULL}', true, 1.5)
            """);
        using var folder = new TemporaryDirectory();
        using NodeProcess node = NodeProcess.Up(folder["data"]);
        string[] pipe = [.. rig.Command([]), "--format", "avro", "--until-caught-up"];
        Run(pipe);
        await rig.ExecuteAsync("""
            INSERT INTO orders (id, at) VALUES (2, 'infinity'); ALTER TABLE orders ADD note text;
            INSERT INTO orders (id, note) VALUES (3, 'new'); DELETE FROM orders WHERE id = 1; TRUNCATE orders
            """);

        Run(pipe);

        JsonElement[] records = [.. Run(["consume", rig.TopicOf(), "--decode", "--json"])
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static line => JsonElement.Parse(line))];
        Assert.Equal(
            """{"id":1,"total":-12.50,"at":"1969-12-31T23:59:59.250000Z","tags":["a",null],"ok":true,"f":1.5}""", After(0).GetRawText());
        Assert.Equal(["infinity", "new"], [$"{After(1).GetProperty("at")}", $"{After(2).GetProperty("note")}"]);
        Assert.Equal(["""{"id":1}""", """{"id":1}""", "{}"], records[3..].Select(static record => $"{record.GetProperty("key")}"));
        Assert.Contains("can't mix formats", SluiceProgram.Run([.. rig.Command([]), "-b", node.Bootstrap]).Error);

        JsonElement After(int record) => records[record].GetProperty("value").GetProperty("after");

        string Run(string[] arguments)
        {
            ProgramResult result = SluiceProgram.Run([.. arguments, "-b", node.Bootstrap]);
            Assert.True(result.ExitCode == 0, $"{result}");
            return result.Out;
        }
    }
}
