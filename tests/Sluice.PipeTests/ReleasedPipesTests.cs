using System.Globalization;
using System.Text.Json.Nodes;
using Sluice.Cli;
using Sluice.Cli.Support.Terminals;
using Sluice.PipeTests.Lake;
using Xunit;

namespace Sluice.PipeTests;

/// <summary>Today's pipes continue from what those of a release have stored. tests/Released/interrupt-pipes.sh says what that is.</summary>
[Trait("Category", "Slow")]
public sealed class ReleasedPipesTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private NodeProcess? _node;

    public static IEnumerable<object[]> Archives =>
        from archive in (string[])["first-pipes", "pipes"]
        from release in Release.With(archive)
        select new[] { release[0], archive };

    public void Dispose()
    {
        _node?.Dispose();
        _folder.Dispose();
    }

    /// <summary>One node serves all pipes, because its start costs more than they do.</summary>
    [Theory]
    [MemberData(nameof(Archives))]
    public async Task Each_pipe_continues_from_its_position_and_stores_each_record_once(string version, string archive)
    {
        new Release(version).Unpack(archive, _folder.Path);
        TestDatabase replica = await RestoreAsync("replica");
        _node = NodeProcess.Up(_folder["data"], "--override", "sluice.console.listeners=", "--override", "sluice.http.listeners=");

        // One source has stopped in its first copy, and the other in the middle of a transaction.
        Assert.Equal(string.Concat(Enumerable.Range(1, 100).Select(static id => $"r{id} ")), await ContinueSourceAsync("copying"));
        Assert.Equal("r1 " + string.Concat(Enumerable.Range(2, 99).Select(static id => $"c{id} ")), await ContinueSourceAsync("splitting"));

        // The replica had the rows up to that point. A sink that started again would bring back the deleted one.
        await replica.ExecuteAsync("DELETE FROM orders WHERE id = 1");
        CatchUp("to-postgres", "replica", "--database", replica.Url, "--topic", "splitting.public.orders", "--table", "orders");
        Assert.Equal(["99|2|100"], await replica.QueryAsync("SELECT count(*), min(id), max(id) FROM orders"));

        // Payment 0 is a dead letter of the pipe to the database.
        string[] payments = [.. Enumerable.Range(0, 14).Select(static id => $"{id}")];
        await replica.ExecuteAsync("ALTER TABLE payments ADD note text");
        Run("dlt", "replay", "payments.report.DLT", "--yes");
        Run("produce", "payments", "-p", "0", """{"id":13}""");
        CatchUp("to-postgres", "report", "--database", replica.Url, "--topic", "payments", "--table", "payments");
        Assert.Equal(payments, await replica.QueryAsync("SELECT id FROM payments ORDER BY id"));

        // The lake must pass over the replay. After a cleanup of its log, only the checkpoint has the offset of payment 0.
        for (int commit = 0; commit < 10; commit++) File.Delete(_folder[$"lake/_delta_log/{commit:D20}.json"]);
        CatchUp("to-lake", "history", "--topic", "payments", "--url", _folder["lake"], "--value-schema-file", _folder["payment.json"]);
        string[][] files = await Task.WhenAll(
            Directory.GetFiles(_folder["lake"], "*.parquet").Select(static file => LakeRig.ReadFileAsync(file, "id")));
        Assert.Equal(payments.Order(), files.SelectMany(static rows => rows).Order());
    }

    /// <summary>Returns the operation and the key of each record that the topic has in the end.</summary>
    private async Task<string> ContinueSourceAsync(string name)
    {
        TestDatabase database = await RestoreAsync(name);
        string rows = await File.ReadAllTextAsync(_folder["rows.sql"], TestContext.Current.CancellationToken);
        bool isCopying = name == "copying";
        if (isCopying) await database.ExecuteAsync(rows);
        await database.ExecuteAsync($"SELECT pg_create_logical_replication_slot('sluice_{name}', 'pgoutput')");
        JsonNode now = await DescribeAsync(database, name);
        if (!isCopying)
        {
            await database.ExecuteAsync(rows);

            // The first message begins the transaction, and has the LSN of its commit behind the type.
            string commit = (await database.QueryAsync(
                $"SELECT encode(substring(data FROM 2 FOR 8), 'hex') FROM pg_logical_slot_peek_binary_changes('sluice_{name}', NULL, NULL, "
                + $"'proto_version', '1', 'publication_names', 'sluice_{name}') LIMIT 1"))[0];
            now["splitCommitLsn"] = long.Parse(commit, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        }

        // A server's files open only with its own release of PostgreSQL, so the database comes from a dump. That changes its ids and LSNs.
        string positions = $"__sluice_pipe.{name}";
        foreach (string key in (string[])["pipe", $"table/{name}.public.orders"])
        {
            string stored = Run("consume", positions, "-f", "%k %v").Last(line => line.StartsWith($"{key} ", StringComparison.Ordinal));
            Run("produce", positions, "-k", key, Replace(JsonNode.Parse(stored[key.Length..])!.AsObject(), now).ToJsonString());
        }

        CatchUp("from-postgres", name, "--database", database.Url, "--table", "orders");
        IEnumerable<JsonNode> changes = Run("consume", $"{name}.public.orders").Select(static value => JsonNode.Parse(value)!);
        string summary = string.Concat(changes.Select(static change => $"{change["op"]}{change["after"]!["id"]} "));

        // Slots belong to the whole server, and the sample of the next release has the same name.
        await database.ExecuteAsync($"SELECT pg_drop_replication_slot('sluice_{name}')");
        return summary;
    }

    /// <summary>Returns those members of a stored position that differ from server to server.</summary>
    private static async Task<JsonNode> DescribeAsync(TestDatabase database, string name) => JsonNode.Parse((await database.QueryAsync($"""
        SELECT json_build_object(
            'system', (SELECT system_identifier::text FROM pg_control_system()), 'database', database,
            'lsn', confirmed_flush_lsn - '0/0', 'membership', (SELECT oid::bigint FROM pg_publication_rel),
            'snapshot', pg_current_snapshot(), 'snapshotLsn', confirmed_flush_lsn - '0/0')
        FROM pg_replication_slots WHERE slot_name = 'sluice_{name}'
        """))[0])!;

    private static JsonObject Replace(JsonObject stored, JsonNode values)
    {
        stored.Remove("last"); // No other server has that commit.
        foreach ((string member, JsonNode? value) in stored.ToArray())
        {
            if (value is JsonObject inner) Replace(inner, values);
            else if (values[member] is { } now) stored[member] = now.DeepClone();
        }
        return stored;
    }

    private async Task<TestDatabase> RestoreAsync(string name)
    {
        TestDatabase database = await SharedPostgres.CreateDatabaseAsync();
        await database.ExecuteAsync(await File.ReadAllTextAsync(_folder[$"{name}.sql"], TestContext.Current.CancellationToken));
        return database;
    }

    private void CatchUp(params string[] arguments) => Run(["pipe", .. arguments, "--until-caught-up", "--timeout", "10m"]);

    private string[] Run(params string[] arguments)
    {
        using var output = new MemoryStream();
        using var errors = new StringWriter();
        string[] all = [.. arguments, "-b", _node!.Bootstrap, "-X", "default.api.timeout.ms=600000"];
        var terminal = new Terminal(TextWriter.Null, TextWriter.Synchronized(errors)) { RawOut = output, GetVariable = static _ => null };
        Assert.True(CommandLine.Run(all, terminal) == 0, $"{string.Join(' ', arguments)}: {errors}");
        return System.Text.Encoding.UTF8.GetString(output.ToArray()).Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
    }
}
