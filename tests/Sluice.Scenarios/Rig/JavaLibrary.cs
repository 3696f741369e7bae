using System.Collections.Concurrent;
using System.Diagnostics;

namespace Sluice.Scenarios.Rig;

/// <summary>Apache Kafka's clients for Java, all in one process. <c>Clients.java</c> describes the lines that are exchanged.</summary>
internal sealed class JavaLibrary : ClientLibrary
{
    private readonly ClientProcesses _processes = new("Rig") { JavaHeapMiB = 1536 };
    private readonly ConcurrentDictionary<string, Action<string[]>> _jobs = [];
    private readonly Process _process;
    private readonly Task _exit;
    private int _lastJob;

    public JavaLibrary(string[] connection)
        : base("Java")
    {
        _process = _processes.Start(Name, isJava: true, ["Clients", .. connection], Take);
        _exit = _process.WaitForExitAsync();
    }

    public override ValueTask SendAsync(PlannedRecord record, string[] settings, OnOutcome onOutcome)
    {
        Begin(
            ["send", record.Producer, string.Join(' ', settings), record.Partition, record.Id, record.Bytes],
            answer => onOutcome(record, answer is ["done", var at] ? Parse(at) : -1, answer[0] == "done" ? null : answer[^1]));
        return default;
    }

    public override Task ReadAsync(ConsumerPlan plan, CancellationToken stop) =>
        RunAsync(["read", plan.Name, string.Join(' ', plan.Settings), plan.Topic, string.Join(' ', plan.Partitions)], answer =>
        {
            if (answer is ["record", var topic, var partition, var offset, var id, var bytes])
                plan.OnRecord(new ReadRecord(new(topic, Parse(partition)), Parse(offset), Parse(id), Parse(bytes)));
            else plan.OnError(answer[^1]);
        }, stop);

    public override Task CommitAsync(TransactionPlan plan, CancellationToken stop) => RunAsync(
        ["commit", plan.Id, $"transactional.id={plan.Id}", plan.Topic, plan.Partitions, plan.First, plan.PauseMs],
        answer => plan.OnCommit(Parse(answer[1])), stop);

    public override void CloseProducers() => Tell([0, "close"]);

    public override void Dispose() => _processes.Dispose();

    private static int Parse(string number) => int.Parse(number, provider: null);

    private async Task RunAsync(object?[] command, Action<string[]> onAnswer, CancellationToken stop)
    {
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        string job = Begin(command, answer =>
        {
            if (answer[0] == "done") end.SetResult();
            else if (answer[0] == "failed") end.SetException(new InvalidOperationException(answer[^1]));
            else onAnswer(answer);
        });
        await using CancellationTokenRegistration stopping = stop.Register(() => Tell([job, "stop"]));
        if (await Task.WhenAny(end.Task, _exit) == _exit) throw new InvalidOperationException("Java has ended.");
        await end.Task;
    }

    private string Begin(object?[] command, Action<string[]> onAnswer)
    {
        string job = $"{Interlocked.Increment(ref _lastJob)}";
        _jobs[job] = onAnswer;
        Tell([job, .. command]);
        return job;
    }

    private void Tell(object?[] fields)
    {
        lock (_jobs) _process.StandardInput.WriteLine(string.Join('\t', fields));
    }

    private void Take(string line)
    {
        // A kill may cut a line.
        if (line.Split('\t') is [var job, .. var answer, "."] && _jobs.TryGetValue(job, out Action<string[]>? onAnswer))
        {
            if (answer[0] is "done" or "failed") _jobs.TryRemove(job, out _);
            onAnswer(answer);
        }
        else Console.WriteLine($"    {Name}: {line}");
    }
}
