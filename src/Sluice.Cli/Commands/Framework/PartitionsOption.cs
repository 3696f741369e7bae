using System.CommandLine;

namespace Sluice.Cli.Commands.Framework;

/// <summary>The option <c>-p</c> of commands that work on all partitions of a topic unless it names some.</summary>
internal sealed class PartitionsOption : Option<string[]>
{
    public PartitionsOption()
        : base("--partition", "-p")
    {
        HelpName = "N,N";
        Description = "Only these partitions, such as 0,1. Default: all.";
    }

    /// <summary>Returns the numbers, or none if all partitions are meant.</summary>
    public int[] Read(CommandRun run) => InputText.ParseNumbers(Name, run.Get(this));
}
