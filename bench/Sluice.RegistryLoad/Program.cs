using System.Globalization;
using Sluice.RegistryLoad;
using Sluice.TestKit;

// Measures the CPU time of "sluice registry" for loading its topic, and for look-ups by id beside an empty page of Kestrel.
// dotnet run -c Release --project bench/Sluice.RegistryLoad -- [VERSIONS [LOOK-UPS [PROGRAM]]]
if (args is [EmptyPage.Argument]) await EmptyPage.ServeAsync();
else await new RegistryRun(Number(0, 100_000), Number(1, 200_000), args.ElementAtOrDefault(2) ?? SluiceProgram.Path).RunAsync();

int Number(int index, int otherwise) => index < args.Length ? int.Parse(args[index], CultureInfo.InvariantCulture) : otherwise;
