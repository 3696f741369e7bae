using System.CommandLine;
using Sluice.Cli.Commands.Framework;

namespace Sluice.Cli.Commands.DeadLetters;

/// <summary><c>sluice dlt</c>.</summary>
internal static class DltCommands
{
    public static Command Create() => new("dlt", "Shows the records that listeners and share groups gave up, and sends them again.")
    {
        new DltList(), new DltShow(), new DltReplay(), new DltPurge(), new DltEnable(), new DltGiveUp(),
    };

    public static Argument<string> CreateTopicArgument() =>
        new("TOPIC") { Description = "The dead-letter topic, such as orders.shipping.DLT." };

    /// <summary>Returns the value of <c>--count</c>, or throws a usage error.</summary>
    public static long? ReadCount(CommandRun run, Option<long?> count) =>
        run.Get(count) < 1 ? throw CommandFailedException.Usage("--count must be at least 1.") : run.Get(count);
}
