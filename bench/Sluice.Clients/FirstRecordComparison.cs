using System.Diagnostics;
using System.Globalization;
using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text.Json;
using Confluent.Kafka;

namespace ClientBenchmarks;

/// <summary>
/// A new process sends one record as JSON, and ends. A build has only IL, and the package also has ReadyToRun code. So to measure what
/// applications get, name the package Sluice.Client in the variable SLUICE_PACKAGE.
/// </summary>
internal static class FirstRecordComparison
{
    public const string ChildArgument = "--send-first-record";

    public static async Task RunAsync(string bootstrap, int runs)
    {
        await using var kafka = new Sluice.KafkaClient(bootstrap);
        string topic = $"first-{Guid.NewGuid():N}";
        await kafka.Admin.CreateTopicAsync(topic, partitions: 1);
        Console.WriteLine("| A new process sends one record | CPU-ms, Sluice | librdkafka | ratio |");
        Console.WriteLine("|---|---|---|---|");
        await RowAsync("IL", AppContext.BaseDirectory);
        if (Environment.GetEnvironmentVariable("SLUICE_PACKAGE") is { Length: > 0 } package)
        {
            DirectoryInfo folder = CopyWith(package);
            await RowAsync("from the package", folder.FullName);
            folder.Delete(recursive: true);
        }
        await kafka.Admin.DeleteTopicAsync(topic);

        async Task RowAsync(string name, string folder)
        {
            List<double> ours = [];
            List<double> theirs = [];
            for (int round = 0; round <= runs; round++)
            {
                ours.Add(await MeasureAsync(folder, "sluice", bootstrap, topic));
                theirs.Add(await MeasureAsync(AppContext.BaseDirectory, "confluent", bootstrap, topic));
            }
            Console.WriteLine($"| {name} | {AwaitedComparison.Compare(ours, theirs, "0")} |");
        }
    }

    /// <summary>Sends the record, and prints the CPU time of the process in milliseconds.</summary>
    public static void RunChild(string client, string bootstrap, string topic)
    {
        var order = new Order(17, "alice", 19.99m, DateTimeOffset.UtcNow);
        Task sending = client == "sluice" ? SendWithSluiceAsync(bootstrap, topic, order) : SendWithConfluentAsync(bootstrap, topic, order);
        sending.GetAwaiter().GetResult();
        Console.WriteLine((long)Environment.CpuUsage.TotalTime.TotalMilliseconds);
    }

    private static async Task SendWithSluiceAsync(string bootstrap, string topic, Order order)
    {
        await using var kafka = new Sluice.KafkaClient(bootstrap);
        await using Sluice.IProducer<string, Order> producer = kafka.CreateProducer<string, Order>();
        await producer.ProduceAsync(topic, "alice", order);
    }

    private static async Task SendWithConfluentAsync(string bootstrap, string topic, Order order)
    {
        var config = new ProducerConfig { BootstrapServers = bootstrap, Acks = Acks.All, EnableIdempotence = true };
        using IProducer<string, byte[]> producer = new ProducerBuilder<string, byte[]>(config).Build();
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(order, JsonSerializerOptions.Web);
        await producer.ProduceAsync(topic, new Message<string, byte[]> { Key = "alice", Value = json });
    }

    private static async Task<double> MeasureAsync(string folder, string client, string bootstrap, string topic)
    {
        string program = Path.Combine(folder, Path.GetFileName(Environment.ProcessPath!));
        using Process child = Process.Start(
            new ProcessStartInfo(program, [ChildArgument, client, bootstrap, topic]) { RedirectStandardOutput = true })!;
        string output = await child.StandardOutput.ReadToEndAsync();
        await child.WaitForExitAsync();
        return double.Parse(output, CultureInfo.InvariantCulture);
    }

    /// <summary>Copies this program, with the assemblies that the package has for this system.</summary>
    private static DirectoryInfo CopyWith(string package)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("sluice-clients-");
        foreach (string file in Directory.GetFiles(AppContext.BaseDirectory))
            File.Copy(file, Path.Combine(folder.FullName, Path.GetFileName(file)));
        using ZipArchive archive = ZipFile.OpenRead(package);
        foreach (string prefix in (string[])["lib/", $"runtimes/{RuntimeInformation.RuntimeIdentifier}/lib/"])
        {
            foreach (ZipArchiveEntry entry in archive.Entries.Where(entry => entry.FullName.StartsWith(prefix, StringComparison.Ordinal)))
                entry.ExtractToFile(Path.Combine(folder.FullName, entry.Name), overwrite: true);
        }
        return folder;
    }

    private sealed record Order(int Id, string Customer, decimal Total, DateTimeOffset At);
}
