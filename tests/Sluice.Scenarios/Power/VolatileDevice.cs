namespace Sluice.Scenarios.Power;

/// <summary>The blocks of a disk with a write cache. Only a flush makes a write safe from a power cut. Any thread may use it.</summary>
internal sealed class VolatileDevice
{
    public const long SizeBytes = 4L << 30;
    public const int BlockBytes = 4096;

    private static readonly byte[] Zeros = new byte[BlockBytes];

    private readonly Lock _gate = new();
    private readonly Dictionary<long, byte[]> _durable = [];
    private readonly Dictionary<long, byte[]> _cached = [];
    private bool _isOff;

    public void Read(long position, Span<byte> into)
    {
        lock (_gate)
        {
            for (int at = 0; at < into.Length; at += BlockBytes)
                (_cached.GetValueOrDefault(position + at) ?? _durable.GetValueOrDefault(position + at) ?? Zeros).CopyTo(into[at..]);
        }
    }

    /// <summary>Returns false while the power is off.</summary>
    public bool TryWrite(long position, ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
        {
            for (int at = 0; at < bytes.Length && !_isOff; at += BlockBytes)
            {
                ReadOnlySpan<byte> block = bytes.Slice(at, BlockBytes);
                _cached[position + at] = block.ContainsAnyExcept((byte)0) ? block.ToArray() : Zeros;
            }
            return !_isOff;
        }
    }

    /// <summary>Returns false while the power is off, so that a process which is still running acknowledges nothing more.</summary>
    public bool TryFlush()
    {
        lock (_gate)
        {
            foreach ((long position, byte[] block) in _cached) _durable[position] = block;
            _cached.Clear();
            return !_isOff;
        }
    }

    /// <summary>Drops the cache, except for the blocks that have reached the medium by chance. Returns how many are lost.</summary>
    public int CutPower(Func<bool> survives)
    {
        lock (_gate)
        {
            int lost = 0;
            foreach ((long position, byte[] block) in _cached)
            {
                if (survives()) _durable[position] = block;
                else lost++;
            }
            _cached.Clear();
            _isOff = true;
            return lost;
        }
    }

    public void RestorePower()
    {
        lock (_gate) _isOff = false;
    }
}
