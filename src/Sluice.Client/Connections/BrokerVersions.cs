using Sluice.Protocol.Messages;

namespace Sluice.Connections;

/// <summary>The versions of each API that a broker has. Immutable.</summary>
internal sealed class BrokerVersions
{
    private readonly Dictionary<short, (short Lowest, short Highest)> _ranges = [];

    public BrokerVersions(IEnumerable<ApiVersionsResponseApiKey> ranges)
    {
        foreach (ApiVersionsResponseApiKey range in ranges) _ranges[range.ApiKey] = (range.MinVersion, range.MaxVersion);
    }

    /// <summary>Nothing is known yet, so that only ApiVersions can be asked for.</summary>
    public static BrokerVersions Unknown { get; } =
        new([new ApiVersionsResponseApiKey { ApiKey = (short)ApiKey.ApiVersions, MinVersion = 0, MaxVersion = short.MaxValue }]);

    /// <summary>True if the connection leads to the listener of a controller.</summary>
    public bool IsOfController => Has(ApiKey.BrokerHeartbeat) && !Has(ApiKey.Metadata);

    /// <summary>Returns true if there is a version that this client and the broker have.</summary>
    public bool Has(ApiKey key, short lowestVersion = 0) => Find(key, short.MaxValue) is { } version && version >= lowestVersion;

    /// <summary>Returns the highest version that this client and the broker have, up to a limit.</summary>
    /// <exception cref="KafkaException">There is none.</exception>
    public short Choose(ApiKey key, short highest, BrokerAddress address) =>
        Find(key, highest) ?? throw ClientErrors.UnsupportedApi(address, key);

    public IReadOnlyList<ApiVersionRange> Describe() =>
        [.. _ranges.Select(static one => new ApiVersionRange(one.Key, one.Value.Lowest, one.Value.Highest))];

    private short? Find(ApiKey key, short highest)
    {
        if (!_ranges.TryGetValue((short)key, out (short Lowest, short Highest) range)) return null;
        if (!MessageCatalog.TryGet(key, out ApiInfo? api)) return null;
        short version = Math.Min(Math.Min(range.Highest, api.HighestVersion), highest);
        return version >= range.Lowest && version >= api.LowestVersion ? version : null;
    }
}
