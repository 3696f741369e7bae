using System.Globalization;
using Sluice.TestKit;

namespace Sluice.PipeLoad;

/// <summary>A node, two databases and the rows, with the means to measure what runs against them.</summary>
internal sealed class Bench : IDisposable
{
    public const string Columns =
        "(id bigint PRIMARY KEY, customer text, status text, quantity int, price numeric(10, 2), gift boolean, at timestamptz, note text)";

    /// <summary>The values of row number <c>i</c>, which are about 200 bytes of JSON.</summary>
    public const string Row = "i, 'customer-' || i * 7919::bigint % 50000, (ARRAY['new', 'paid', 'shipped'])[i % 3 + 1], i % 10, "
        + "i % 100000 / 100.0, i % 7 = 0, clock_timestamp(), md5(i::text) || ' ring at ' || left(md5((i % 1000)::text), 12)";

    private readonly TemporaryDirectory _folder = new();
    private readonly ChildProcess _node;

    public Bench(string program, int rows, PostgresServer source, PostgresServer target)
    {
        (Program, Rows, Source, Target) = (program, rows, source, target);
        int port = ServerProperties.FreePort();
        Bootstrap = $"localhost:{port}";
        _node = new ChildProcess(program, "up", "--port", $"{port}", "--data", _folder["data"]);
        _node.Start();
        _node.WaitUntilReady();
    }

    public string Program { get; }

    public int Rows { get; }

    public PostgresServer Source { get; }

    public PostgresServer Target { get; }

    public string Bootstrap { get; }

    public bool HasMissedGoal { get; private set; }

    /// <summary>A file with the rows as lines of JSON.</summary>
    public string JsonLines
    {
        get
        {
            if (field is not null) return field;
            Source.Query($"CREATE TEMP TABLE t {Columns}", Fill("t"), $"\\copy (SELECT row_to_json(t) FROM t) TO '{PathOf("rows.jsonl")}'");
            return field = PathOf("rows.jsonl");
        }
    }

    public string PathOf(string name) => _folder[name];

    public string Fill(string table) => $"INSERT INTO {table} SELECT {Row} FROM generate_series(1, {Rows}) i";

    public string Run(params string[] arguments) => SluiceProgram.Succeed(Program, [.. arguments, "-b", Bootstrap]);

    /// <summary>Measures a pipe from its start until it has caught up.</summary>
    public Cost MeasurePipe(params string[] arguments) => Measure([Program, "pipe", .. arguments, "--until-caught-up", "-b", Bootstrap]);

    public Cost Measure(params string[] command)
    {
        SluiceProgram.Succeed("/usr/bin/time", ["-f", "%U %S %M", "-o", PathOf("time"), .. command]);
        double[] numbers = [.. File.ReadAllText(PathOf("time")).Split(' ').Select(Parse)];
        return new Cost(numbers[0] + numbers[1], (int)numbers[2] / 1024);
    }

    /// <summary>Returns the CPU time of the sessions and workers that a database starts for some work.</summary>
    public static async Task<double> MeasureAsync(PostgresServer database, Func<Task> work)
    {
        database.Query("CHECKPOINT");
        double before = await ReadEndedSecondsAsync(database.ProcessId);
        await work();
        return await ReadEndedSecondsAsync(database.ProcessId) - before;
    }

    public void Compare(string what, double seconds, string baseline, double baselineSeconds, double mostRatio) =>
        Judge($"{what}: {seconds:0.00} CPU-s, {baseline} {baselineSeconds:0.00}; ratio", seconds / baselineSeconds, mostRatio);

    public void Judge(string what, double value, double most)
    {
        HasMissedGoal |= value > most;
        Console.WriteLine($"{what} {value:0.##} (goal: {most}){(value > most ? " MISSED" : "")}");
    }

    /// <summary>A pipe that leaves rows out would look cheap.</summary>
    public void ExpectAllRows(string count)
    {
        if (Parse(count) != Rows) throw new InvalidDataException($"{count} of {Rows} rows have arrived.");
    }

    public void Dispose()
    {
        _node.Dispose();
        _folder.Dispose();
    }

    /// <summary>Linux adds a process's time to its parent's only when the process has ended, so this waits for all sessions.</summary>
    private static async Task<double> ReadEndedSecondsAsync(int server)
    {
        await Until.TrueAsync(() => !SluiceProgram.Shell($"ps -o args= --ppid {server}").Split('\n').Any(IsSession));
        string[] fields = File.ReadAllText($"/proc/{server}/stat").Split(") ")[^1].Split(' ');
        const int ChildrenUserTicks = 13, ChildrenSystemTicks = 14, TicksPerSecond = 100;
        return (Parse(fields[ChildrenUserTicks]) + Parse(fields[ChildrenSystemTicks])) / TicksPerSecond;

        static bool IsSession(string title) =>
            ((string[])["127.0.0.1", "for subscription", "defunct"]).Any(mark => title.Contains(mark, StringComparison.Ordinal));
    }

    private static double Parse(string number) => double.Parse(number, CultureInfo.InvariantCulture);
}
