using System.CommandLine;
using System.Text;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Lookups;

namespace Sluice.Cli.Commands.Schedules;

/// <summary>The options that choose pending records.</summary>
internal sealed class ScheduleOptions
{
    private readonly Option<string?> _key = new("--key", "-k") { HelpName = "KEY", Description = "The record's key, as text." };

    private readonly Option<string?> _id = new("--id") { HelpName = "ID", Description = "The record's header sluice-schedule-id." };

    private readonly Option<int?> _partition = new("--partition", "-p") { HelpName = "N", Description = "The record's partition." };

    private readonly Option<long?> _offset = new("--offset")
    {
        HelpName = "N", Description = "The offset at which the record was produced.",
    };

    public Option[] All => [_key, _id, _partition, _offset];

    /// <summary>Returns the conditions as they were typed. A listing accepts a key only together with an id.</summary>
    public ScheduledFilter Read(CommandRun run)
    {
        if (run.Get(_partition) < 0 || run.Get(_offset) < 0) throw CommandFailedException.Usage("Partitions and offsets begin at 0.");
        if (run.Get(_id) is "") throw CommandFailedException.Usage("--id is empty.");
        return new ScheduledFilter
        {
            Key = run.Get(_key) is { } key ? Encoding.UTF8.GetBytes(key) : null,
            Id = run.Get(_id),
            Partition = run.Get(_partition),
            Offset = run.Get(_offset),
        };
    }

    /// <summary>Throws the usual errors if the topic or the partition doesn't exist, or if a partition has no leader.</summary>
    public static async Task CheckAsync(IAdminClient admin, string topic, ScheduledFilter filter) =>
        (await admin.FindTopicAsync(topic)).SelectPartitions(filter.Partition is { } only ? [only] : []);
}
