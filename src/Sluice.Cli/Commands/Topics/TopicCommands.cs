using System.CommandLine;
using Sluice.Cli.Commands.Transfers;

namespace Sluice.Cli.Commands.Topics;

/// <summary><c>sluice topic</c>.</summary>
internal static class TopicCommands
{
    public static Command Create() => new("topic", "Creates, shows, changes and deletes topics.")
    {
        new TopicList(), new TopicDescribe(), new TopicCreate(), new TopicAlter(), new TopicDelete(), new TopicRestore(), new TopicPurge(),
        new TopicOffsets(), new TopicTrim(), new TopicCopy(), new TopicExport(), new TopicImport(),
    };
}
