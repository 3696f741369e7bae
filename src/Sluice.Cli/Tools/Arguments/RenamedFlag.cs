namespace Sluice.Cli.Tools.Arguments;

/// <summary>A flag that also has a deprecated name. Only one of the two may be used.</summary>
internal sealed record RenamedFlag(ToolFlag Flag, string OldName)
{
    public ToolFlag[] Both => [Flag, Flag with { Name = OldName, Description = $"Deprecated. Use --{Flag.Name}." }];

    /// <summary>Returns the name under which the values are found.</summary>
    public string UsedName(ToolArguments arguments) => arguments.Has(OldName) ? OldName : Flag.Name;

    /// <exception cref="ToolUsageException">Both names were used.</exception>
    public void RefuseBoth(ToolArguments arguments)
    {
        if (arguments.Has(OldName) && arguments.Has(Flag.Name))
            throw new ToolUsageException($"Options --{Flag.Name} and --{OldName} cannot be specified together.");
    }

    /// <summary>Prints a notice if the old name was used. Each tool begins it with another word.</summary>
    public void PrintNotice(ToolArguments arguments, Output output, string firstWord)
    {
        if (!arguments.Has(OldName)) return;
        output.Out.WriteLine($"{firstWord} --{OldName} is deprecated and will be removed in a future version. Use --{Flag.Name} instead.");
    }
}
