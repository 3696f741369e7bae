namespace Sluice.Scenarios.Pipes;

/// <summary>The tables of <c>pgbench</c> in two databases, the pipes between them and to a lake, and the load.</summary>
internal sealed class PipeRig : IDisposable
{
    public const string LargeTable = "pgbench_accounts";

    public static readonly string[] Tables = [LargeTable, "pgbench_branches", "pgbench_history", "pgbench_tellers"];

    /// <summary>The built-in script only inserts and updates. This one deletes a row, and changes the primary key of another.</summary>
    private const string MoreChanges = """
        BEGIN;
        DELETE FROM pgbench_history WHERE id = (SELECT min(id) FROM pgbench_history WHERE id > 0);
        UPDATE pgbench_history SET id = -id WHERE id = (SELECT min(id) FROM pgbench_history WHERE id > 0);
        END;
        """;

    private static readonly string Pgbench = Path.Combine(PostgresServer.Programs!, "pgbench");

    private readonly string _program;
    private readonly string _folder;

    public PipeRig(string program, ProcessCluster cluster, PostgresServer source, PostgresServer target, string folder)
    {
        (_program, Cluster, Source, Target, _folder) = (program, cluster, source, target, folder);
        string script = Path.Combine(folder, "more.sql");
        File.WriteAllText(script, MoreChanges);
        Load = new ChildProcess(Pgbench, "-n", "-c", "3", "-R", "150", "-T", "864000", "-b", "tpcb-like@9", "-f", script, source.Url);
        Sources = [.. Create(2, "from-postgres", "bank", "--database", source.Url, "--table", "pgbench_*")];

        // Two processes share the partitions of the large table, and compete for the commits of its lake.
        int Copies(string table) => table == LargeTable ? 2 : 1;
        Replicas = [.. Tables.SelectMany(table => Create(
            Copies(table), "to-postgres", $"{table}-replica", "--topic", TopicOf(table), "--database", target.Url, "--table", table))];
        Lakes = [.. Tables.SelectMany(table => Create(
            Copies(table), "to-lake", $"{table}-lake", "--topic", TopicOf(table), "--url", LakeOf(table), "--every", "1s"))];
    }

    public ProcessCluster Cluster { get; }

    public PostgresServer Source { get; }

    public PostgresServer Target { get; }

    public ChildProcess Load { get; }

    /// <summary>One of these is the standby.</summary>
    public PipeProcess[] Sources { get; }

    public PipeProcess[] Replicas { get; }

    public PipeProcess[] Lakes { get; }

    public PipeProcess[] Pipes => [.. Sources, .. Replicas, .. Lakes];

    public static string TopicOf(string table) => $"bank.public.{table}";

    public string LakeOf(string table) => Path.Combine(_folder, table);

    public async Task CreateTablesAsync()
    {
        SluiceProgram.Succeed(Pgbench, "--initialize", "--init-steps", "tgp", Source.Url);
        SluiceProgram.Succeed(Pgbench, "--initialize", "--init-steps", "tp", Target.Url);
        const string AddKey = "ALTER TABLE pgbench_history ADD id serial PRIMARY KEY";
        Source.Query(AddKey);
        Target.Query(AddKey);
        await Cluster.Admin.CreateTopicAsync(TopicOf(LargeTable), partitions: 3);
    }

    /// <summary>Returns the committed records of a table's topic.</summary>
    public PipedRecord[] ReadTopic(string table) =>
        PipedRecord.Parse(SluiceProgram.Succeed(_program, "consume", TopicOf(table), "-f", "%p %o %k %v", "-b", Cluster.Servers));

    /// <summary>Returns the rows of a table's lake, as the Python package <c>deltalake</c> reads them.</summary>
    public PipedRecord[] ReadLake(string table)
    {
        const string Script = """
            import deltalake, sys
            query = deltalake.QueryBuilder().register("t", deltalake.DeltaTable(sys.argv[1]))
            for batch in query.execute("SELECT _partition, _offset, _key, value FROM t"):
                for partition, offset, key, value in zip(*(column.to_pylist() for column in batch.columns)):
                    print(partition, offset, key.decode(), value or "")
            """;
        return PipedRecord.Parse(SluiceProgram.Succeed("python", "-c", Script, LakeOf(table)));
    }

    public void Dispose()
    {
        Load.Dispose();
        foreach (PipeProcess pipe in Pipes) pipe.Dispose();
    }

    private IEnumerable<PipeProcess> Create(int copies, string kind, string name, params string[] options) =>
        Enumerable.Range(1, copies).Select(copy => new PipeProcess([_program, "pipe", kind, name, .. options, "-b", Cluster.Servers])
        {
            Name = $"{kind} {name} {copy}", LogFile = Path.Combine(_folder, $"{name}-{copy}.log"),
        });
}
