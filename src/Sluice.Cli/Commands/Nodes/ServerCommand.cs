using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Hosting;
using Sluice.Cli.Support.Terminals;

namespace Sluice.Cli.Commands.Nodes;

/// <summary><c>sluice server FILE</c>: starts a node with the settings of Kafka's <c>server.properties</c>.</summary>
internal static class ServerCommand
{
    /// <summary>If this is set, the node stops when its input ends. <see cref="NodeProcess"/> needs that on Windows.</summary>
    public const string UntilEofVariable = "SLUICE_UNTIL_EOF";

    private const string Name = "server";

    public static Command Create(Output output)
    {
        var file = new Argument<string>("FILE") { Description = "Kafka's server.properties." };
        var overrides = new Option<string[]>("--override")
        {
            HelpName = "NAME=VALUE", Description = "A setting that wins over KAFKA_… variables and the file. May be repeated.",
        };
        Option<string?> logLevel = LogLevelOption.Create();
        var command = new DocumentedCommand(
            Name, "Starts a node with a server.properties. Its directories must be formatted (kafka-storage format).")
        {
            Arguments = { file },
            Options = { overrides, logLevel },
            Examples =
            [
                new("Start a node", "sluice server server.properties"),
                new("Start it with another setting", "sluice server server.properties --override num.partitions=6"),
            ],
        };
        command.SetAction(parsed => Run(parsed.GetValue(file)!, parsed.GetValue(overrides) ?? [], parsed.GetValue(logLevel), output));
        return command;
    }

    /// <summary>True for <c>server FILE</c> and nothing else, which can start without the command-line parser, and so sooner.</summary>
    public static bool IsPlain(string[] args) => args is [Name, [not ('-' or '@' or '[' or '/'), ..]]
        or [Name, ['/', not '?', _, ..]];

    /// <summary>Runs the node until it has stopped.</summary>
    /// <returns>The exit code of the process.</returns>
    public static int Run(string file, string[] overrides, string? logLevel, Output output)
    {
        StartProfile.Begin();
        StopSignals signals = StopSignals.Listen();
        if (Environment.GetEnvironmentVariable(UntilEofVariable) is not null) signals.StopAtEndOf(Console.OpenStandardInput());
        var run = new BrokerRun(signals, LogLevels.Choose(logLevel, Environment.GetEnvironmentVariable), output)
        {
            // The container image sets this to the words of Kafka's log for which other programs wait.
            Hints = Environment.GetEnvironmentVariable("SLUICE_READY_TEXT") is { } text ? [text] : [],
        };
        return run.Run(file, overrides);
    }
}
