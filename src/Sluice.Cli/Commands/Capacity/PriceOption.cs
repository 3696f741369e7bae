using System.CommandLine;
using System.Globalization;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Engines.Costs;

namespace Sluice.Cli.Commands.Capacity;

/// <summary><c>--price</c>, of <c>capacity</c> and <c>doctor</c>. It overrides the variable, which overrides the defaults.</summary>
internal sealed class PriceOption : Option<string[]>
{
    private const string Variable = "SLUICE_PRICES";
    private const double MostPrice = 1e9;

    public PriceOption()
        : base("--price")
    {
        var usual = new Prices();
        HelpName = "NAME=PRICE";
        Description = $"Prices, with commas. Default: {Variable}, then transfer={usual.Transfer} (a GiB between zones), disk={usual.Disk} "
            + $"and store={usual.Store} (a GiB for a month), put={usual.Put} and get={usual.Get} (a million), currency={usual.Currency}.";
    }

    public Prices Read(CommandRun run) =>
        Apply(Apply(new Prices(), Variable, [run.Terminal.GetVariable(Variable) ?? ""]), Name, run.Get(this) ?? []);

    private static Prices Apply(Prices prices, string origin, string[] lists)
    {
        IEnumerable<string> pairs =
            lists.SelectMany(static list => list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));
        foreach ((string name, string text) in InputText.ParsePairs(origin, pairs))
        {
            prices = name switch
            {
                "transfer" => prices with { Transfer = Parse() },
                "disk" => prices with { Disk = Parse() },
                "store" => prices with { Store = Parse() },
                "put" => prices with { Put = Parse() },
                "get" => prices with { Get = Parse() },
                "currency" => prices with { Currency = text.Length > 0 ? text : throw Refuse("write a name, such as EUR") },
                _ => throw Refuse("the names are transfer, disk, store, put, get and currency"),
            };

            double Parse() =>
                double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double price) && price is >= 0 and <= MostPrice
                    ? price
                    : throw Refuse($"write a number from 0 to {MostPrice:N0}, such as 0.02");

            CommandFailedException Refuse(string advice) => CommandFailedException.Usage($"{origin} {name}={text}: {advice}.");
        }
        return prices;
    }
}
