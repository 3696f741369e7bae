using System.Text.RegularExpressions;
using Sluice.Base.Text;

namespace Sluice.Cli.Support.Clients;

/// <summary>Recognizes the names under which people and other programs give the address of a cluster or a schema registry.</summary>
internal static partial class AddressNames
{
    public const string Setting = "bootstrap.servers";
    public const string OfLibrdkafka = "metadata.broker.list";
    public const string OfRpk = "brokers";

    /// <summary>True for a setting that no client knows, but that was probably meant to choose the cluster.</summary>
    public static bool SeemsToNameCluster(string name, string value)
    {
        // A file for a shell has "export NAME=VALUE".
        string words = Normalize(name == "export" ? value.Split('=')[0] : name);
        return name != Setting && (ClusterWords().IsMatch(words) || NearestName.Find(words, [Setting, OfLibrdkafka, OfRpk]) is not null);
    }

    /// <summary>The same for the schema registry.</summary>
    public static bool SeemsToNameRegistry(string name) => !RegistryProperties.IsOwn(name)
        && (RegistryWords().IsMatch(Normalize(name)) || NearestName.Find(name, [RegistryProperties.Url]) is not null);

    private static string Normalize(string name) => Gap().Replace(name.ToLowerInvariant(), ".").Trim('.');

    [GeneratedRegex("[^a-z0-9]+")]
    private static partial Regex Gap();

    [GeneratedRegex(@"(?:bootstrap(?:\.?(?:server|url|address|host)s?)?|broker(?:s|\.?list|\.urls?)|zookeeper(?:\.connect)?)\z"
        + @"|\A(?:kafka\.|admin\.)?(?:b|broker|host|hostname|port|server|seed|addr|address|url|endpoint|cluster|context|profile)s?\z")]
    private static partial Regex ClusterWords();

    [GeneratedRegex(@"registry(?:\.?(?:url|host|address)s?)?\z")]
    private static partial Regex RegistryWords();
}
