using System.Text.Json;
using Sluice.Testing;
using Xunit;

namespace Sluice.PipeTests.FromPostgres;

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
        await using SourceRig rig = await SourceRig.StartAsync(
            SourceRig.Orders + "INSERT INTO orders VALUES (1, 'tea')", hasPositionTopic: false);
        await rig.CatchUpAsync();
        await rig.ExecuteAsync("""
            INSERT INTO orders VALUES (2, NULL); UPDATE orders SET item = '' WHERE id = 2; UPDATE orders SET id = 3 WHERE id = 1;
            ALTER TABLE orders REPLICA IDENTITY FULL, ADD paid bool DEFAULT false;
            UPDATE orders SET paid = true WHERE id = 2; DELETE FROM orders WHERE id = 3; TRUNCATE orders
            """);

        await rig.RunAsync([], 0, $"{rig.TopicOf()}\t9\t0");
        await rig.RunAsync([], 0, $"{rig.TopicOf()}\t0\t0");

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
        await RunningPipe.ExpectAsync(rig.Cluster, ["topic", "describe", $"__sluice_pipe.{rig.Name}", "-o", "json"], 0, "4194304");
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
        foreach (string setting in settings) await rig.ExecuteAsync($"ALTER DATABASE {rig.Database.Name} SET {setting}");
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
        await using SourceRig rig = await SourceRig.StartAsync(SourceRig.Orders + "INSERT INTO orders VALUES (1, repeat('x', 1100000))");
        await rig.CatchUpAsync();
        await rig.ExecuteAsync("INSERT INTO orders VALUES (2, repeat('x', 1100000))");

        await rig.CatchUpAsync();

        Assert.Equal([1_100_000, 1_100_000], (await rig.ReadAsync()).Select(static record => record.Count('x')));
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
        await using TestRegistry registry = rig.Cluster.StartSchemaRegistry();
        string[] avro = ["--format", "avro", "--registry", registry.Url];
        await rig.RunAsync(avro);
        await rig.ExecuteAsync("""
            INSERT INTO orders (id, at) VALUES (2, 'infinity'); ALTER TABLE orders ADD note text;
            INSERT INTO orders (id, note) VALUES (3, 'new'); DELETE FROM orders WHERE id = 1; TRUNCATE orders
            """);

        await rig.RunAsync(avro);

        // A later start keeps the column wide, although it meets no such value.
        await rig.ExecuteAsync("ALTER TABLE orders REPLICA IDENTITY FULL");
        await rig.ExecuteAsync("INSERT INTO orders (id, ok) VALUES (4, false); DELETE FROM orders");
        await rig.RunAsync(avro);

        string[] consume = ["consume", rig.TopicOf(), "--decode", "--json", "--registry", registry.Url];
        JsonElement[] records = [.. (await RunningPipe.ExpectAsync(rig.Cluster, consume, 0)).Out
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static line => JsonElement.Parse(line))];
        const string Nulls = "'total':null,'at':null,'tags':null,'ok':null,'f':null";
        string four = $"{{'id':4,{Nulls.Replace("'ok':null", "'ok':false")},'note':null}}";
        Assert.Equal(
        [
            "r {'id':1} null {'id':1,'total':-12.50,'at':'1969-12-31T23:59:59.250000Z','tags':['a',null],'ok':true,'f':1.5}",
            "c {'id':2} null {'id':2,'total':null,'at':'infinity','tags':null,'ok':null,'f':null}",
            $"c {{'id':3}} null {{'id':3,{Nulls},'note':'new'}}", $"d {{'id':1}} {{'id':1,{Nulls},'note':null}} null", "tombstone {'id':1}",
            "t {} null null", $"c {{'id':4}} null {four}", $"d {{'id':4}} {four} null", "tombstone {'id':4}",
        ], records.Select(static one => SourceRig.Summarize($"{one.GetProperty("key")}", ReadValue(one)).Replace('"', '\'')));
        Assert.Matches("snapshot.:.true.,.txId.:null,.lsn.:[1-9]", ReadValue(records[0]));
        Assert.Matches("table.:.orders.,.ts_ms.:\\d{13},.snapshot.:.false.,.txId.:[1-9].*ts_ms.:\\d{13}", ReadValue(records[1]));

        await rig.ExecuteAsync("ALTER TABLE orders ALTER ok TYPE int USING 1; INSERT INTO orders VALUES (5)");
        await rig.RunAsync(avro, 1, $"the subject {rig.TopicOf()}-value doesn't allow");

        static string? ReadValue(JsonElement record) => $"{record.GetProperty("value")}" is [_, ..] value ? value : null;
    }

    [Fact]
    public async Task Avro_refuses_two_columns_that_would_have_one_name()
    {
        await using SourceRig rig = await SourceRig.StartAsync(
            """CREATE TABLE orders ("a b" int PRIMARY KEY, "a-b" int); INSERT INTO orders VALUES (1)""");
        await using TestRegistry registry = rig.Cluster.StartSchemaRegistry();

        await rig.RunAsync(["--format", "avro", "--registry", registry.Url], 1, "would be a_b in Avro");
    }

    [Fact]
    public async Task A_record_names_its_transaction_and_the_slot_is_told_of_its_commit()
    {
        await using SourceRig rig = await SourceRig.StartAsync();
        await rig.CatchUpAsync();
        const string Now = "pg_current_wal_insert_lsn() - '0/0', (extract(epoch FROM clock_timestamp()) * 1000)::bigint";
        long[] before = await ReadNumbersAsync($"SELECT {Now}");
        long[] transaction = await ReadNumbersAsync("INSERT INTO orders VALUES (1) RETURNING xmin");
        long[] after = await ReadNumbersAsync($"SELECT {Now}");

        await rig.CatchUpAsync();

        string value = (await rig.Cluster.Topic(rig.TopicOf()).ReadAsync<string>())[0].Value!;
        JsonElement source = JsonElement.Parse(value).GetProperty("source");
        Assert.Equal([rig.Name, rig.Database.Name, $"{transaction[0]}"], [Read("name"), Read("db"), Read("txId")]);
        Assert.InRange(long.Parse(Read("lsn")), before[0], after[0]);
        Assert.InRange(long.Parse(Read("ts_ms")), before[1] - 1, after[1]);
        string confirmed = $"SELECT confirmed_flush_lsn - '0/0' FROM pg_replication_slots WHERE slot_name = '{rig.Slot}'";
        await Until.TrueAsync(async () => (await ReadNumbersAsync(confirmed))[0] >= after[0]);

        string Read(string name) => $"{source.GetProperty(name)}";

        async Task<long[]> ReadNumbersAsync(string sql) => [.. (await rig.Database.QueryAsync(sql))[0].Split('|').Select(long.Parse)];
    }

    [Fact]
    public async Task A_truncation_reaches_each_partition_and_no_table_that_is_only_published()
    {
        await using SourceRig rig = await SourceRig.StartAsync(SourceRig.Orders + "CREATE TABLE other (id int PRIMARY KEY)");
        await RunningPipe.ExpectAsync(rig.Cluster, ["topic", "create", rig.TopicOf(), "-p", "2"], 0);
        await rig.CatchUpAsync();
        await rig.ExecuteAsync($"ALTER PUBLICATION {rig.Slot} ADD TABLE other");
        await rig.ExecuteAsync("INSERT INTO other VALUES (1); TRUNCATE other, orders");

        await rig.CatchUpAsync();

        var records = await rig.Cluster.Topic(rig.TopicOf()).ReadAsync<string>();
        Assert.Equal(["0 {}", "1 {}"], records.Select(static record => $"{record.Partition} {record.Key}").Order());
    }
}
