using Sluice.Cli.Commands.Contexts;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Engines.Membership;

namespace Sluice.Cli.Commands.Clusters;

/// <summary>Keeps <c>admin.properties</c> and the contexts able to find a cluster when all of its first nodes have been replaced.</summary>
internal static class BootstrapLists
{
    private const string Setting = ChosenCluster.AddressSetting;

    /// <summary>Gives new addresses to the folder's login, and to the contexts that had the same ones.</summary>
    public static void Replace(CommandRun run, ClusterFolder folder, IEnumerable<string> brokers)
    {
        Dictionary<string, string> login = folder.ReadLogin();
        string addresses = string.Join(',', brokers);
        if (login.TryGetValue(Setting, out string? old)) ReplaceInContexts(run, old, addresses);
        login[Setting] = addresses;
        folder.WriteLogin(login);
    }

    /// <summary>Takes a broker that has left out of the contexts with these addresses. Others, such as a load balancer, stay.</summary>
    /// <param name="run">The command.</param>
    /// <param name="addresses">The addresses through which the command has reached the cluster.</param>
    /// <param name="gone">The address of the broker.</param>
    /// <param name="brokers">The addresses of the brokers that are left.</param>
    public static void Forget(CommandRun run, string addresses, string gone, IEnumerable<string> brokers)
    {
        string[] old = addresses.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (!old.Contains(gone, StringComparer.OrdinalIgnoreCase)) return;
        IEnumerable<string> kept = old.Except([gone], StringComparer.OrdinalIgnoreCase);
        ReplaceInContexts(run, addresses, string.Join(',', kept.Union(brokers, StringComparer.OrdinalIgnoreCase)));
    }

    private static void ReplaceInContexts(CommandRun run, string old, string addresses)
    {
        if (old == addresses) return;
        var contexts = new ContextStore(run.Terminal.GetVariable);
        foreach (string name in contexts.List())
        {
            IReadOnlyDictionary<string, string> settings = contexts.Read(name);
            if (settings.GetValueOrDefault(Setting) != old) continue;
            contexts.Write(name, new Dictionary<string, string>(settings) { [Setting] = addresses });
            run.Say($"Updated the brokers of the context \"{name}\".");
        }
    }
}
