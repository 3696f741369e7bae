using System.Globalization;
using Sluice.Load;
using Sluice.Load.Loops;

if (args is [HostileCrowd.Argument, .. string[] numbers, string variesHellos])
{
    int[] parsed = Array.ConvertAll(numbers, number => int.Parse(number, CultureInfo.InvariantCulture));
    return new HostileCrowd(port: parsed[0], addresses: parsed[1], bool.Parse(variesHellos)).Run(connections: parsed[2]);
}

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
