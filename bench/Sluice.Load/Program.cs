using System.Globalization;
using Sluice.Load;
using Sluice.Load.Loops;

if (args is [HostileCrowd.Argument, string port, string connections])
    return new HostileCrowd(int.Parse(port, CultureInfo.InvariantCulture)).Run(int.Parse(connections, CultureInfo.InvariantCulture));

try
{
    using var run = new LoadRun(Options.Parse(args));
    return run.Run() ? 0 : 1;
}
catch (Exception failure) when (failure is ArgumentException or FormatException or DirectoryNotFoundException)
{
    Console.Error.WriteLine(failure.Message);
    Console.Error.WriteLine(Options.Usage);
    return 2;
}
