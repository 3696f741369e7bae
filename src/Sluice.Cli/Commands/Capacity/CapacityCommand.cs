using System.CommandLine;
using System.Globalization;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Engines.Costs;

namespace Sluice.Cli.Commands.Capacity;

/// <summary><c>sluice capacity</c>.</summary>
internal sealed class CapacityCommand : FriendlyCommand
{
    private const double LeastNumber = 0.001, MostNumber = 1e9;

    private readonly Dictionary<string, (Option<string?> Option, string? Default)> _flags = [];
    private readonly PriceOption _prices = new();
    private readonly Option<bool> _cost = new("--cost")
    {
        Description = "Shows the monthly bill instead: of the plan with --rate, otherwise of a running cluster. The flags below imply it.",
    };

    private readonly Option<bool> _noFlush = new("--no-flush")
    {
        Description = "Plans for topics that don't flush before they acknowledge (sluice.flush.before.ack=false).",
    };

    private readonly Option<bool> _farConsumers = new("--far-consumers") { Description = "Consumers read from leaders in any zone." };
    private readonly Option<bool> _nearbyProducers = new("--nearby-producers")
    {
        Description = "Producers write to leaders in their zone (no keys, partitioner.rack.aware).",
    };

    private readonly Option<bool> _storeReplication = new("--store-replication")
    {
        Description = "Followers get the records through the object store (experimental).",
    };

    private readonly Option<string?> _sample = new("--sample")
    {
        HelpName = "TIME", Description = "Counts a running cluster's traffic for this time. Default: since each broker's start.",
    };

    public CapacityCommand()
        : base("capacity", "Estimates the disks, network, brokers and cost of a workload.",
            SharedFlags.Cluster | SharedFlags.Output)
    {
        AddFlag("--rate", "N/s", null, "Records per second, on average.");
        AddFlag("--size", "SIZE", "1KiB", "Key, value and headers of a record, after compression.");
        AddFlag("--retention", "TIME", "7d", "How long records are kept.");
        AddFlag("--local-retention", "TIME", null, "Plans for tiered storage: how long records stay on the disks.");
        AddFlag("--replication", "N", "3", "Replicas of each partition.");
        AddFlag("--peak", "Nx", "2x", "How much higher the rate is at its peak.");
        AddFlag("--batch", "N", "10", "Records in a batch of a producer.");
        AddFlag("--groups", "N", "1", "Groups that read all records.");
        AddFlag("--consumer-rate", "N/s", "2000/s", "Records per second that one consumer handles.");
        AddFlag("--disk", "SIZE", "8TB", "The most disk space that a broker can have.");
        AddFlag("--network", "SIZE/s", "1250MB/s", "Bytes per second of a broker's network; 1 Gbit/s is 125MB/s.");
        AddFlag("--flush-time", "Nms", "1ms", "How long a flush of a broker's disk takes, as 'sluice doctor' shows it.");
        Add(_noFlush);
        Add(_cost);
        AddFlag("--zones", "N", "3", "Availability zones of brokers and clients.");
        foreach (Option option in (Option[])[_farConsumers, _nearbyProducers, _storeReplication, _sample, _prices]) Add(option);
        Remarks = "A plan needs no cluster. Check the estimate on your own machines with \"sluice bench\".";
        Examples =
        [
            new("Plan for 10,000 records a second", "sluice capacity --rate 10000/s --size 1KiB --retention 7d --replication 3"),
            new("Plan for high peaks and a slow network", "sluice capacity --rate 10000/s --peak 5x --groups 4 --network 125MB/s"),
            new("Price a plan with tiered storage", "sluice capacity --cost --rate 10000/s --local-retention 3h"),
            new("Price a running cluster, with your own prices", "sluice capacity --cost --price transfer=0.01,disk=0.1"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        Option<bool>[] switches = [_farConsumers, _nearbyProducers, _storeReplication];
        Option<string?>[] ofCluster = [Shared.BootstrapServer, Shared.Context, Shared.CommandConfig, _sample];
        string? planSwitch = Array.Find(switches, option => run.Get(option))?.Name;
        string? planFlag = _flags.Keys.FirstOrDefault(flag => IsGiven(run, flag)) ?? (run.Get(_noFlush) ? _noFlush.Name : planSwitch);
        string? clusterFlag = Array.Find(ofCluster, option => run.Get(option) is not null)?.Name;
        if (planFlag is not null && clusterFlag is not null)
            throw CommandFailedException.Usage($"{planFlag} is for a plan, and {clusterFlag} for a running cluster. Remove one of them.");

        bool wantsCost = run.Get(_cost) || run.Get(_prices) is [_, ..] || IsGiven(run, "--zones")
            || planSwitch is not null || clusterFlag is not null;
        if (!wantsCost) run.Print(ReadPlan(run).ToTable());
        else if (planFlag is null) await new BillReport(run, _prices.Read(run)).PrintClusterAsync(ReadSample(run));
        else new BillReport(run, _prices.Read(run)).PrintPlan(ReadPlannedUsage(run));
        return ExitCode.Ok;
    }

    private PlannedUsage ReadPlannedUsage(CommandRun run) => ReadPlan(run).SpreadOver(ReadCount(run, "--zones", 1)) with
    {
        HasFarConsumers = run.Get(_farConsumers),
        HasNearbyProducers = run.Get(_nearbyProducers),
        AsksForStoreReplication = run.Get(_storeReplication),
    };

    private CapacityPlan ReadPlan(CommandRun run)
    {
        TimeSpan retention = InputText.ParseDuration("--retention", Read(run, "--retention"));
        var load = new Workload(ReadNumber(run, "--rate", "/s", LeastNumber), ReadSize(run, "--size"), retention)
        {
            LocalRetention = ReadLocalRetention(run, retention),
            Replicas = ReadCount(run, "--replication", 1),
            Peak = ReadNumber(run, "--peak", "x", 1),
            RecordsPerBatch = ReadCount(run, "--batch", 1),
            Groups = ReadCount(run, "--groups", 0),
            ConsumerRate = ReadNumber(run, "--consumer-rate", "/s", LeastNumber),
            FlushTime = ReadFlushTime(run),
            BrokerDisk = ReadSize(run, "--disk"),
            BrokerNetwork = ReadSize(run, "--network", "/s"),
        };
        return new CapacityPlan(load);
    }

    private TimeSpan? ReadLocalRetention(CommandRun run, TimeSpan retention)
    {
        const string flag = "--local-retention";
        if (!IsGiven(run, flag)) return null;
        TimeSpan local = InputText.ParseDuration(flag, Read(run, flag));
        return local <= retention ? local : throw Refuse(run, flag, "a time that is not longer than --retention");
    }

    /// <summary>Unlike other times, this one is usually a fraction of a millisecond.</summary>
    private TimeSpan? ReadFlushTime(CommandRun run)
    {
        const string flag = "--flush-time";
        if (!run.Get(_noFlush)) return TimeSpan.FromMilliseconds(ReadNumber(run, flag, "ms", LeastNumber));
        return IsGiven(run, flag) ? throw CommandFailedException.Usage($"{flag} contradicts {_noFlush.Name}. Remove one of them.") : null;
    }

    private TimeSpan? ReadSample(CommandRun run)
    {
        if (run.Get(_sample) is not { } text) return null;
        TimeSpan sample = InputText.ParseDuration(_sample.Name, text);
        return sample is { TotalSeconds: >= 1, TotalDays: <= 7 }
            ? sample
            : throw CommandFailedException.Usage($"{_sample.Name} {text}: write a time from 1s to 7d.");
    }

    private bool IsGiven(CommandRun run, string flag) => run.Get(_flags[flag].Option) is not null;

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
