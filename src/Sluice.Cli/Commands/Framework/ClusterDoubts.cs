using Sluice.Cli.Commands.Contexts;
using Sluice.Cli.Support.Clients;

namespace Sluice.Cli.Commands.Framework;

/// <summary>Finds signs that the user means another cluster than the one that a command is about to use.</summary>
internal static class ClusterDoubts
{
    public const string Advice = "Name the cluster with -b HOST:PORT or --context NAME.";

    /// <summary>Slips for Sluice's variable, and those of other programs. Following them would redirect scripts that work today.</summary>
    private static readonly string[] UnreadVariables =
    [
        "SLUICE_BOOTSTRAP_SERVERS", "SLUICE_BROKERS", "SLUICE_BROKER", "SLUICE_BOOTSTRAP", "SLUICE_PROFILE",
        "RPK_BROKERS", "REDPANDA_BROKERS", "RPK_PROFILE",
        "KAFKA_BROKERS", "KAFKA_BOOTSTRAP_SERVERS", "KAFKA_BOOTSTRAP_SERVER", "BOOTSTRAP_SERVERS", "KCAT_CONFIG", "KAFKACAT_CONFIG",
    ];

    /// <summary>For settings that have no address. It throws if one of them was meant as that, and is not the address in use.</summary>
    public static void RefuseUnknownAddress(IReadOnlyDictionary<string, string> settings, ChosenCluster cluster)
    {
        foreach ((string name, string value) in settings)
        {
            if (!AddressNames.SeemsToNameCluster(name, value) || AddressList.Overlap(value, cluster.Address)) continue;
            throw CommandFailedException.Usage($"\"{name}\" seems to name a cluster, but is no setting. "
                + $"Without it, the command would use {cluster.Describe()}.\nWrite {AddressNames.Setting}=HOST:PORT, or use -b HOST:PORT.");
        }
    }

    /// <summary>The same for the schema registry.</summary>
    public static void RefuseUnknownRegistry(IEnumerable<string> names)
    {
        if (names.FirstOrDefault(AddressNames.SeemsToNameRegistry) is { } name)
            throw CommandFailedException.Usage($"\"{name}\" seems to name a schema registry, but is no setting.\nUse --registry URL.");
    }

    /// <summary>The file's address would win, and that cluster would get the context's secrets.</summary>
    public static void RefuseFileOfOtherCluster(string addressOfFile, string context, ContextStore store)
    {
        if (store.Read(context).GetValueOrDefault(AddressNames.Setting) is not { } own || AddressList.Overlap(own, addressOfFile)) return;
        throw CommandFailedException.Usage(
            $"The context \"{context}\" is {own}, but the file of --command-config names {addressOfFile}.\nChoose one with -b HOST:PORT.");
    }

    /// <summary>For a command line that names no cluster. Returns a sentence if a variable names another one, or null.</summary>
    public static string? FindInVariables(ChosenCluster cluster, Func<string, string?> getVariable)
    {
        string? context = getVariable(ContextStore.Variable);
        if (cluster.Origin == ChosenCluster.AddressVariable)
        {
            if (string.IsNullOrEmpty(context)) return null;
            var store = new ContextStore(getVariable);
            string ofContext = store.Has(context) ? store.Read(context).GetValueOrDefault(AddressNames.Setting, "") : "";
            if (AddressList.Overlap(ofContext, cluster.Address)) return null;
            return $"{ContextStore.Variable} names \"{context}\", but the cluster in use is {cluster.Describe()}.";
        }
        if (!string.IsNullOrEmpty(context) && !HasSlip(cluster, getVariable)) return null;
        string? unread = ListUnread(cluster, getVariable).FirstOrDefault();
        return unread is null
            ? null
            : $"{unread} is set, but Sluice's variable is {ChosenCluster.AddressVariable}. The cluster in use is {cluster.Describe()}.";
    }

    /// <summary>True if a misspelt variable that can only be meant for Sluice names another cluster.</summary>
    public static bool HasSlip(ChosenCluster cluster, Func<string, string?> getVariable) =>
        ListUnread(cluster, getVariable).Any(static name => name.StartsWith("SLUICE_", StringComparison.Ordinal));

    private static IEnumerable<string> ListUnread(ChosenCluster cluster, Func<string, string?> getVariable) =>
        UnreadVariables.Where(name => getVariable(name) is { Length: > 0 } value && !AddressList.Overlap(value, cluster.Address));
}
