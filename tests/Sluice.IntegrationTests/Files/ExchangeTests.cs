using System.Text.Json;
using Xunit;

namespace Sluice.IntegrationTests.Files;

/// <summary>Sluice and Apache Kafka use the same directory in turn, after orderly stops and after crashes, and find all records.</summary>
[Trait("Category", "Slow")]
public sealed class ExchangeTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Sluice_and_Apache_Kafka_take_over_directories_from_each_other(bool cleanly)
    {
        using var apache = new NodeProcess(program: ApacheKafka.Program, folder: _directory.Path);
        string bootstrap = apache.Bootstrap;
        string[] command = CrashTests.Formatted(
            _directory, $"listeners=PLAINTEXT://{bootstrap},CONTROLLER://{apache.Controller}", "offsets.topic.replication.factor=1",

            // After a kill, the other broker waits until this session ends. It gives up after 60 s.
            "broker.session.timeout.ms=20000");
        List<NumberedProducer> producers = [];
        for (int i = 0; i < 4; i++) producers.Add(new NumberedProducer("shared", i, seed: i));
        producers.Add(new NumberedProducer("later", 0, seed: 9));
        using (NodeProcess first = NodeProcess.Serve(command))
        {
            using var connection = new RawConnection(bootstrap);
            Assert.Equal(0, connection.Create("shared", 4, ("segment.bytes", "1048576"), ("retention.ms", "-1")));
            Assert.Equal(0, connection.Create("due", 1));

            // Kafka ignores the settings of this schedule topic, and must keep its records, which are due in ten years.
            Assert.Equal(0, connection.Create("later", 1, ("sluice.schedule.target", "due"), ("sluice.schedule.delay.ms", "315360000000")));
            Assert.Equal(0, connection.Create("gone", 2));
            foreach (NumberedProducer producer in producers) producer.SendUpTo(connection, 4_000);
            Assert.Equal(0, connection.DeleteRecords("shared", 3, 1_234));
            Assert.Equal(0, connection.Delete("gone"));
            if (cleanly) first.Stop();
            else first.Kill();
        }
        for (int turn = 0; turn < 2; turn++)
        {
            apache.Start();
            apache.WaitUntilReady();
            using (var connection = new RawConnection(bootstrap))
                Assert.True(Until.Holds(() => connection.Topics().All(t => t.Partitions.All(p => p.ErrorCode == 0))), apache.Output);
            GoOn(producers, bootstrap);
            if (cleanly) apache.Stop();
            else apache.Kill();
            using NodeProcess sluice = NodeProcess.Serve(command);
            GoOn(producers, bootstrap);
            if (cleanly) sluice.Stop();
            else sluice.Kill();
        }
    }

    [Fact]
    public void A_directory_written_by_Apache_Kafka_has_the_expected_records()
    {
        GoldenData.CopyTo(_directory["data"]);
        using JsonDocument manifest = JsonDocument.Parse(File.ReadAllBytes(GoldenData.Manifest));
        using NodeProcess node = NodeProcess.Serve("kafka-server-start", ServerProperties.Write(_directory));
        using var connection = new RawConnection(node.Bootstrap);
        var found = connection.Topics().ToDictionary(t => t.Name!, t => t.TopicId.ToString());
        JsonElement topics = manifest.RootElement.GetProperty("topics");
        Assert.Equal(topics.EnumerateObject().Select(t => t.Name).Order(StringComparer.Ordinal), found.Keys.Order(StringComparer.Ordinal));
        foreach (JsonProperty topic in topics.EnumerateObject())
        {
            Assert.Equal(topic.Value.GetProperty("id").GetString(), found[topic.Name]);
            foreach (JsonElement partition in topic.Value.GetProperty("offsets").EnumerateArray())
            {
                int number = partition.GetProperty("partition").GetInt32();
                Assert.Equal(partition.GetProperty("start").GetInt64(), connection.ListOffset(topic.Name, number, -2));
                Assert.Equal(partition.GetProperty("end").GetInt64(), connection.ListOffset(topic.Name, number, -1));
            }
        }
        node.Stop();
        Assert.Contains("stopped", node.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Replicas_of_a_new_topic_are_spread_over_the_log_directories()
    {
        string[] command = CrashTests.Formatted(_directory, $"log.dirs={_directory["data"]},{_directory["more"]}");
        using NodeProcess node = NodeProcess.Serve(command);
        using var connection = new RawConnection(node.Bootstrap);
        Assert.Equal(0, connection.Create("spread", 6));
        Assert.Equal(3, Directory.GetDirectories(_directory["data"], "spread-*").Length);
        Assert.Equal(3, Directory.GetDirectories(_directory["more"], "spread-*").Length);
    }

    [Fact]
    public void Unknown_replicas_are_renamed_if_they_have_records_and_deleted_otherwise()
    {
        string[] command = CrashTests.Formatted(_directory);
        using (NodeProcess first = NodeProcess.Serve(command)) first.Stop();
        Directory.CreateDirectory(_directory["data/half-0"]);
        File.WriteAllBytes(_directory["data/half-0/00000000000000000000.log"], []);
        Directory.CreateDirectory(_directory["data/old-0"]);
        File.WriteAllBytes(_directory["data/old-0/00000000000000000000.log"], new byte[100]);
        using NodeProcess node = NodeProcess.Serve(command);
        Assert.False(Directory.Exists(_directory["data/half-0"]));
        string stray = Assert.Single(Directory.GetDirectories(_directory["data"], "*-stray"));
        Assert.StartsWith("old-0.", Path.GetFileName(stray), StringComparison.Ordinal);
        Assert.True(node.Says("It was renamed to"), node.Output);
    }

    private static void GoOn(List<NumberedProducer> producers, string bootstrap)
    {
        using var connection = new RawConnection(bootstrap);
        Assert.DoesNotContain("gone", connection.Topics().Select(t => t.Name));
        foreach (NumberedProducer producer in producers)
        {
            producer.Verify(connection);
            producer.SendUpTo(connection, producer.AcknowledgedEnd + 1_500);
            producer.Verify(connection);
        }
    }
}
