using System.CommandLine;
using System.Globalization;
using Sluice.Cli.Commands.Framework;

namespace Sluice.Cli.Commands.Capacity;

/// <summary><c>sluice capacity</c>.</summary>
internal sealed class CapacityCommand : FriendlyCommand
{
    private const double LeastNumber = 0.001, MostNumber = 1e9;

    private readonly Dictionary<string, (Option<string?> Option, string? Default)> _flags = [];

    public CapacityCommand()
        : base("capacity", "Estimates the disks, network, partitions and brokers that a workload needs.", SharedFlags.Output)
    {
        AddFlag("--rate", "N/s", null, "Records per second, on average.");
        AddFlag("--size", "SIZE", "1KiB", "Key, value and headers of a record, after compression.");
        AddFlag("--retention", "TIME", "7d", "How long records are kept.");
        AddFlag("--replication", "N", "3", "Replicas of each partition.");
        AddFlag("--peak", "Nx", "2x", "How much higher the rate is at its peak.");
        AddFlag("--batch", "N", "10", "Records in a batch of a producer.");
        AddFlag("--groups", "N", "1", "Groups that read all records.");
        AddFlag("--consumer-rate", "N/s", "2000/s", "Records per second that one consumer handles.");
        AddFlag("--disk", "SIZE", "8TB", "The most disk space that a broker can have.");
        AddFlag("--network", "SIZE/s", "1250MB/s", "Bytes per second of a broker's network; 1 Gbit/s is 125MB/s.");
        Remarks = "It needs no cluster. Check the estimate on your own machines with \"sluice bench\".";
        Examples =
        [
            new("Plan for 10,000 records a second", "sluice capacity --rate 10000/s --size 1KiB --retention 7d --replication 3"),
            new("Plan for high peaks and a slow network", "sluice capacity --rate 10000/s --peak 5x --groups 4 --network 125MB/s"),
        ];
    }

    protected override Task<int> RunAsync(CommandRun run)
    {
        TimeSpan retention = InputText.ParseDuration("--retention", Read(run, "--retention"));
        var load = new Workload(ReadNumber(run, "--rate", "/s", LeastNumber), ReadSize(run, "--size"), retention)
        {
            Replicas = ReadCount(run, "--replication", 1),
            Peak = ReadNumber(run, "--peak", "x", 1),
            RecordsPerBatch = ReadCount(run, "--batch", 1),
            Groups = ReadCount(run, "--groups", 0),
            ConsumerRate = ReadNumber(run, "--consumer-rate", "/s", LeastNumber),
            BrokerDisk = ReadSize(run, "--disk"),
            BrokerNetwork = ReadSize(run, "--network", "/s"),
        };
        run.Print(new CapacityPlan(load).ToTable());
        return Task.FromResult(ExitCode.Ok);
    }

    private void AddFlag(string flag, string value, string? assumed, string description)
    {
        if (assumed is not null) description += $" Default: {assumed}.";
        _flags[flag] = (new Option<string?>(flag) { HelpName = value, Description = description }, assumed);
        Add(_flags[flag].Option);
    }

    /// <summary>Returns the value of a flag without its unit, which users may leave out.</summary>
    private string Read(CommandRun run, string flag, string unit = "")
    {
        string text = run.Get(_flags[flag].Option) ?? _flags[flag].Default
            ?? throw CommandFailedException.Usage($"{flag} is missing. Add, for example, {flag} 10000{unit}.");
        return text.EndsWith(unit, StringComparison.Ordinal) ? text[..^unit.Length] : text;
    }

    private double ReadNumber(CommandRun run, string flag, string unit, double least) =>
        double.TryParse(Read(run, flag, unit), NumberStyles.Float, CultureInfo.InvariantCulture, out double number)
        && number >= least && number <= MostNumber
            ? number
            : throw Refuse(run, flag, $"a number from {least} to {MostNumber:N0}, such as 3{unit}");

    private int ReadCount(CommandRun run, string flag, int least) =>
        short.TryParse(Read(run, flag), CultureInfo.InvariantCulture, out short count) && count >= least
            ? count
            : throw Refuse(run, flag, $"a whole number from {least} to {short.MaxValue}");

    private long ReadSize(CommandRun run, string flag, string unit = "") =>
        InputText.ParseSize(flag, Read(run, flag, unit)) is > 0 and long bytes ? bytes : throw Refuse(run, flag, "at least one byte");

    private CommandFailedException Refuse(CommandRun run, string flag, string wanted) =>
        CommandFailedException.Usage($"{flag} {Read(run, flag)}: write {wanted}.");
}
