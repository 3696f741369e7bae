using System.CommandLine;
using Sluice.TestKit;
using StreamsLoad;

if (args is ["worker", string engine, .. string[] words])
{
    var job = Job.Parse(words);
    await (engine switch
    {
        "sluice" => SluiceWorker.RunAsync(job),
        "streamiz" => StreamizWorker.RunAsync(job),
        _ => new LoopWorker(job).RunAsync(),
    });
    return 0;
}

Option<FileInfo> broker = new("--broker") { Description = "The program sluice, best a native one.", Required = true, Recursive = true };
Option<string[]> engines = Choice("--engines", "sluice", "loop", "java", "streamiz");
Option<string[]> workloads = Choice("--workloads", "count", "join");
Option<string[]> stores = Choice("--stores", "memory", "disk");
Option<int> records = Number("--records", "The records of each workload.", 8_000_000);
Option<int> seconds = Number("--seconds", "A run ends after this time, if the records last. Java gets three times as long.", 12);
Option<bool> noCache = new("--no-cache") { Description = "Turns off the record caches of Kafka Streams and Streamiz." };
Option<FileInfo> rocksDb = new("--rocksdb") { Description = "The jar of rocksdbjni, if KAFKA_HOME has none." };
Option<int> heap = Number("--heap", "The limit of the heap in MiB.", 128);

Command cpu = new("cpu", "Compares the CPU time for a record.") { engines, workloads, stores, records, seconds, noCache, rocksDb };
cpu.SetAction(async (parsed, _) =>
{
    using NodeProcess node = NodeProcess.Standalone(parsed.GetRequiredValue(broker).FullName);
    var comparison = new Comparison(node, parsed.GetValue(records), parsed.GetValue(seconds))
    {
        IsCached = !parsed.GetValue(noCache),
        RocksDbJar = parsed.GetValue(rocksDb)?.FullName,
    };
    return await comparison.RunAsync(parsed.GetValue(workloads)!, parsed.GetValue(stores)!, parsed.GetValue(engines)!) ? 0 : 1;
});

Command large = new("large", "Loads, restarts and restores state of ten times the heap's limit.") { heap };
large.SetAction(async (parsed, _) =>
{
    using NodeProcess node = NodeProcess.Standalone(parsed.GetRequiredValue(broker).FullName);
    return await new LargeState(node, parsed.GetValue(heap)).RunAsync() ? 0 : 1;
});

Command handler = new("handler", "Compares a handler of 50 ms with and without concurrency.") { seconds };
handler.SetAction(async (parsed, _) =>
{
    using NodeProcess node = NodeProcess.Standalone(parsed.GetRequiredValue(broker).FullName);
    return await new SlowHandler(node, parsed.GetValue(seconds)).RunAsync() ? 0 : 1;
});

Option<int> ofDay = Number("--records", "The records of the day.", 864_000);
Command history = new("history", "Compares the CPU time in which one instance and two read a day's history.") { ofDay };
history.SetAction(async (parsed, _) =>
{
    using NodeProcess node = NodeProcess.Standalone(parsed.GetRequiredValue(broker).FullName);
    return await new History(node, parsed.GetValue(ofDay)).RunAsync() ? 0 : 1;
});

return await new RootCommand("Measures Sluice.Streams. It needs Linux.") { broker, cpu, large, handler, history }.Parse(args).InvokeAsync();

static Option<string[]> Choice(string name, params string[] all) =>
    new Option<string[]>(name) { DefaultValueFactory = _ => all, AllowMultipleArgumentsPerToken = true }.AcceptOnlyFromAmong(all);

static Option<int> Number(string name, string description, int usual) =>
    new(name) { Description = description, DefaultValueFactory = _ => usual };
