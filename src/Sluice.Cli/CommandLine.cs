using System.CommandLine;
using System.CommandLine.Invocation;
using Sluice.Base.Transports.Sockets;
using Sluice.Cli.Commands;
using Sluice.Cli.Terminals;
using Sluice.Cli.Tools;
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
    public static int Run(string[] args, Terminal terminal)
    {
        // This must come before the first socket, even one that only finds a free port. It is not meant for clients.
        if (args is ["up" or "server" or "kafka-server-start" or "kafka-server-start.sh", ..]) SocketsTransport.CompleteInline();
        int code = ExitCode.Ok;
        try
        {
            code = args.Length > 0 && KafkaTools.IsTool(args[0]) ? KafkaTools.Run(args[0], args[1..], terminal)
                : ServerCommand.IsPlain(args) ? ServerCommand.Run(args[1], [], null, terminal)
                : RunOwn(args, terminal);
        }
        catch (Exception e)
        {
            bool isWanted = e is OutputClosedException || (e is OperationCanceledException && terminal.Signal != 0);
            if (!isWanted) code = terminal.Fail(ErrorMessage.Of(e));
        }
        return terminal.Signal == 0 ? code : ExitCode.Signalled + terminal.Signal;
    }

    private static int RunOwn(string[] args, Terminal output)
    {
        var root = new RootCommand("Sluice: Kafka's protocol, files and tools on .NET.")
        {
            UpCommand.Create(output),
            ServerCommand.Create(output),
            ClusterCommand.Create(output),
            VersionCommand.Create(output),
            CompletionCommand.Create(output),
        };
        foreach (Command tool in KafkaTools.DescribeCommands()) root.Add(tool);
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
