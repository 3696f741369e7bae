using System.Net;
using Sluice.Cli.Support.Terminals;

namespace Sluice.Cli.Commands.Clusters;

/// <summary>Warns of names for new nodes that don't resolve. It is only a warning, because the nodes may use another resolver.</summary>
internal static class HostLookup
{
    public static async Task WarnOfUnknownAsync(Terminal terminal, IEnumerable<string> hosts)
    {
        string[] names = [.. hosts.Distinct().Where(static host => !IPAddress.TryParse(host, out _))];
        bool[] areKnown = await Task.WhenAll(names.Select(terminal.ResolvesAsync));
        foreach (string name in names.Where((_, index) => !areKnown[index]))
        {
            terminal.Warn($"The name {name} does not resolve on this machine. Check its spelling: "
                + "clients and the other nodes will look for the new node under that name.");
        }
    }
}
