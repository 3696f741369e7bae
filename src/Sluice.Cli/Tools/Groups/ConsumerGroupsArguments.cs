using Sluice.Cli.Tools.Arguments;

namespace Sluice.Cli.Tools.Groups;

/// <summary>
/// The arguments of <c>kafka-consumer-groups</c>, checked for which flags go together. Kafka's tool reads their values only while it works,
/// so a value that is repeated or is not a number is not wrong usage, but a <see cref="CommandFailedException"/>.
/// </summary>
internal sealed class ConsumerGroupsArguments
{
    public static readonly string[] Scenarios =
        ["to-offset", "to-datetime", "by-duration", "to-earliest", "to-latest", "to-current", "shift-by", "from-file"];

    private static readonly string[] Actions = ["list", "describe", "delete", "reset-offsets", "delete-offsets", "validate-regex"];

    private readonly ToolArguments _arguments;

    /// <exception cref="ToolUsageException">The flags don't go together.</exception>
    public ConsumerGroupsArguments(ToolArguments arguments, Output output)
    {
        _arguments = arguments;
        AllowOnlyWith(["members", "verbose", "offsets"], "describe");
        AllowOnlyWith(["state"], "describe", "list");
        AllowOnlyWith(["type"], "list");
        if (!Has("validate-regex")) arguments.Require("bootstrap-server");
        if (Has("describe")) CheckDescribe();
        if (Has("delete")) CheckDelete();
        if (Has("delete-offsets") && !(Has("group") && Has("topic")))
            throw new ToolUsageException("Option [delete-offsets] takes the following options: [topic], [group]");
        if (Has("reset-offsets")) CheckReset(output);
        arguments.Exclude("group", "all-groups", "list");
        arguments.Exclude("topic", "list", "describe");
        Action = Array.FindAll(Actions, Has) is [string only]
            ? only
            : throw new ToolUsageException($"Command must include exactly one action: --{string.Join(", --", Actions)}");
    }

    /// <summary>The flag that says what to do.</summary>
    public string Action { get; }

    public IReadOnlyList<string> Groups => _arguments.Values("group");

    public IReadOnlyList<string> Topics => _arguments.Values("topic");

    public bool Has(string name) => _arguments.Has(name);

    public string? Value(string name) => Read(arguments => arguments.Value(name));

    public long? Number(string name) => Read(arguments => arguments.Number<long>(name));

    /// <summary>Returns the value of a flag that may be repeated, although only the first counts.</summary>
    public string FirstValue(string name) => _arguments.Values(name)[0];

    public T Read<T>(Func<ToolArguments, T> read)
    {
        try
        {
            return read(_arguments);
        }
        catch (ToolUsageException e)
        {
            throw new CommandFailedException(e.Message);
        }
    }

    private void AllowOnlyWith(string[] flags, params string[] actions)
    {
        if (Array.Find(flags, Has) is { } flag && !actions.Any(Has))
            throw new ToolUsageException($"Option [{flag}] can only be used with --{string.Join(" or --", actions)}");
    }

    private void RequireGroups(string action)
    {
        if (!Has("group") && !Has("all-groups"))
            throw new ToolUsageException($"Option [{action}] takes one of these options: [group], [all-groups]");
    }

    private void CheckDescribe()
    {
        RequireGroups("describe");
        string[] views = ["members", "offsets", "state"];
        if (views.Count(Has) > 1)
            throw new ToolUsageException("Option [describe] takes at most one of these options: [members], [offsets], [state]");
        if (_arguments.Value("state") is not null) throw new ToolUsageException("Option [describe] does not take a value for [state]");
    }

    private void CheckDelete()
    {
        RequireGroups("delete");
        if (Has("topic"))
            throw new ToolUsageException("The consumer does not support topic-specific offset deletion from a consumer group.");
    }

    private void CheckReset(Output output)
    {
        if (Has("dry-run") && Has("execute"))
            throw new ToolUsageException("Option [reset-offsets] only accepts one of [execute] and [dry-run]");
        if (!Has("dry-run") && !Has("execute"))
            output.Error.WriteLine("WARN: No action will be performed as the --execute option is missing. Add --dry-run to say so.");
        RequireGroups("reset-offsets");
        foreach (string scenario in Scenarios) _arguments.Exclude(scenario, Scenarios);
    }
}
