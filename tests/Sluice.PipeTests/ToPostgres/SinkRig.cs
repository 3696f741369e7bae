using System.Text;
using Sluice.Testing;

namespace Sluice.PipeTests.ToPostgres;

/// <summary>A cluster in memory with the topic "in", and a database with the table "t". The pipe between them is called "p".</summary>
internal sealed class SinkRig(TestCluster cluster, TestDatabase database) : IAsyncDisposable
{
    public TestCluster Cluster => cluster;

    public TestDatabase Database => database;

    public KafkaClient Client { get; } = cluster.CreateClient();

    /// <param name="sql">Creates the table.</param>
    /// <param name="partitions">The topic's partitions.</param>
    public static async Task<SinkRig> StartAsync(string sql, int partitions = 1)
    {
        TestDatabase database = await SharedPostgres.CreateDatabaseAsync();
        await database.ExecuteAsync(sql);
        return new SinkRig(await TestCluster.StartAsync(options => options.Topic("in", partitions).LeapOverIdleTime = false), database);
    }

    /// <summary>Returns a value in Debezium's form. Like all JSON in these tests, the rows have ' in place of ".</summary>
    public static string Change(char operation, string? after, string? before = null) =>
        $"{{'before':{before ?? "null"},'after':{after ?? "null"},'source':{{'table':'t'}},'op':'{operation}','ts_ms':1}}";

    public Task SendAsync(params string[] values) => SendAsync(0, [.. values.Select(static value => ((string?)null, (string?)value))]);

    public Task SendAsync(int partition, params (string? Key, string? Value)[] records) =>
        SendBytesAsync(partition, records.Select(static record => (ToJson(record.Key), ToJson(record.Value))));

    public async Task SendBytesAsync(int partition, IEnumerable<(byte[]? Key, byte[]? Value)> records)
    {
        await using var producer = Client.CreateProducer<byte[]?, byte[]?>();
        await producer.ProduceAllAsync(records.Select(one => new ProducerRecord<byte[]?, byte[]?>("in", one.Key, one.Value)
        {
            Partition = partition,
        }));
    }

    public string[] Command(params string[] flags) =>
        ["pipe", "to-postgres", "p", "--database", database.Url + "?connect_timeout=600", "--topic", "in", "--table", "t", .. flags];

    public RunningPipe Start(params string[] flags) => new(cluster, Command(flags));

    public Task<ProgramResult> CatchUpAsync(params string[] flags) =>
        RunningPipe.ExpectAsync(cluster, Command(["--until-caught-up", .. flags]), 0);

    public Task<ProgramResult> ExpectFailureAsync(int exitCode, params string[] texts) =>
        RunningPipe.ExpectAsync(cluster, Command("--until-caught-up"), exitCode, texts);

    public Task<string[]> ReadRowsAsync() => database.QueryAsync("SELECT * FROM t ORDER BY 1");

    public Task<string[]> ReadOffsetsAsync() => database.QueryAsync("SELECT next_offset FROM sluice_pipe_offsets ORDER BY partition");

    public async Task<string> ListAsync() => (await RunningPipe.ExpectAsync(cluster, ["pipe", "list", "-o", "jsonl"], 0)).Out.Trim();

    public Task WaitForRowsAsync(RunningPipe pipe, params string[] rows) =>
        pipe.UntilAsync(async () => (await ReadRowsAsync()).SequenceEqual(rows));

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await cluster.DisposeAsync();
        await database.DisposeAsync();
    }

    private static byte[]? ToJson(string? text) => text is null ? null : Encoding.UTF8.GetBytes(text.Replace('\'', '"'));
}
