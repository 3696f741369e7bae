using System.Runtime;
using Sluice.Base.Linux.Kerberos;
using Sluice.Cli;
using Sluice.Cli.Support.Terminals;
using Sluice.Cli.Tools;
using Sluice.Security;

if (OperatingSystem.IsLinux() && new JavaOptions(Environment.GetEnvironmentVariable(JavaOptions.Variable)).KerberosFile is { } path)
    KerberosCalls.UseConfigFile(path);

// Background collections cost more CPU time, and a command that only prints a result gains nothing from their shorter pauses.
if (args is [_, "list" or "describe", ..]) GCSettings.LatencyMode = GCLatencyMode.Batch;
return CommandLine.Run(MultiCall.ToolName() is { } tool ? [tool, .. args] : args, Terminal.OfProcess());
