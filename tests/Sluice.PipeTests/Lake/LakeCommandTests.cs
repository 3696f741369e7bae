using Sluice.Testing;
using Xunit;

namespace Sluice.PipeTests.Lake;

[Trait("Category", "Slow")]
public sealed class LakeCommandTests : IDisposable
{
    private readonly LakeRig _lake = new();

    private string[] Pipe => ["pipe", "to-lake", "p", "--topic", "in", "--url", _lake.Folder];

    public void Dispose() => _lake.Dispose();

    [Fact]
    public async Task A_table_and_an_export_have_each_record_once_with_its_key_and_headers()
    {
        await using TestCluster cluster = await StartAsync();
        const string Rest = "2020-01-02T00:00:00.001|x6B|[(key=h value=x31) (key=h)]";
        string[] columns = ["value", "_partition", "_offset", "_timestamp", "_key", "_headers"];
        string[] rows = [$"a|0|0|{Rest}", $"b|0|1|{Rest}"];

        await SendAsync(cluster, "a");
        await RunningPipe.ExpectAsync(cluster, [.. Pipe, "--until-caught-up"], 0);
        await RunningPipe.ExpectAsync(cluster, ["pipe", "list"], 0, "to-lake\tstopped\t0");
        await RunningPipe.ExpectAsync(cluster, ["pipe", "delete", "p", "--yes"], 0, "stay in its table");
        await SendAsync(cluster, "b");
        await RunningPipe.ExpectAsync(cluster, [.. Pipe, "--until-caught-up"], 0);
        await RunningPipe.ExpectAsync(cluster, ["topic", "export", "in", $"{_lake.Folder}.parquet"], 0, "Exported 2 records");

        Assert.Equal(rows, await _lake.ReadAsync(columns));
        Assert.Equal(rows, await LakeRig.ReadFileAsync($"{_lake.Folder}.parquet", columns));
    }

    [Fact]
    public async Task The_pipe_waits_for_a_folder_that_is_away_and_stops_for_a_topic_that_was_made_anew()
    {
        await using TestCluster cluster = await StartAsync();
        await SendAsync(cluster, "a");
        await RunningPipe.ExpectAsync(cluster, [.. Pipe, "--until-caught-up"], 0);
        await using (var pipe = new RunningPipe(cluster, [.. Pipe, "--every", "10ms", "--interval", "50ms"]))
        {
            await SendAsync(cluster, "b");
            await pipe.SaysAsync("Moved 1 record");
            Directory.Move(_lake.Folder, $"{_lake.Folder}.away");
            await SendAsync(cluster, "c");
            await pipe.SaysAsync("The pipe keeps trying.");
            Directory.Move($"{_lake.Folder}.away", _lake.Folder);
            await pipe.SaysAsync("Moved 2 records");
        }
        Assert.Equal(["a", "b", "c"], await _lake.ReadAsync("value"));

        await RunningPipe.ExpectAsync(cluster, ["topic", "delete", "in", "--yes"], 0);
        await RunningPipe.ExpectAsync(cluster, ["topic", "create", "in"], 0);
        await RunningPipe.ExpectAsync(cluster, [.. Pipe, "--until-caught-up"], 1, "created again", "a new name or a new --url");
    }

    [Fact]
    public async Task A_second_process_with_another_table_is_refused_while_the_first_runs()
    {
        await using TestCluster cluster = await StartAsync();
        string[] second = [.. Pipe[..^1], $"{_lake.Folder}.other", "--until-caught-up"];
        await SendAsync(cluster, "a");
        await using var first = new RunningPipe(cluster, [.. Pipe, "--every", "10ms", "--interval", "50ms"]);
        await first.SaysAsync("Moved 1 record");

        await RunningPipe.ExpectAsync(cluster, [.. second, "--dry-run"], 1, "to another place", "Choose another name");
        await RunningPipe.ExpectAsync(cluster, second, 1, "to another place");
        await RunningPipe.ExpectAsync(cluster, [.. Pipe[..^1], $"{_lake.Folder}/", "--dry-run"], 0);

        await first.StopAsync();
        await RunningPipe.ExpectAsync(cluster, second, 0, "in\t1\t0\t0");
    }

    [Fact]
    public async Task An_export_filters_Protobuf_as_it_is_shown_and_stores_its_zeros_under_the_declared_names()
    {
        await using TestCluster cluster = await StartAsync();
        string[] schema = ["--value-schema-file", $"{_lake.Folder}.proto"];
        await File.WriteAllLinesAsync(
            schema[1], ["syntax = 'proto3'; message M { int32 item_count = 1; bool is_gift = 2; }"], TestContext.Current.CancellationToken);
        await SendAsync(cluster, "\u0008\u0005");
        await SendAsync(cluster, "\u0010\u0001");

        await RunningPipe.ExpectAsync(cluster, ["topic", "export", "in", $"{_lake.Folder}.parquet", "--where", "isGift", .. schema], 0);

        Assert.Equal(["0|True|null"], await LakeRig.ReadFileAsync($"{_lake.Folder}.parquet", "item_count", "is_gift", "_raw"));
    }

    private static Task<TestCluster> StartAsync() =>
        TestCluster.StartAsync(static options => options.Topic("in", 1).LeapOverIdleTime = false);

    private static async Task SendAsync(TestCluster cluster, string value)
    {
        await using KafkaClient client = cluster.CreateClient();
        await using var producer = client.CreateProducer<string, string>();
        await producer.ProduceAllAsync([new ProducerRecord<string, string>("in", "k", value)
        {
            Timestamp = new DateTimeOffset(2020, 1, 2, 0, 0, 0, 1, TimeSpan.Zero),
            Headers = new Headers { { "h", "1"u8.ToArray() }, { "h", (byte[]?)null } },
        }]);
    }
}
