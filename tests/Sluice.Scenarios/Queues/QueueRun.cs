using System.Diagnostics;
using Sluice.Scenarios.Clients;
using Sluice.TestKit.Histories;

namespace Sluice.Scenarios.Queues;

/// <summary>Four members work off two partitions while records are written, and while one fault follows the other.</summary>
internal sealed class QueueRun(ProcessCluster cluster, Random random, bool hasLetters) : IDisposable
{
    private const int Partitions = 2;
    private const int Members = 4;

    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly QueueHistory _history = new();
    private readonly LetterTopic _letters = new(cluster, Partitions);
    private readonly List<Process> _members = [];

    /// <summary>Returns the broken promises.</summary>
    public async Task<string[]> RunAsync(int faults)
    {
        await cluster.Admin.CreateTopicAsync(Worker.Name, Partitions);
        await cluster.Admin.AlterConfigAsync(ConfigTarget.Group(Worker.Name), [ConfigChange.Set("share.auto.offset.reset", "earliest")]);
        if (hasLetters) await _letters.CreateAsync();
        var produced = new History();
        await using var writer = new Writer(cluster.Connect(), new ProducerConfig { LingerMs = 50 }, produced, 0, Worker.Name, Partitions);
        for (int i = 0; i < Members; i++) _members.Add(StartMember(i));
        (string Name, Func<Task> Cause, bool TakesLocks)[] kinds = hasLetters ? [.. ListFaults(), .. ListFaultsOfLetters()] : ListFaults();
        bool goesOn = await WaitForProgressAsync();
        for (int i = 0; i < faults && goesOn; i++)
        {
            if (i % kinds.Length == 0) random.Shuffle(kinds);
            (string name, Func<Task> cause, bool takesLocks) = kinds[i % kinds.Length];
            await Task.Delay(random.Next(500, 3_000));
            double start = Worker.Now;
            Console.WriteLine($"{start:0}: {name} ({_history.Confirmed} acknowledgements so far)");
            await cause();
            await cluster.HealAsync();
            goesOn = await WaitForProgressAsync();
            if (takesLocks) _history.OnLocksLost(start);
        }
        await writer.FinishAsync(CancellationToken.None);
        HistoryEntry[] written = [.. produced.Read().Where(static one => one is { Kind: EntryKind.Acknowledged, Offset: >= 0 })];
        if (goesOn) await WaitAsync(() => _history.FindUnfinished(written).Length == 0);
        await Task.Delay(Worker.LockMs * 3 / 2); // whatever is still locked comes again meanwhile
        string[] unfinished = _history.FindUnfinished(written);
        if (hasLetters && goesOn) unfinished = [.. unfinished, .. await FindLostAsync(written)];
        Dispose();
        string[] problems = [.. _history.Check(), .. unfinished];
        Console.WriteLine(_history);
        return goesOn ? problems : [$"the group stood still for {Patience}", .. problems];
    }

    public void Dispose()
    {
        _members.ForEach(Kill);
        _members.Clear();
    }

    private (string, Func<Task>, bool)[] ListFaults() =>
    [
        ("a member is killed", ReplaceMemberAsync, false),
        ("a member is killed", ReplaceMemberAsync, false),
        ("a member is paused until its locks have run out", PauseMemberAsync, true),
        ("the connections of all members are cut", () => ForAllAsync(static node => node.Proxy.Cut()), true),
        ("the group coordinator is killed", () => HitLeaderAsync("__consumer_offsets", static node => node.Kill()), true),
        ("the share coordinator is killed", () => HitLeaderAsync("__share_group_state", static node => node.Kill()), true),
        ("a leader is killed", () => HitLeaderAsync(Worker.Name, static node => node.Kill()), true),
        ("a leader is paused", () => HitLeaderAsync(Worker.Name, static node => node.Pause()), true),
        ("the preferred replicas lead again", () => cluster.Admin.ElectLeadersAsync(), true),
        ("all nodes are killed", () => ForAllAsync(static node => node.Kill()), true),
    ];

    private (string, Func<Task>, bool)[] ListFaultsOfLetters() =>
    [
        ("the leader of the dead letters is killed", () => HitLeaderAsync(LetterTopic.Name, static node => node.Kill()), true),
        ("the dead-letter topic is deleted, and then a leader is killed", () => DeleteLettersAsync(Worker.Name), true),
        ("the dead-letter topic is deleted, and then the coordinator is killed", () => DeleteLettersAsync("__share_group_state"), true),
    ];

    private async Task DeleteLettersAsync(string topicOfVictim)
    {
        await _letters.DeleteAsync();
        await HitLeaderAsync(topicOfVictim, static node => node.Kill());
        await cluster.HealAsync();
        await _letters.CreateAsync();
    }

    private async Task<string[]> FindLostAsync(HistoryEntry[] written)
    {
        var watch = Stopwatch.StartNew();
        while ((await cluster.Admin.ListShareGroupOffsetsAsync(Worker.Name)).Any(static partition => partition.Lag != 0))
        {
            if (watch.Elapsed > Patience) return ["the lag of the group does not end"];
            await Task.Delay(500);
        }
        await _letters.ReadAsync();
        Console.WriteLine(_letters);
        return _history.FindLost(written, _letters.Letters);
    }

    private Process StartMember(int index) =>
        Worker.Start(string.Join(',', cluster.Nodes.Select(static node => node.Proxy.Address)), (ShareAcquireMode)(index % 2), _history);

    private void Kill(Process member)
    {
        _history.OnKilling(member.Id);
        member.Kill();
        member.WaitForExit();
        member.Dispose();
    }

    private Task ReplaceMemberAsync()
    {
        int index = random.Next(Members);
        Kill(_members[index]);
        _members[index] = StartMember(index);
        return Task.CompletedTask;
    }

    private async Task PauseMemberAsync()
    {
        int id = _members[random.Next(Members)].Id;
        SluiceProgram.Shell($"kill -STOP {id}");
        await Task.Delay(Worker.LockMs + 1_000);
        SluiceProgram.Shell($"kill -CONT {id}");
    }

    private Task ForAllAsync(Action<NodeProcess> hit)
    {
        foreach (NodeProcess node in cluster.Nodes) hit(node);
        return Task.CompletedTask;
    }

    private async Task HitLeaderAsync(string topic, Action<NodeProcess> hit)
    {
        IReadOnlyList<PartitionDescription> partitions = (await cluster.Admin.DescribeTopicAsync(topic)).Partitions;
        hit(cluster.Nodes[(partitions[random.Next(partitions.Count)].Leader ?? 1) - 1]);
        await Task.Delay(random.Next(2_000, 9_000));
    }

    private async Task<bool> WaitForProgressAsync()
    {
        int goal = _history.Confirmed + 500;
        bool goesOn = await WaitAsync(() => _history.Confirmed >= goal);
        return cluster.Nodes.All(static node => node.IsRunning) ? goesOn : throw new InvalidOperationException("A node has ended.");
    }

    private static async Task<bool> WaitAsync(Func<bool> condition)
    {
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < Patience; await Task.Delay(500))
        {
            if (condition()) return true;
        }
        return false;
    }
}
