using System.CommandLine;

namespace Sluice.Cli.Commands.Schedules;

/// <summary><c>sluice schedule</c>.</summary>
internal static class ScheduleCommands
{
    public static Command Create() => new("schedule", "Lists and cancels the records that wait for their delivery.")
    {
        new ScheduleList(), new ScheduleCancel(),
    };
}
