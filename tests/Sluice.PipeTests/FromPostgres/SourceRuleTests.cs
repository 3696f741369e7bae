using Sluice.Operations.Reporting;
using Sluice.Pipes;
using Sluice.Pipes.FromPostgres;
using Sluice.Pipes.FromPostgres.Database;
using Sluice.Pipes.FromPostgres.Positions;
using Sluice.Pipes.Postgres;
using Xunit;

namespace Sluice.PipeTests.FromPostgres;

public sealed class SourceRuleTests
{
    private static readonly SourceNames Names = new("shop");
    private static readonly CatalogTable.Part Plain = new(1, "t", "d", HasRows: true, IsLogged: true, HasGeneratedColumns: false);

    private static readonly CatalogTable Table = new(1, "public", "t", "r", ["id"], [Plain])
    {
        IsOwned = true, IsReadable = true, Membership = 5,
    };

    private static readonly TablePosition Followed = new() { Schema = "public", Table = "t", Membership = 5, Key = ["id"], TopicId = "x" };
    private static readonly PipePosition Begun = new() { Version = 1, System = "1", Database = "db", Timeline = 1, Format = "json" };

    private static readonly SourceServer Server = new("1", "db", "App")
    {
        WalLevel = "logical", MaxSenders = 1, MaxSlots = 4, UsedSlots = 3, MayPublish = true, Publication = "7", SharedUpToLsn = 900,
    };

    [Theory]
    [InlineData("Public.Orders", "public", "orders", true)]
    [InlineData("orders", "public", "orders", true)]
    [InlineData("orders", "sales", "orders", false)]
    [InlineData("public.orders", "public", "orders2", false)]
    [InlineData("*.ord*", "sales", "orders", true)]
    [InlineData("s.\"A.b\"\"*\"", "s", "A.b\"*", true)]
    [InlineData("s.\"a.*\"", "s", "abc", false)]
    [InlineData("s.a$(", "s", "a$(", true)]
    [InlineData("s.É*", "s", "É\nb", true)]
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

        Assert.Equal(["sluice_a_b", "sluice_a_b_0368e249", "sluice_a_b_db774879"], slots[..3]);
        Assert.Equal(-8736715525045608516, new SourceNames("a_b").LockKey);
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
    [InlineData(50, false, 900, "1", null, 900)]
    [InlineData(50, false, 900, "1", null, 0, 899)]
    [InlineData(50, false, 900, "1", "lost in a failover", 0, 900)]
    [InlineData(50, false, 900, "2", "another database")]
    public void The_pipe_continues_only_if_the_slot_has_everything_behind_the_position(
        long confirmedLsn, bool isLost, long sharedLsn, string system, string? problem, long copiedLsn = 0, long splitLsn = 0)
    {
        var stored = new StoredPositions
        {
            Pipe = new() { Version = 1, System = "1", Database = "db", Timeline = 1, Format = "json", Stream = new(100, splitLsn, 1) },
            Tables = { ["t"] = new() { Schema = "s", Table = "t", Membership = 5, Key = ["id"], TopicId = "x", SnapshotLsn = copiedLsn } },
        };
        stored.Tables["uncopied"] = Followed;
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

    [Theory]
    [InlineData("az_09", "az_09", "p.s.az_09")]
    [InlineData("0a", "\"0a\"", "p.s.0a")]
    [InlineData("9a", "\"9a\"", "p.s.9a")]
    [InlineData("A-b.c", "\"A-b.c\"", "p.s.A-b.c")]
    [InlineData("é \"", "\"é \"\"\"", "p.s.___")]
    public void A_name_is_quoted_for_people_and_adapted_for_its_topic(string table, string shown, string topic) =>
        Assert.Equal(($"s.{shown}", topic), ($"{new TableName("s", table)}", new TableName("s", table).ToTopic("p")));

    [Theory]
    [InlineData("*", "t whole")]
    [InlineData("*.t", "t")]
    [InlineData("*.part", "")]
    [InlineData("part", "part")]
    [InlineData("seen", "seen")]
    [InlineData("sluice_pipe_offsets", "sluice_pipe_offsets")]
    public void Only_a_wildcard_passes_over_views_partitions_and_the_offsets_of_sinks(string pattern, string chosen)
    {
        CatalogTable[] found =
        [
            Table, Table with { Table = "whole", Kind = "p" }, Table with { Table = "part", IsPartition = true },
            Table with { Table = "seen", Kind = "v" }, Table with { Table = "sluice_pipe_offsets" },
        ];

        Assert.Equal(chosen, string.Join(' ', TableRules.Choose(found, [TablePattern.Parse(pattern)]).Select(static one => one.Table)));
    }

    [Fact]
    public void A_partition_can_be_followed_but_not_together_with_its_table()
    {
        CatalogTable part = Table with { Oid = 2, Table = "part", IsPartition = true, Parts = [Plain with { Oid = 2 }] };
        CatalogTable whole = Table with { Kind = "p", Parts = [Plain, .. part.Parts] };

        Assert.Null(FindStop(() => TableRules.CheckNames([Table, part], [], Names)));
        Assert.StartsWith("public.part is a partition of public.t.", FindStop(() => TableRules.CheckNames([whole, part], [], Names)));
    }

    [Fact]
    public void A_view_and_a_filtered_table_are_rejected_and_a_partitioned_table_needs_no_log()
    {
        CatalogTable whole = Table with { Kind = "p", Parts = [Plain with { HasRows = false, IsLogged = false, Identity = "f" }, Plain] };

        Assert.Null(TableRules.FindProblem(whole, 18, Names));
        Assert.Contains("is a view", TableRules.FindProblem(Table with { Kind = "v" }, 18, Names));
        Assert.Contains("only a part", FindStop(() => TableRules.CheckAccess([Table with { IsFiltered = true }], Server, Names)));
    }

    [Theory]
    [InlineData(true, true, true, null, null)]
    [InlineData(true, false, false, 5u, null)]
    [InlineData(false, true, true, 5u, "GRANT USAGE ON SCHEMA public TO \"App\";\nGRANT SELECT ON public.t TO \"App\";")]
    [InlineData(true, false, true, null, "ALTER PUBLICATION sluice_shop ADD TABLE ONLY public.t; COMMIT;")]
    [InlineData(true, true, false, null, "ALTER PUBLICATION sluice_shop ADD TABLE ONLY public.t; COMMIT;")]
    public void A_user_must_read_each_table_and_own_only_what_is_not_published_yet(
        bool isReadable, bool isOwned, bool mayPublish, uint? membership, string? fix)
    {
        CatalogTable table = Table with { IsReadable = isReadable, IsOwned = isOwned, Membership = membership };

        string? stop = FindStop(() => TableRules.CheckAccess([table], Server with { MayPublish = mayPublish }, Names));

        Assert.Equal(fix, stop?[^fix!.Length..]);
    }

    [Fact]
    public void A_server_that_cannot_serve_a_slot_gets_the_setting_that_it_lacks()
    {
        var heard = new HeardReporter();

        Assert.Null(Check(Server));
        Assert.Empty(heard.Lines);
        Assert.Contains("is a standby", Check(Server with { IsStandby = true }));
        Assert.EndsWith("ALTER SYSTEM SET wal_level = logical;", Check(Server with { WalLevel = "replica" }));
        Assert.EndsWith("ALTER SYSTEM SET max_wal_senders = 10;", Check(Server with { MaxSenders = 0 }));
        Assert.EndsWith("ALTER SYSTEM SET max_replication_slots = 14;", Check(Server with { UsedSlots = 4 }));

        string? Check(SourceServer server) => FindStop(() =>
        {
            server.CheckSettings(PostgresAddress.Parse("postgres://db/shop", "shop", static _ => null), Names, new PipeReport(heard));
            server.CheckRoomForSlot();
        });
    }

    [Fact]
    public void A_position_must_be_whole_and_belong_to_this_release_and_database()
    {
        var slot = new Slot("db") { ConfirmedLsn = 100 };
        PipePosition reading = Begun with { Stream = StreamPosition.At(100) };

        Assert.Null(FindStop(() => Continuity.CheckGaps(new() { Pipe = Begun }, Server, slot, Names)));
        Assert.Contains("position is gone", FindStop(() => Continuity.CheckGaps(new() { Pipe = reading }, Server, slot, Names)));
        var whole = new StoredPositions { Pipe = reading, Tables = { ["t"] = Followed } };
        Assert.StartsWith("The publication", FindStop(() => Continuity.CheckGaps(whole, Server with { Publication = null }, slot, Names)));
        Assert.Contains("A newer release", FindStop(() => Continuity.CheckOwner(Begun with { Version = 2 }, Server, slot, Names)));
        Assert.Contains("another database", FindStop(() => Continuity.CheckOwner(Begun with { Database = "x" }, Server, null, Names)));
    }

    [Theory]
    [InlineData("t", "t", 5u, "True")]
    [InlineData("t", "t", 6u, "The table public.t was dropped")]
    [InlineData("t", "u", 5u, "The table public.t was dropped")]
    [InlineData("other", "t", 5u, "The pipe shop follows public.t")]
    [InlineData("other", "t", null, "False")]
    public void A_table_is_let_go_only_if_both_the_flag_and_the_publication_lack_it(
        string pattern, string name, uint? membership, string result)
    {
        bool isFollowed = false;

        string? stop = FindStop(() => isFollowed = Continuity.IsStillFollowed(
            Followed, Table with { Table = name, Membership = membership }, [TablePattern.Parse(pattern)], Names));

        Assert.StartsWith(result, stop ?? $"{isFollowed}");
    }

    [Theory]
    [InlineData(true, 29, "running", 7L)]
    [InlineData(true, 30, "stopped", null)]
    [InlineData(false, 0, "stopped", null)]
    public void A_source_counts_as_running_while_its_status_is_fresh(bool isRunning, int ageSeconds, string state, long? lagBytes)
    {
        var stored = new StoredPositions { Heard = (new(isRunning, LagBytes: 7), DateTimeOffset.UnixEpoch) };

        Assert.Equal(
            new PipeSummary("shop", "from-postgres", state, Lag: null) { LagBytes = lagBytes },
            stored.Summarize("shop", DateTimeOffset.UnixEpoch.AddSeconds(ageSeconds)));
    }

    private static string? FindStop(Action check) => (Record.Exception(check) is { } e ? (CommandFailedException)e : null)?.Message;
}
