using System.Globalization;

namespace Sluice.Cli.Engines.Costs;

/// <summary>What a cloud charges. The defaults are list prices of AWS, for gp3 and S3 Standard.</summary>
internal sealed record Prices
{
    /// <summary>A GiB between two zones: the sender's and the receiver's fee together.</summary>
    public double Transfer { get; init; } = 0.02;

    /// <summary>A GiB of disk for a month.</summary>
    public double Disk { get; init; } = 0.08;

    /// <summary>A GiB in the object store for a month.</summary>
    public double Store { get; init; } = 0.023;

    /// <summary>A million PUT or LIST requests.</summary>
    public double Put { get; init; } = 5;

    /// <summary>A million GET requests.</summary>
    public double Get { get; init; } = 0.4;

    /// <summary>Only a label: nothing is converted.</summary>
    public string Currency { get; init; } = "USD";

    public string Format(double money) => $"{money.ToString(money < 10 ? "N2" : "N0", CultureInfo.InvariantCulture)} {Currency}";
}
