using System.Globalization;
using Sluice.Load;
using Sluice.Load.Loops;
using Sluice.Load.Reports;

if (args is [HostileCrowd.Argument, .. string[] numbers, string variesHellos])
{
    int[] parsed = Array.ConvertAll(numbers, number => int.Parse(number, CultureInfo.InvariantCulture));
    return new HostileCrowd(port: parsed[0], addresses: parsed[1], bool.Parse(variesHellos)).Run(connections: parsed[2]);
}

if (args.Contains("--help"))
{
    Console.WriteLine(Options.Usage);
    return 0;
}

try
{
    var options = Options.Parse(args);
    if (options.EarlierRuns.Count > 0)
    {
        Summary.Read(options.EarlierRuns.Select(File.ReadAllLines)).Report(Console.Out, options.Chart);
        return 0;
    }
    using var run = new LoadRun(options);
    return run.Run() ? 0 : 1;
}
catch (Exception failure) when (failure is ArgumentException or FormatException or IOException or UnauthorizedAccessException)
{
    Console.Error.WriteLine(failure.Message);
    Console.Error.WriteLine(Options.Usage);
    return 2;
}
