using System.CommandLine;
using System.CommandLine.Invocation;
using Sluice.Cli.Commands;
using Sluice.Server.Settings;

namespace Sluice.Cli;

/// <summary>
/// Runs <c>sluice COMMAND …</c>. Kafka's tools are run as <c>sluice kafka-storage …</c> or through a link with the tool's name. They parse
/// their own arguments, because their notation and messages must be Kafka's.
/// </summary>
internal static class CommandLine
{
    /// <summary>Runs one command. Whatever it throws becomes a message and an exit code.</summary>
    /// <returns>The exit code of the process.</returns>
    public static int Run(string[] args, Output output)
    {
        try
        {
            if (MultiCall.ToolName() is { } tool) return KafkaTools.Run(tool, args, output);
            if (args.Length > 0 && KafkaTools.IsTool(args[0])) return KafkaTools.Run(args[0], args[1..], output);
            return ServerCommand.IsPlain(args) ? ServerCommand.Run(args[1], [], null, output) : RunOwn(args, output);
        }
        catch (Exception e)
        {
            return output.Fail(ErrorMessage.Of(e));
        }
    }

    private static int RunOwn(string[] args, Output output)
    {
        var root = new RootCommand("Sluice: Kafka's protocol, files and tools on .NET.")
        {
            UpCommand.Create(output),
            ServerCommand.Create(output),
            ClusterCommand.Create(output),
            VersionCommand.Create(output),
            CompletionCommand.Create(output),
        };
        foreach (Command tool in KafkaTools.Commands()) root.Add(tool);
        ParseResult parsed = root.Parse(args);
        if (parsed.Action is ParseErrorAction error)
        {
            error.ShowTypoCorrections = false;
            SuggestName(parsed, output);
        }

        var configuration = new InvocationConfiguration
        {
            Output = output.Out,
            Error = output.Error,
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = null,
        };
        try
        {
            int code = parsed.Invoke(configuration);
            return parsed.Errors.Count > 0 ? ExitCode.Usage : code;
        }
        catch (CommandFailedException e) when (e.IsUsage)
        {
            output.Fail(e.Message);
            return ExitCode.Usage;
        }
    }

    /// <summary>Only the first unknown word gets a suggestion, because the others are usually its values.</summary>
    private static void SuggestName(ParseResult parsed, Output output)
    {
        if (parsed.UnmatchedTokens is not [string word, ..]) return;
        Command command = parsed.CommandResult.Command;
        IEnumerable<string> names = command.Options.Select(static o => o.Name).Concat(command.Subcommands.Select(static c => c.Name));
        if (NearestName.Find(word, names) is { } meant) output.Fail($"'{word}' is unknown. Did you mean {meant}?");
    }
}
