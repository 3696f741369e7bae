using Xunit;

namespace Sluice.IntegrationTests.Files;

/// <summary>A node can have more partitions than it may open files.</summary>
[Trait("Category", "Slow")]
public sealed class ManyPartitionsTests : IDisposable
{
    private const int Partitions = 500;
    private const int OpenFiles = 256;
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_node_can_have_more_partitions_than_open_files()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "there is no limit of open files to set");
        string[] command = CrashTests.Formatted(_directory);
        List<NumberedProducer> producers = [];
        for (int i = 0; i < Partitions; i++) producers.Add(new NumberedProducer("many", i, seed: i));
        using (NodeProcess node = NodeProcess.ServeWithFiles(OpenFiles, command))
        {
            using var connection = new RawConnection(node.Bootstrap);
            Assert.Equal(0, connection.Create("many", Partitions));
            SendToAll(producers, connection);
            node.Stop();
        }
        Assert.Empty(LogFiles.Check(_directory["data"]));
        using (NodeProcess node = NodeProcess.ServeWithFiles(OpenFiles, command))
        {
            using var connection = new RawConnection(node.Bootstrap);
            SendToAll(producers, connection);
            node.Kill();
        }
        using NodeProcess last = NodeProcess.ServeWithFiles(OpenFiles, command);
        using var check = new RawConnection(last.Bootstrap);
        foreach (NumberedProducer producer in producers) Assert.Equal(producer.AcknowledgedEnd, producer.Verify(check).End);
    }

    [Fact]
    public void Each_stop_with_many_partitions_leaves_the_leader_epochs_of_all_runs()
    {
        string[] command = CrashTests.Formatted(_directory);
        List<NumberedProducer> producers = [.. Enumerable.Range(0, 120).Select(static i => new NumberedProducer("many", i, seed: i))];
        List<string> starts = [];
        for (int run = 0; run < 4; run++)
        {
            using NodeProcess node = NodeProcess.Serve(command);
            using var connection = new RawConnection(node.Bootstrap);
            if (run == 0) Assert.Equal(0, connection.Create("many", producers.Count));
            starts.Add($"{producers[7].AcknowledgedEnd}");
            SendToAll(producers, connection);
            node.Stop();

            string[] lines = File.ReadAllLines(_directory["data/many-7/leader-epoch-checkpoint"]);
            Assert.Equal(starts, lines[2..].Select(static line => line.Split(' ')[1]));
        }
        Assert.Empty(LogFiles.Check(_directory["data"]));
    }

    private static void SendToAll(List<NumberedProducer> producers, RawConnection connection)
    {
        foreach (NumberedProducer producer in producers) producer.SendUpTo(connection, producer.AcknowledgedEnd + 1);
    }
}
