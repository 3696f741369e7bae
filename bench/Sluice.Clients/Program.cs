using System.Globalization;
using ClientBenchmarks;

// Compares Sluice.Client with Confluent.Kafka in alternating runs, and prints tables for docs/expect/performance.md.
if (args is [FirstRecordComparison.ChildArgument, string client, string bootstrap, string topic])
{
    FirstRecordComparison.RunChild(client, bootstrap, topic);
    return 0;
}
int runs = 5;
if (args.Length is 0 or > 3 || (args.Length > 1 && !(int.TryParse(args[1], CultureInfo.InvariantCulture, out runs) && runs > 0)))
{
    Console.Error.WriteLine(Comparisons.Usage);
    return 2;
}
Comparisons.RunAsync(args[0], runs, args.Length > 2 ? args[2] : "").GetAwaiter().GetResult();
return 0;
