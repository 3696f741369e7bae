using Sluice.PipeTests.FromPostgres;
using Sluice.PipeTests.ToPostgres;
using Sluice.Testing;
using Xunit;

namespace Sluice.PipeTests;

/// <summary>Two pipes replicate a table from one database to another.</summary>
public sealed class ReplicationTests
{
    /// <summary>Each built-in type that a column can have, with an ordinary value and an awkward one.</summary>
    private static readonly (string Type, string Usual, string Odd)[] Types =
    [
        ("bool", "true", "false"), ("int2", "1", "-32768"), ("int4", "2", "-2147483648"), ("int8", "3", "9223372036854775807"),
        ("float4", "1.1", "-Infinity"), ("float8", "0.30000000000000004", "-0"), ("numeric", "123456789012345678901234567890.10", "NaN"),
        ("numeric(8,2)", "3.50", "NaN"), ("money", "12.34", "-92233720368547758.08"), ("text", "a\"b\\c\n😀", ""),
        ("varchar(5)", "NULL", " {,} "), ("char(4)", "ab", ""), ("\"char\"", "x", "\\"), ("name", "a name", ""),
        ("bytea", "\\x00ff5c22", ""), ("date", "2026-01-31", "0044-03-15 BC"), ("time", "10:00:00.5", "24:00:00"),
        ("timetz", "10:00:00+02", "00:00:00-15:59:59"), ("timestamp", "2026-01-31 10:00:00.000001", "-infinity"),
        ("timestamptz", "2026-01-31 10:00:00.5+05:30", "20000-01-01 00:00:00+00"),
        ("interval", "1 year 2 days 03:00", "-1 day +02:00:00.5"),
        ("uuid", "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11", "00000000-0000-0000-0000-000000000000"),
        ("json", "{\"b\": 1.50, \"a\": [null], \"b\": 2}", "\"text\""), ("jsonb", "{\"a\": 1e40}", "[1, [2]]"), ("jsonpath", "$.a[*]", "$"),
        ("xml", "<a b=\"c\">d</a>", "only text"), ("inet", "192.168.0.1/24", "::1"), ("cidr", "10.0.0.0/8", "::/0"),
        ("macaddr", "08:00:2b:01:02:03", "00:00:00:00:00:00"), ("macaddr8", "08:00:2b:01:02:03:04:05", "08:00:2b:01:02:03"),
        ("bit(3)", "101", "000"), ("varbit", "0010", ""), ("point", "(1.5,2)", "(NaN,Infinity)"), ("line", "{1,2,3}", "{0,1,0}"),
        ("lseg", "[(1,2),(3,4)]", "[(0,0),(0,0)]"), ("box", "(3,4),(1,2)", "(0,0),(0,0)"), ("path", "[(1,2),(3,4)]", "((1,2))"),
        ("polygon", "((0,0),(1,1),(1,0))", "((0,0))"), ("circle", "<(1,2),3>", "<(0,0),0>"), ("tsvector", "'a b':1A c", ""),
        ("tsquery", "a & !b", "a:*"), ("int4range", "[1,5)", "empty"), ("int8range", "[1,5)", "(,)"), ("numrange", "(1.0,2.50]", "[1,)"),
        ("daterange", "[2026-01-01,2026-02-01)", "[-infinity,infinity]"), ("tsrange", "[2026-01-01 10:00,)", "empty"),
        ("tstzrange", "[2026-01-01 10:00+02,)", "empty"), ("int4multirange", "{[1,2),[5,7)}", "{}"), ("int8multirange", "{[1,2)}", "{}"),
        ("nummultirange", "{[1.5,2)}", "{}"), ("datemultirange", "{[2026-01-01,)}", "{}"), ("tsmultirange", "{[2026-01-01 10:00,)}", "{}"),
        ("tstzmultirange", "{[2026-01-01 10:00+02,)}", "{}"), ("oid", "1", "4294967295"), ("xid", "5", "4294967295"),
        ("xid8", "5", "18446744073709551615"), ("cid", "1", "0"), ("tid", "(1,2)", "(0,0)"), ("pg_lsn", "16/B374D848", "0/0"),
        ("pg_snapshot", "10:20:10,14", "1:1:"), ("txid_snapshot", "10:20:10,14", "1:1:"), ("regclass", "pg_class", "pg_type"),
        ("regtype", "integer", "text[]"), ("regproc", "now", "pi"), ("regprocedure", "sum(integer)", "now()"), ("regoper", "||/", "|/"),
        ("regoperator", "+(integer,integer)", "-(NONE,integer)"), ("regconfig", "english", "simple"), ("regdictionary", "simple", "simple"),
        ("regnamespace", "public", "pg_catalog"), ("regrole", "postgres", "pg_monitor"), ("regcollation", "\"C\"", "\"POSIX\""),
        ("int2vector", "1 2", ""), ("oidvector", "1 2", ""), ("refcursor", "c", ""), ("mood", "sad", "a \"b\""), ("short", "abc", ""),
        ("pair", "(1,\"a,b\")", "(,)"),
    ];

    [Theory]
    [InlineData("json")]
    [InlineData("avro")]
    public async Task A_table_with_a_column_of_each_type_arrives_unchanged(string format)
    {
        string columns = string.Join(", ", Types.Select(static (one, i) => $"c{i} {one.Type}, a{i} {one.Type}[]"));
        string definition = $"""
            CREATE TYPE mood AS ENUM ('sad', 'a "b"'); CREATE DOMAIN short AS varchar(3); CREATE TYPE pair AS (n int, s text);
            CREATE TABLE t (id int PRIMARY KEY, grid int[], shifted text[], docs jsonb[], doc jsonb NOT NULL DEFAULT 'null', {columns})
            """;
        await using SinkRig rig = await SinkRig.StartAsync(definition);
        await using TestRegistry registry = rig.Cluster.StartSchemaRegistry();
        await using TestDatabase source = await SharedPostgres.CreateDatabaseAsync();
        await source.ExecuteAsync(definition);
        string[] shared = ["--until-caught-up", "--registry", registry.Url, "--timeout", "10m"];
        string[] from = ["pipe", "from-postgres", source.Unique, "--database", source.Url, "--table", "t", "--format", format, .. shared];
        string[] to =
            ["pipe", "to-postgres", "p", "--database", rig.Database.Url, "--topic", $"{source.Unique}.public.t", "--table", "t", .. shared];

        // The first rows come through the first copy, and the others as changes.
        await source.ExecuteAsync(Insert(firstId: 0));
        await RunningPipe.ExpectAsync(rig.Cluster, from, 0);
        await source.ExecuteAsync($"{Insert(firstId: 10)}; {Insert(firstId: 20)}; UPDATE t SET id = id + 10 WHERE id >= 20");
        await RunningPipe.ExpectAsync(rig.Cluster, from, 0);
        await using var sink = new RunningPipe(rig.Cluster, to);
        Task<ProgramResult> result = sink.WaitAsync();
        await Until.TrueAsync(() => result.IsCompleted || sink.Errors.Contains("can't be stored", StringComparison.Ordinal));

        Assert.True(result.IsCompleted && (await result).ExitCode == 0, sink.Errors);
        string[] expected = await source.QueryAsync("SELECT * FROM t ORDER BY 1");
        Assert.Equal(12, expected.Length);
        Assert.Empty(expected.SelectMany(Split).Except((await rig.ReadRowsAsync()).SelectMany(Split)));
        Assert.Equal(expected, await rig.ReadRowsAsync());

        static IEnumerable<string> Split(string row) => row.Split('|').Select((cell, i) => $"{row[..2]} #{i}: {cell}");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_row_in_Avro_arrives_although_its_JSON_is_larger_than_what_people_are_shown()
    {
        const string Table = "CREATE TABLE t (id int PRIMARY KEY, file bytea);";
        string[] rows = await ReplicateAsync(
            Table, "INSERT INTO t VALUES (1, decode(repeat('01', 3000000), 'hex'))", "SELECT length(file) FROM t", "avro");

        Assert.Equal(["3000000"], rows);
    }

    [Fact]
    public async Task A_deeply_nested_document_arrives()
    {
        const string Table = "CREATE TABLE t (id int PRIMARY KEY, doc json);";
        string[] rows = await ReplicateAsync(
            Table, "INSERT INTO t VALUES (1, (repeat('[', 1500) || repeat(']', 1500))::json)", "SELECT length(doc::text) FROM t");

        Assert.Equal(["3000"], rows);
    }

    [Fact]
    public async Task An_audit_table_arrives_although_its_columns_are_named_like_the_members_of_a_change()
    {
        const string Table = "CREATE TABLE t (id int PRIMARY KEY, op text, before jsonb, after jsonb);";
        string[] rows = await ReplicateAsync(Table, "INSERT INTO t VALUES (1, 'd', '{}', NULL)", "SELECT * FROM t");

        Assert.Equal(["1|d|{}|NULL"], rows);
    }

    [Theory]
    [InlineData("json")]
    [InlineData("avro")]
    public async Task A_value_that_only_looks_like_the_placeholder_arrives(string format)
    {
        const string Text = "__debezium_unavailable_value", InBase64 = "X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ==";
        string changes = $"""
            INSERT INTO t (id, a) VALUES (1, '{Text}'), (2, '{InBase64}'); INSERT INTO t (id, b) VALUES (3, '{Text}');
            INSERT INTO t (id, c) VALUES (4, ARRAY['{Text}']); INSERT INTO t (id, d) VALUES (5, '"\u005f{Text[1..]}"')
            """;

        string[] rows = await ReplicateAsync(
            "CREATE TABLE t (id int PRIMARY KEY, a text, b bytea, c text[], d json);", "",
            "SELECT concat(a, encode(b, 'escape'), c[1], d #>> '{}') FROM t ORDER BY id", format, changes);

        Assert.Equal([Text, InBase64, Text, Text, Text], rows);
    }

    [Fact]
    public async Task Deleting_a_sink_leaves_a_source_with_the_same_name_alone()
    {
        await using TestDatabase target = await SharedPostgres.CreateDatabaseAsync();
        await DeleteSinkBesideSourceAsync(target);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Deleting_a_sink_leaves_a_source_with_the_same_name_on_another_server_alone()
    {
        await using PostgresServer other = await SharedPostgres.StartServerAsync();
        await DeleteSinkBesideSourceAsync(new TestDatabase(other, "postgres"));
    }

    private static async Task DeleteSinkBesideSourceAsync(TestDatabase target)
    {
        await using SourceRig rig = await SourceRig.StartAsync(SourceRig.Orders + "INSERT INTO orders VALUES (1)");
        await target.ExecuteAsync(SourceRig.Orders);
        string[] sink = [rig.Name, "--database", target.Url];
        await rig.CatchUpAsync();
        await RunningPipe.ExpectAsync(
            rig.Cluster, ["pipe", "to-postgres", .. sink, "--topic", rig.TopicOf(), "--table", "orders", "--until-caught-up"], 0);

        await RunningPipe.ExpectAsync(rig.Cluster, ["pipe", "delete", .. sink, "--yes"], 0, "Deleted the pipe's positions");

        await rig.CatchUpAsync();
        Assert.Single(await rig.ReadAsync());
    }

    /// <summary>Returns what a query finds in the copy. The sink may write dead letters, so that a refused row can't block it.</summary>
    private static async Task<string[]> ReplicateAsync(
        string table, string insert, string query, string format = "json", string? changes = null)
    {
        await using SourceRig rig = await SourceRig.StartAsync(table + insert);
        await using TestRegistry registry = rig.Cluster.StartSchemaRegistry();
        await using TestDatabase target = await SharedPostgres.CreateDatabaseAsync();
        await target.ExecuteAsync(table);
        string[] shared = ["--until-caught-up", "--registry", registry.Url, "--timeout", "10m"];
        string[] sink = ["pipe", "to-postgres", "p", "--database", target.Url, "--topic", rig.TopicOf("t"), "--table", "t"];

        string[] source = [.. rig.Command(["t"]), "--format", format, .. shared];
        await RunningPipe.ExpectAsync(rig.Cluster, source, 0);
        if (changes is not null)
        {
            await rig.ExecuteAsync(changes);
            await RunningPipe.ExpectAsync(rig.Cluster, source, 0);
        }
        ProgramResult result = await RunningPipe.ExpectAsync(rig.Cluster, [.. sink, "--dead-letters", .. shared], 0);

        Assert.False(result.Error.Contains("goes to the dead letters", StringComparison.Ordinal), result.Error);
        return await target.QueryAsync(query);
    }

    private static string Insert(int firstId)
    {
        string usual = string.Join(", ", Types.Select(static one => $"{Value(one.Usual, one.Type)}, '{{}}'"));
        string odd = string.Join(", ", Types.Select(static one =>
            $"{Value(one.Odd, one.Type)}, ARRAY[{Value(one.Usual, one.Type)}, NULL, {Value(one.Odd, one.Type)}]::{one.Type}[]"));
        return $$$"""
            INSERT INTO t (id) VALUES ({{{firstId}}});
            INSERT INTO t VALUES ({{{firstId + 1}}}, '{{1,2},{3,NULL}}', '[2:3]={a,b}', '{1,"[2]","{}",NULL}', '"x"', {{{usual}}});
            INSERT INTO t (id, docs) VALUES ({{{firstId + 3}}}, '{{1,"[2]"},{3,4}}');
            INSERT INTO t VALUES ({{{firstId + 2}}}, '{}', '{NULL}', '{"[1]","[2]"}', '[]', {{{odd}}})
            """;
    }

    private static string Value(string text, string type) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'::{type}";
}
