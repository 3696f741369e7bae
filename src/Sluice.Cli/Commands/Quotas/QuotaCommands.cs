using System.CommandLine;

namespace Sluice.Cli.Commands.Quotas;

/// <summary><c>sluice quota</c>.</summary>
internal static class QuotaCommands
{
    public static Command Create() => new("quota", "Shows and changes how much clients may use.")
    {
        new QuotaList(), new QuotaSet(), new QuotaUnset(),
    };
}
