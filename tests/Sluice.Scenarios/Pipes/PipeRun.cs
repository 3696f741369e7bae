namespace Sluice.Scenarios.Pipes;

/// <summary>
/// One fault follows the other, while the pipes replicate a database under load and write its changes to a lake. In the end, the tables
/// must be equal, and each change must be in its topic and in the lake once.
/// <para>Only changes from before the end of the first copy may be missing from a topic. The copy is killed too, and sinks are paused until
/// they lose their partitions. No pipe may end by itself, except at its start while a side is away.</para>
/// </summary>
internal sealed class PipeRun(PipeRig rig, Random random)
{
    private const int SinkSessionMs = 6_000;

    private readonly ProcessCluster _cluster = rig.Cluster;

    public async Task RunAsync(int faults, Campaign campaign)
    {
        await rig.CreateTablesAsync();
        var judge = new ChangeJudge(rig.Source);
        rig.Load.Start();
        await InterruptCopyAsync();
        await WaitForReplicaAsync();
        await WaitUntilAsync("the tables are copied", () => rig.Sources.Any(static pipe => Has(pipe, "Following ")));
        judge.OnCopied();

        (string Name, Func<Task> Cause)[] kinds = ListFaults();
        for (int fault = 0; fault < faults; fault++)
        {
            if (fault % kinds.Length == 0) random.Shuffle(kinds);
            bool isInBulk = random.Next(3) == 0;
            if (isInBulk) ChangeManyRows();
            await Task.Delay(random.Next(isInBulk ? 500 : 2_000));
            Console.WriteLine($"{DateTime.Now:T} {kinds[fault % kinds.Length].Name}{(isInBulk ? ", after a large transaction" : "")}");
            await kinds[fault % kinds.Length].Cause();
            await WaitForReplicaAsync();
        }

        await EndLoadAsync();
        foreach (string table in PipeRig.Tables)
        {
            PipedRecord[] records = await ReadWhenStoredAsync(table);
            campaign.Report([.. judge.FindProblems(table, records)]);
            campaign.Report(Compare($"the replica of {table}", ReadRows(rig.Source, table), ReadRows(rig.Target, table)));
            campaign.Report(Compare($"the lake of {table}", records, rig.ReadLake(table)));
            Console.WriteLine($"{table}: {records.Length} records");
        }
    }

    private static bool Has(PipeProcess pipe, string text) => pipe.Lines.Any(line => line.Contains(text, StringComparison.Ordinal));

    private static string[] ReadRows(PostgresServer database, string table) => database.Query($"TABLE {table}").Split('\n');

    private static string[] Compare<T>(string what, T[] expected, T[] found)
        where T : notnull =>
    [
        .. expected.Except(found).Select(row => $"{what} lacks {row}"),
        .. found.Except(expected).Select(row => $"{what} has the stray row {row}"),
        .. found.CountBy(static row => row).Where(static one => one.Value > 1).Select(one => $"{what} repeats {one.Key}"),
    ];

    private (string, Func<Task>)[] ListFaults() =>
    [
        ("one source pipe is killed", () => KillAsync(Pick(rig.Sources))),
        ("both source pipes are killed", () => KillAsync(rig.Sources)),
        ("the pipes to the replica are killed", () => KillAsync(rig.Replicas)),
        ("the pipes to the lake are killed", () => KillAsync(rig.Lakes)),
        ("two sinks are paused until they have lost their partitions", () => PauseAsync(Pick(rig.Replicas[..2]), Pick(rig.Lakes[..2]))),
        ("a broker is killed", () => KillAsync(Pick(_cluster.Nodes))),
        ("all brokers are killed", () => KillAsync([.. _cluster.Nodes])),
        ("the source database is killed", () => KillAsync(rig.Source)),
        ("the target database is killed", () => KillAsync(rig.Target)),
    ];

    private T Pick<T>(IReadOnlyList<T> all) => all[random.Next(all.Count)];

    private async Task KillAsync(params ChildProcess[] victims)
    {
        foreach (ChildProcess victim in victims) victim.Kill();
        await Task.Delay(random.Next(victims[0] is NodeProcess ? 6_000 : 1_000));
        await _cluster.HealAsync();
    }

    private async Task KillAsync(PostgresServer database)
    {
        await database.KillAsync();
        if (database == rig.Source) rig.Load.Kill();
        await Task.Delay(random.Next(3_000));
        await database.StartAsync();
        if (database == rig.Source) rig.Load.Start();
    }

    private async Task PauseAsync(params PipeProcess[] victims)
    {
        foreach (PipeProcess victim in victims) victim.Pause();
        await Task.Delay(SinkSessionMs + random.Next(1_000, 4_000));
        foreach (PipeProcess victim in victims) victim.Continue();
    }

    /// <summary>The records of this transaction are too large for one Kafka transaction, so a kill can leave a part of them.</summary>
    private void ChangeManyRows()
    {
        int first = random.Next(80_000);
        rig.Source.Query($"UPDATE {PipeRig.LargeTable} SET abalance = abalance + 1 WHERE aid BETWEEN {first} AND {first + 15_000}");
    }

    /// <summary>Kills the source when its first copy has committed some rows.</summary>
    private async Task InterruptCopyAsync()
    {
        PipeProcess pipe = rig.Sources[0];
        long goal = random.Next(5_000, 25_000);
        TopicPartition[] first = [new(PipeRig.TopicOf(PipeRig.LargeTable), 0)];
        await Until.TrueAsync(
            async () =>
            {
                pipe.KeepRunning();
                if (!Has(pipe, "Copying ")) return false;
                return (await _cluster.Admin.ListOffsetsAsync(first, OffsetSpec.Latest))[0].Value?.Offset.Value > goal;
            },
            _cluster.Patience, what: "the first copy has begun");
        pipe.Kill();
    }

    /// <summary>Starts the pipes that don't run, and waits until a new row has passed from one database to the other.</summary>
    private Task WaitForReplicaAsync()
    {
        const string Newest = "SELECT coalesce(max(id), 0) FROM pgbench_history";
        long now = long.Parse(rig.Source.Query(Newest), provider: null);
        return WaitUntilAsync("the replica advances", () => long.Parse(rig.Target.Query(Newest), provider: null) > now);
    }

    private async Task EndLoadAsync()
    {
        rig.Load.Kill();
        const string Sessions = "SELECT pid FROM pg_stat_activity WHERE application_name = 'pgbench'";
        await WaitUntilAsync("the load has ended", () => rig.Source.Query(Sessions) == "");
        string end = rig.Source.Query("SELECT pg_current_wal_lsn()");
        string question = $"SELECT confirmed_flush_lsn >= '{end}' FROM pg_replication_slots WHERE slot_name = 'sluice_bank'";
        await WaitUntilAsync("the source has committed all changes", () => rig.Source.Query(question) == "t");
    }

    /// <summary>The sinks that went through the faults must finish the work, because a fresh start would hide one that is stuck.</summary>
    private async Task<PipedRecord[]> ReadWhenStoredAsync(string table)
    {
        string topic = PipeRig.TopicOf(table);
        await WaitUntilAsync($"no transaction is open in {topic}", async () =>
        {
            int count = (await _cluster.Admin.DescribeTopicAsync(topic)).Partitions.Count;
            TopicPartition[] partitions = [.. Enumerable.Range(0, count).Select(index => new TopicPartition(topic, index))];
            return await SumEndsAsync(IsolationLevel.ReadCommitted) == await SumEndsAsync(IsolationLevel.ReadUncommitted);

            async Task<long> SumEndsAsync(IsolationLevel level) =>
                (await _cluster.Admin.ListOffsetsAsync(partitions, OffsetSpec.Latest, level))
                .Sum(static end => end.EnsureSuccess().Offset.Value);
        });
        PipedRecord[] records = rig.ReadTopic(table);
        PipedRecord[] lasts = [.. records.GroupBy(static record => record.Partition).Select(static partition => partition.Last())];
        foreach (string group in (string[])[$"sluice-pipe.{table}-replica", $"sluice-pipe.{table}-lake"])
        {
            await WaitUntilAsync($"{group} has stored all records", async () =>
            {
                IReadOnlyList<TopicPartitionOffset> stored = await _cluster.Admin.ListGroupOffsetsAsync(group);
                return lasts.All(last => stored.Any(one => one.Partition == last.Partition && one.Offset.Value > last.Offset));
            });
        }
        return records;
    }

    private Task WaitUntilAsync(string what, Func<bool> condition) => WaitUntilAsync(what, () => Task.FromResult(condition()));

    private Task WaitUntilAsync(string what, Func<Task<bool>> condition) => _cluster.WaitUntilAsync(what, () =>
    {
        rig.Load.ThrowIfFailed();
        foreach (PipeProcess pipe in rig.Pipes) pipe.KeepRunning();
        return condition();
    });
}
