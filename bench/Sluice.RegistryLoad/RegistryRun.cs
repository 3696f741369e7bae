using System.Text.Json;
using System.Text.RegularExpressions;
using Sluice.TestKit;

namespace Sluice.RegistryLoad;

/// <summary>Fills a topic as Confluent does, with a batch for each version, and measures a registry that takes it over.</summary>
internal sealed class RegistryRun(int versions, int lookUps, string program)
{
    private const string Topic = "_schemas";
    private const int VersionsPerSubject = 10;
    private const int Connections = 16;
    private const int Rounds = 4;

    public async Task RunAsync()
    {
        using NodeProcess node = NodeProcess.Standalone(program);
        string[] command = [program, "registry", "-b", node.Bootstrap, "--listen", "http://127.0.0.1:0"];
        using (ChildProcess idle = Start(command)) Console.WriteLine($"start without schemas: {CpuOf(idle).TotalSeconds:F2} CPU-seconds");
        await FillAsync(node.Bootstrap);
        using ChildProcess registry = Start(command);
        Console.WriteLine(
            $"start with {versions} versions: {CpuOf(registry).TotalSeconds:F2} CPU-seconds, {registry.Process.WorkingSet64 >> 20} MiB");

        using ChildProcess page = Start(Environment.ProcessPath!, EmptyPage.Argument);
        for (int round = 1; round <= Rounds; round++)
        {
            (double empty, double byId) = (await MeasureAsync(page), await MeasureAsync(registry));
            Console.WriteLine($"round {round}: empty page {empty:F1} µs, look-up by id {byId:F1} µs, ratio {byId / empty:F2}");
        }
    }

    private static ChildProcess Start(params string[] command)
    {
        var child = new ChildProcess(command) { ReadyText = " ready" };
        child.Start();
        child.WaitUntilReady();
        return child;
    }

    private static TimeSpan CpuOf(ChildProcess child)
    {
        child.Process.Refresh();
        return child.Process.TotalProcessorTime;
    }

    private async Task FillAsync(string bootstrap)
    {
        await using var kafka = new KafkaClient(bootstrap);
        await kafka.Admin.CreateTopicAsync(Topic, 1, 1, new Dictionary<string, string> { ["cleanup.policy"] = "compact" });
        await using IProducer<string, string> producer = kafka.CreateProducer<string, string>(new ProducerConfig { BatchSize = 1 });
        for (int index = 0; index < versions; index++)
        {
            (int number, int version) = (index / VersionsPerSubject, (index % VersionsPerSubject) + 1);
            var fields = Enumerable.Range(0, version).Select(field => new { name = $"field{field}", type = "string", @default = "" });
            string schema = JsonSerializer.Serialize(new { type = "record", name = $"Event{number}", fields })
                .Replace("\"", "\\\"", StringComparison.Ordinal);
            string place = $"\"subject\":\"topic-{number}-value\",\"version\":{version}";
            await producer.EnqueueAsync(
                Topic,
                $$"""{"keytype":"SCHEMA",{{place}},"magic":1}""",
                $$"""{{{place}},"id":{{index + 1}},"schema":"{{schema}}","deleted":false}""");
        }
    }

    /// <summary>Returns the server's CPU time for each request, in microseconds.</summary>
    private async Task<double> MeasureAsync(ChildProcess server)
    {
        string url = Regex.Match(server.Output, @"http://\S+").Value;
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        TimeSpan before = CpuOf(server);
        await Parallel.ForAsync(0, lookUps, new ParallelOptions { MaxDegreeOfParallelism = Connections }, async (index, token) =>
            await http.GetByteArrayAsync($"{url}/schemas/ids/{(index * 7919L % versions) + 1}", token));
        return (CpuOf(server) - before).TotalMicroseconds / lookUps;
    }
}
