using System.Collections.Immutable;
using System.Net;
using Sluice.Metadata.Images;

namespace Sluice.Metadata.Quotas;

/// <summary>The quotas of a cluster, arranged so that those of one client are found quickly. Immutable.</summary>
public sealed class QuotaRules
{
    /// <summary>The rules of a cluster without quotas.</summary>
    public static readonly QuotaRules None = new(
        ImmutableSortedDictionary<QuotaEntity, ImmutableSortedDictionary<string, double>>.Empty);

    /// <summary>Higher than any rate, but still good to calculate with.</summary>
    private const double Unlimited = 1e18;

    private static readonly string[] Keys = ["producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate"];

    /// <summary>
    /// The limits of each <see cref="QuotaKind"/> by user and client id. Null stands for the default, and an empty string for none.
    /// </summary>
    private readonly Dictionary<(string? User, string? ClientId), double>[] _ofClients = [[], [], [], []];

    private readonly Dictionary<IPAddress, double> _ofAddresses = [];
    private readonly Dictionary<string, double> _ofHosts = [];
    private readonly double _ofOtherAddresses = double.PositiveInfinity;

    /// <summary>Identifies these rules without keeping them alive, because they can take megabytes.</summary>
    public object Identity { get; } = new();

    public QuotaRules(ImmutableSortedDictionary<QuotaEntity, ImmutableSortedDictionary<string, double>> quotas)
    {
        foreach ((QuotaEntity entity, ImmutableSortedDictionary<string, double> values) in quotas)
        {
            string? user = "";
            string? clientId = "";
            foreach ((string type, string? name) in entity.Parts)
            {
                if (type == QuotaEntity.User) user = name;
                else if (type == QuotaEntity.ClientId) clientId = name;
                else if (!values.TryGetValue("connection_creation_rate", out double rate)) continue;
                else if (name is null) _ofOtherAddresses = rate;
                else if (IPAddress.TryParse(name, out IPAddress? address)) _ofAddresses[Plain(address)] = rate;
                else _ofHosts[name] = rate;
            }
            if (user is { Length: 0 } && clientId is { Length: 0 }) continue;
            for (int kind = 0; kind < Keys.Length; kind++)
            {
                if (!values.TryGetValue(Keys[kind], out double limit)) continue;
                _ofClients[kind][(user, clientId)] = limit < Unlimited ? limit : Unlimited; // also for NaN
                LimitsClients = true;
            }
        }
    }

    /// <summary>The names of the hosts that have a connection quota.</summary>
    public IEnumerable<string> Hosts => _ofHosts.Keys;

    /// <summary>True if there is any quota for users or client ids.</summary>
    public bool LimitsClients { get; }

    /// <summary>
    /// Returns the quota that applies to a client, or null. As in Kafka, a quota of the user comes before one of the client id, a quota of
    /// both comes before both, and a name comes before a default. A client without an id is limited by the quotas of users only.
    /// </summary>
    public QuotaLimit? Find(QuotaKind kind, string user, string clientId)
    {
        Dictionary<(string? User, string? ClientId), double> limits = _ofClients[(int)kind];
        if (limits.Count == 0) return null;
        bool hasId = clientId.Length > 0;
        double limit;
        if (hasId && (limits.TryGetValue((user, clientId), out limit) || limits.TryGetValue((user, null), out limit)))
            return new(new(user, clientId), limit);
        if (limits.TryGetValue((user, ""), out limit)) return new(new(user, ""), limit);
        if (hasId && (limits.TryGetValue((null, clientId), out limit) || limits.TryGetValue((null, null), out limit)))
            return new(new(user, clientId), limit);
        if (limits.TryGetValue((null, ""), out limit)) return new(new(user, ""), limit);
        if (hasId && (limits.TryGetValue(("", clientId), out limit) || limits.TryGetValue(("", null), out limit)))
            return new(new("", clientId), limit);
        return null;
    }

    /// <summary>
    /// Returns how many connections per second an address may open, or infinity. Its own quota comes before that of one of its
    /// <paramref name="names"/>.
    /// </summary>
    public double ConnectionsPerSecond(IPAddress address, IEnumerable<string>? names = null)
    {
        if (_ofAddresses.TryGetValue(Plain(address), out double rate)) return rate;
        foreach (string name in names ?? [])
            if (_ofHosts.TryGetValue(name, out rate)) return rate;
        return _ofOtherAddresses;
    }

    /// <summary>A listener for IPv6 sees IPv4 addresses in another form.</summary>
    private static IPAddress Plain(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
}
