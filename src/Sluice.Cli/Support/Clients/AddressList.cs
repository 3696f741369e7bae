namespace Sluice.Cli.Support.Clients;

/// <summary>Reads values of <c>bootstrap.servers</c>, such as <c>kafka1:9092, PLAINTEXT://[::1]:9093</c>.</summary>
internal static class AddressList
{
    /// <summary>Returns the parts of each address without checking them. One without a colon has an empty host.</summary>
    public static IEnumerable<(string Host, string Port)> Split(string addresses) =>
        from address in addresses.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        let colon = address.LastIndexOf(':')
        select (address[..Math.Max(0, colon)].Split("://")[^1].Trim('[', ']'), address[(colon + 1)..]);

    /// <summary>True if two lists have a broker in common, as far as their texts tell.</summary>
    public static bool Overlap(string first, string second) => Normalize(first).Intersect(Normalize(second)).Any();

    private static IEnumerable<string> Normalize(string addresses) =>
        from address in Split(addresses.Trim('"', '\'', ' ').ToLowerInvariant())
        let host = address.Host is "" ? address.Port : address.Host
        let port = address.Host is "" ? "9092" : address.Port
        select $"{(host is "127.0.0.1" or "::1" ? "localhost" : host)}:{port}";
}
