using Sluice.ScheduleLoad;

const string Usage = """
    Measures scheduled delivery, with a million pending records in one partition, on brokers with heaps of 512 MiB.

    usage: Sluice.ScheduleLoad NAME=DIRECTORY ... [--tenth] [--slow-machine] [CELL ...]

    DIRECTORY has a published program. The cells are failover, lateness-16k, lateness-1m and burst (default: all).
    --tenth uses 100,000 records. --slow-machine allows four times as long for writing the records before they are due.
    The exit code is 1 if a goal is missed.
    """;

Dictionary<string, Func<Backlog, Task<bool>>> cells = new()
{
    ["failover"] = FailoverCell.RunAsync,
    ["lateness-16k"] = backlog => LatenessCell.RunAsync(backlog, batchBytes: 16_384),
    ["lateness-1m"] = backlog => LatenessCell.RunAsync(backlog, batchBytes: 1_000_000),
    ["burst"] = BurstCell.RunAsync,
};
string[] programs = [.. args.Where(static word => word.Contains('=', StringComparison.Ordinal))];
string[] chosen = [.. args.Except([.. programs, "--tenth", "--slow-machine"])];
if (programs.Length == 0 || !chosen.All(cells.ContainsKey))
{
    await Console.Error.WriteLineAsync(Usage);
    return 2;
}

int count = args.Contains("--tenth") ? 100_000 : 1_000_000;
bool areGoalsMet = true;
foreach (string cell in chosen.Length > 0 ? chosen : [.. cells.Keys])
{
    foreach (string[] program in programs.Select(static word => word.Split('=', 2)))
    {
        Console.WriteLine($"{program[0]}: {cell}");
        string path = Path.GetFullPath(Path.Combine(program[1], "sluice"));
        areGoalsMet &= await cells[cell](new Backlog(path, count, args.Contains("--slow-machine")));
    }
}
return areGoalsMet ? 0 : 1;
