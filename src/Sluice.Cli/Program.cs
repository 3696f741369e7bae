using Sluice.Base.Linux.Kerberos;
using Sluice.Cli;
using Sluice.Cli.Terminals;
using Sluice.Cli.Tools;
using Sluice.Server.Settings;

if (OperatingSystem.IsLinux() && JavaOptions.FindKerberosFile(Environment.GetEnvironmentVariable(JavaOptions.Variable)) is { } path)
    KerberosCalls.UseConfigFile(path);
return CommandLine.Run(MultiCall.ToolName() is { } tool ? [tool, .. args] : args, Terminal.OfProcess());
