using Sluice.Cli;
using Sluice.Cli.Terminals;
using Sluice.Cli.Tools;

return CommandLine.Run(MultiCall.ToolName() is { } tool ? [tool, .. args] : args, Terminal.OfProcess());
