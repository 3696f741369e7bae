namespace StreamsLoad;

/// <summary>What a worker process does until its standard input is closed. <c>JavaWorker.java</c> takes the same arguments.</summary>
internal sealed record Job(string Bootstrap, string Application, string Workload, bool IsOnDisk, bool IsCached, string StateDirectory)
{
    public const int CommitMs = 100;
    public const int WindowMs = 60_000;
    public const int JoinMs = 1000;
    public const int GraceMs = 30_000;

    /// <summary>Only Sluice.Streams has it.</summary>
    public int Concurrency { get; init; } = 1;

    public string OwnInput => $"in-{Application}";

    public string Output => $"{Application}-out";

    public string[] Arguments =>
        [Bootstrap, Application, Workload, IsOnDisk ? "disk" : "memory", IsCached ? "on" : "off", StateDirectory, $"{Concurrency}"];

    public static Job Parse(string[] words) => new(words[0], words[1], words[2], words[3] == "disk", words[4] == "on", words[5])
    {
        Concurrency = int.Parse(words[6], provider: null),
    };

    public static string[] InputsOf(string workload) => workload == "count" ? ["events"] : ["left", "right"];

    public static Task WaitForEndAsync() => Task.Factory.StartNew(Console.In.ReadToEnd, TaskCreationOptions.LongRunning);
}
