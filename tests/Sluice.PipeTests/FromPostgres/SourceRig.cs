using System.Text.Json;
using Sluice.Pipes.FromPostgres.Positions;
using Sluice.Testing;

namespace Sluice.PipeTests.FromPostgres;

/// <summary>A database, a cluster in memory, and a pipe between them.</summary>
internal sealed class SourceRig(TestDatabase database, TestCluster cluster) : IAsyncDisposable
{
    public const string Orders = "CREATE TABLE orders (id int PRIMARY KEY, item text);";

    public TestDatabase Database => database;

    public TestCluster Cluster => cluster;

    public string Name => database.Unique;

    public string Slot => $"sluice_{Name}";

    /// <summary>The value of <c>--database</c>.</summary>
    public string Url { get; set; } = database.Url;

    /// <param name="sql">Creates the tables.</param>
    /// <param name="hasPositionTopic">
    /// True for an empty topic of positions, as a first start leaves it that is killed at once. That saves a second, because a client
    /// believes only after half a second that a topic doesn't exist.
    /// </param>
    public static async Task<SourceRig> StartAsync(string sql = Orders, bool hasPositionTopic = true)
    {
        TestDatabase database = await SharedPostgres.CreateDatabaseAsync();
        await database.ExecuteAsync(sql);
        var rig = new SourceRig(database, await TestCluster.StartAsync());
        if (hasPositionTopic) await PositionTopic.CreateAsync(rig.Cluster.Client.Admin, new(rig.Name), CancellationToken.None);
        return rig;
    }

    /// <summary>Returns a record as its operation, its key, and its rows before and after.</summary>
    public static string Summarize(string? key, string? value)
    {
        if (value is null) return $"tombstone {key}";
        JsonElement change = JsonElement.Parse(value);
        return $"{change.GetProperty("op")} {key} {change.GetProperty("before").GetRawText()} {change.GetProperty("after").GetRawText()}";
    }

    public Task ExecuteAsync(string sql) => database.ExecuteAsync(sql);

    public string TopicOf(string table = "orders") => $"{Name}.public.{table}";

    public RunningPipe Start(params string[] tables) => new(cluster, Command(tables));

    public Task<ProgramResult> CatchUpAsync(params string[] tables) => ExpectAsync(tables, 0);

    public Task<ProgramResult> ExpectAsync(string[] tables, int exitCode, params string[] texts) =>
        RunningPipe.ExpectAsync(cluster, [.. Command(tables), "--until-caught-up", "--timeout", "10m"], exitCode, texts);

    /// <summary>Runs the pipe of "orders" with further flags, until it has caught up.</summary>
    public Task<ProgramResult> RunAsync(string[] flags, int exitCode = 0, params string[] texts) =>
        RunningPipe.ExpectAsync(cluster, [.. Command([]), "--until-caught-up", "--timeout", "10m", .. flags], exitCode, texts);

    /// <summary>The server notices a moment later that a pipe has ended.</summary>
    public Task WaitForIdleSlotAsync() => Until.TrueAsync(
        async () => await database.QueryAsync($"SELECT 1 FROM pg_replication_slots WHERE active AND slot_name = '{Slot}'") is [],
        what: "the slot is idle");

    public Task<ProgramResult> DeleteAsync(int exitCode = 0, params string[] texts) =>
        RunningPipe.ExpectAsync(cluster, ["pipe", "delete", Name, "--database", Url, "--yes"], exitCode, texts);

    public async Task<string[]> ReadAsync(string table = "orders") =>
        [.. (await cluster.Topic(TopicOf(table)).ReadAsync<string>()).Select(static record => Summarize(record.Key, record.Value))];

    /// <summary>Returns the number of the pipe's slots and publications.</summary>
    public async Task<string> CountOwnedAsync() => (await database.QueryAsync(
        $"SELECT (SELECT count(*) FROM pg_replication_slots WHERE slot_name = '{Slot}') + (SELECT count(*) FROM pg_publication)"))[0];

    public string[] Command(string[] tables) =>
    [
        "pipe", "from-postgres", Name, "--database", Url,
        .. (tables is [] ? ["public.orders"] : tables).SelectMany(static table => (string[])["--table", table]),
    ];

    public async ValueTask DisposeAsync()
    {
        await cluster.DisposeAsync();
        await database.DisposeAsync();
    }
}
