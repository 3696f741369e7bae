using Sluice.Operations.Reporting;
using Sluice.Pipes.FromPostgres;
using Sluice.Pipes.FromPostgres.Database;
using Sluice.Pipes.FromPostgres.Positions;
using Xunit;

namespace Sluice.PipeTests.FromPostgres;

public sealed class SourceRuleTests
{
    private static readonly SourceNames Names = new("shop");

    [Theory]
    [InlineData("Public.Orders", "public", "orders", true)]
    [InlineData("orders", "public", "orders", true)]
    [InlineData("orders", "sales", "orders", false)]
    [InlineData("public.orders", "public", "orders2", false)]
    [InlineData("*.ord*", "sales", "orders", true)]
    [InlineData("s.\"A.b\"\"*\"", "s", "A.b\"*", true)]
    [InlineData("s.\"a.*\"", "s", "abc", false)]
    [InlineData("s.\"Ord\"*", "s", "Orders", true)]
    public void A_pattern_has_the_quotes_of_sql_and_a_wildcard(string pattern, string schema, string table, bool matches) =>
        Assert.Equal(matches, TablePattern.Parse(pattern).Matches(new(schema, table)));

    [Theory]
    [InlineData("")]
    [InlineData("a.b.c")]
    [InlineData("a,b")]
    [InlineData("public.\"open")]
    public void A_malformed_pattern_is_a_usage_error(string pattern) =>
        Assert.Equal(ExitCode.Usage, Assert.Throws<CommandFailedException>(() => TablePattern.Parse(pattern)).Code);

    [Fact]
    public void Pipes_with_similar_names_have_different_slots_that_postgres_allows()
    {
        string[] slots =
            [.. ((string[])["a_b", "a-b", "A_b", new('x', 48), new('x', 47)]).Select(static pipe => new SourceNames(pipe).Slot)];

        Assert.Equal("sluice_a_b", slots[0]);
        Assert.Distinct(slots);
        Assert.All(slots, static slot => Assert.Matches("^[a-z0-9_]{1,63}$", slot));
    }

    [Theory]
    [InlineData("10:20:12,15", 9u, true)]
    [InlineData("10:20:12,15", 13u, true)]
    [InlineData("10:20:12,15", 15u, false)]
    [InlineData("10:20:", 20u, false)]
    [InlineData("4294967290:4294967300:4294967295", 4294967294u, true)]
    [InlineData("4294967290:4294967300:4294967295", 4294967295u, false)]
    [InlineData("4294967290:4294967300:", 3u, true)]
    [InlineData("4294967290:4294967290:", 3u, false)]
    public void A_snapshot_knows_its_transactions_across_a_wraparound(string snapshot, uint transaction, bool isSeen) =>
        Assert.Equal(isSeen, new Snapshot(snapshot).Sees(transaction));

    [Theory]
    [InlineData(100, false, 100, "1", null)]
    [InlineData(50, false, 900, "1", null)]
    [InlineData(101, false, 900, "1", "is ahead")]
    [InlineData(50, true, 900, "1", "has removed WAL")]
    [InlineData(50, false, 99, "1", "lost in a failover")]
    [InlineData(50, false, 900, "1", "lost in a failover", 901)]
    [InlineData(50, false, 900, "2", "another database")]
    public void The_pipe_continues_only_if_the_slot_has_everything_behind_the_position(
        long confirmedLsn, bool isLost, long sharedLsn, string system, string? problem, long copiedLsn = 0)
    {
        var stored = new StoredPositions
        {
            Pipe = new() { Version = 1, System = "1", Database = "db", Timeline = 1, Format = "json", Stream = StreamPosition.At(100) },
            Tables = { ["t"] = new() { Schema = "s", Table = "t", Membership = 5, Key = ["id"], TopicId = "x", SnapshotLsn = copiedLsn } },
        };
        var slot = new Slot("db") { ConfirmedLsn = confirmedLsn, IsLost = isLost };
        var server = new SourceServer(system, "db", "app") { SharedUpToLsn = sharedLsn, Publication = "5" };

        Exception? stop = Record.Exception(() =>
        {
            Continuity.CheckOwner(stored.Pipe, server, slot, Names);
            Continuity.CheckGaps(stored, server, slot, Names);
        });

        if (problem is null) Assert.Null(stop);
        else Assert.Contains(problem, stop?.Message);
    }

    [Theory]
    [InlineData(2u, 0x1_0000_00A0)]
    [InlineData(3u, 0)]
    public void The_history_says_where_the_server_left_a_timeline(uint timeline, long lsn) =>
        Assert.Equal(lsn, SourceServer.FindEndOfTimeline("1\t0/3000158\tno recovery target\n\n2\t1/A0\tno recovery target\n", timeline));

    [Theory]
    [InlineData(17, "f", false)]
    [InlineData(18, "d", false)]
    [InlineData(18, "f", true)]
    [InlineData(17, "i", true)]
    public void A_generated_column_under_full_identity_is_rejected_from_postgres_18(int version, string identity, bool isRejected)
    {
        var table = new CatalogTable(1, "public", "t", "r", ["id"], [new(1, "t", identity, true, true, HasGeneratedColumns: true)]);

        Assert.Equal(isRejected, TableRules.FindProblem(table, version, Names) is not null);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("*", "a, b")]
    [InlineData("ANY 2 (c,\"*\")", "ANY 2 (c,a, b)")]
    [InlineData("\"Sluice-Pipe.shop\", c", "a, b, c")]
    [InlineData("FIRST 1 (\"c, *\", \"sluice-pipe.shop2\")", "FIRST 1 (\"c, *\", \"sluice-pipe.shop2\")")]
    public void The_real_standbys_replace_each_synchronous_name_that_matches_the_pipe(string setting, string expected) =>
        Assert.Equal(expected, SynchronousStandbys.ReplacePipe(setting, "sluice-pipe.shop", "a, b"));

    [Fact]
    public void Two_tables_never_share_a_topic()
    {
        CatalogTable[] tables = [new(1, "public", "a b", "r", ["id"], []), new(2, "public", "a.b", "r", ["id"], [])];

        var error = Assert.Throws<CommandFailedException>(() => TableRules.CheckNames(tables, [TablePattern.Parse("*")], Names));

        Assert.Contains("would share the topic", error.Message);
    }

    [Fact]
    public void The_stored_format_stays_as_the_reference_describes_it()
    {
        var stream = new StreamPosition(1, 2, 3) { Last = new(2, 9) };
        var pipe = new PipePosition { Version = 1, System = "7", Database = "db", Timeline = 1, Format = "json", Stream = stream };
        var table = new TablePosition
        {
            Schema = "s", Table = "t", Membership = 5, Key = ["id"], TopicId = "x", CopiedUpTo = ["9"], Snapshot = "1:1:", SnapshotLsn = 4,
        };

        Assert.Equal(
            """
            pipe {"version":1,"system":"7","database":"db","timeline":1,"format":"json",
            "stream":{"lsn":1,"splitCommitLsn":2,"splitChanges":3,"last":{"lsn":2,"time":9}}}
            table/p.s.t {"schema":"s","table":"t","membership":5,"key":["id"],"topicId":"x","isCopied":false,"needsTruncation":false,
            "copiedUpTo":["9"],"snapshot":"1:1:","snapshotLsn":4}
            """.ReplaceLineEndings(""),
            Show(PositionTopic.Encode(pipe)) + Show(PositionTopic.Encode("p.s.t", table)));

        static string Show((byte[] Key, byte[]? Value) record) =>
            System.Text.Encoding.UTF8.GetString([.. record.Key, 32, .. record.Value!]);
    }
}
