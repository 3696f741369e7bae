using System.Buffers.Binary;
using System.Globalization;
using System.Net;

namespace Sluice.Metadata.Acls;

/// <summary>
/// The host of an ACL or of a client. Kafka compares the text in the ACL with the client's address as Java prints it. So <c>::1</c> and
/// <c>localhost</c> match no client, while <c>0:0:0:0:0:0:0:1</c> does. Here the text is read once, and checks compare numbers.
/// </summary>
internal readonly record struct AclHost
{
    public static readonly AclHost Any = new(kind: 1, 0);

    private const int AddressBytes = 16;
    private const ulong MappedIPv4 = 0xFFFF_0000_0000;
    private static readonly AclHost Nobody = new(kind: 2, 0);

    private readonly int _kind; // 0 for an address
    private readonly UInt128 _address;

    private AclHost(int kind, UInt128 address) => (_kind, _address) = (kind, address);

    /// <summary>An IPv4 address is the same host whether it has reached an IPv4 socket or an IPv6 socket.</summary>
    public static AclHost Of(IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[AddressBytes];
        address.TryWriteBytes(bytes, out int length);
        return length == AddressBytes
            ? new(kind: 0, BinaryPrimitives.ReadUInt128BigEndian(bytes))
            : new(kind: 0, MappedIPv4 | BinaryPrimitives.ReadUInt32BigEndian(bytes));
    }

    /// <summary>Reads the host of an ACL. A zone such as <c>%2</c> is ignored, because it differs from node to node.</summary>
    public static AclHost Parse(string text)
    {
        if (text == AclNames.Wildcard) return Any;
        if (text.Contains(':', StringComparison.Ordinal)) text = text.Split('%', 2)[0];
        return IPAddress.TryParse(text, out IPAddress? address) && Format(address) == text ? Of(address) : Nobody;
    }

    public static string Format(IPAddress address)
    {
        byte[] bytes = (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).GetAddressBytes();
        return bytes.Length < AddressBytes ? string.Join('.', bytes) : string.Join(
            ':', bytes.Chunk(2).Select(static pair => ((pair[0] << 8) | pair[1]).ToString("x", CultureInfo.InvariantCulture)));
    }

    public static int Compare(in AclHost x, in AclHost y) => x._kind != y._kind ? x._kind - y._kind : x._address.CompareTo(y._address);
}
