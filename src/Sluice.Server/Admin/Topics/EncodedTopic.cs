using System.Buffers.Binary;
using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;

namespace Sluice.Server.Admin.Topics;

/// <summary>
/// The bytes of one topic in a Metadata response. Listings share them until the topic changes, and their memory is counted once.
/// </summary>
internal sealed class EncodedTopic
{
    private const int BytesOfObjects = 96;

    private readonly ErrorTally _errors;
    private int _listings;

    public EncodedTopic(MetadataResponseTopic topic, short version, WireWriter scratch)
    {
        scratch.Reset();
        topic.Write(scratch, version);
        _errors.Add(topic.ErrorCode);
        foreach (MetadataResponsePartition partition in topic.Partitions) _errors.Add(partition.ErrorCode);
        Name = topic.Name!;
        Bytes = scratch.Written.ToArray();
    }

    private EncodedTopic(EncodedTopic original) => (Name, Bytes, _errors) = (original.Name, [.. original.Bytes], original._errors);

    public string Name { get; }

    public byte[] Bytes { get; }

    /// <summary>The error codes of the topic and its partitions, for the metrics.</summary>
    public ErrorTally Errors => _errors;

    /// <summary>Returns a copy with the authorized operations of one client. They are the last field before the empty tags.</summary>
    public EncodedTopic WithOperations(int operations, MetadataFormat format)
    {
        var copy = new EncodedTopic(this);
        int tagBytes = format.IsFlexible ? 1 : 0;
        BinaryPrimitives.WriteInt32BigEndian(copy.Bytes.AsSpan(Bytes.Length - tagBytes - sizeof(int)), operations);
        return copy;
    }

    public void Hold(MemoryAccount memory)
    {
        if (Interlocked.Increment(ref _listings) == 1) memory.Add(BytesOfObjects + Bytes.Length);
    }

    public void Release(MemoryAccount memory)
    {
        int left = Interlocked.Decrement(ref _listings);
        Check.That(left >= 0);
        if (left == 0) memory.Release(BytesOfObjects + Bytes.Length);
    }
}
