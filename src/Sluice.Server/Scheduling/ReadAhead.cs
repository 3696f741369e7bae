using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Coordination.Scheduling;
using Sluice.Protocol;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Records;

namespace Sluice.Server.Scheduling;

/// <summary>
/// Reads the pending records of one partition from its log. Records with random due times lie in many different batches, and a batch can
/// only be read as a whole. So whenever a batch is read for one record, its other records that are due soon are kept too.
/// Owned by the scheduler's lane.
/// </summary>
internal sealed class ReadAhead(ScheduleLog log, MemoryAccount memory) : IDisposable
{
    private const int MaxPlannedBytes = 8 << 20;
    private const int HorizonMs = 30_000;

    /// <summary>
    /// Each record is kept as an uncompressed batch of its own. A length of 0 marks a record that is wanted but not read yet.
    /// </summary>
    private readonly Dictionary<long, (int Start, int Length)> _places = [];

    private readonly BoundedBuffer _batches = new(int.MaxValue);
    private (long DueMs, long Origin) _lastPlanned;
    private long _wantedBytes;
    private long _countedBytes;
    private long _limitBytes;

    /// <summary>The codec of the last batch that was read. The leader compresses its own batches as the producers do.</summary>
    public CompressionType Codec { get; private set; }

    /// <summary>Returns a reader that stands on the record in a batch from <see cref="Read"/>.</summary>
    public static RecordReader Open(ReadOnlySpan<byte> batch)
    {
        Check.That(RecordBatchHeader.TryRead(batch, out RecordBatchHeader header));
        var record = new RecordReader(in header, batch[RecordBatchHeader.Size..]);
        Check.That(record.Read());
        return record;
    }

    /// <summary>Announces the due records that will be read next, and plans ahead if the last plan ends before them.</summary>
    public void WantDue(List<PendingRecord> due, PendingTable pending, long timeMs)
    {
        if (due[^1].Rank.CompareTo(_lastPlanned) > 0 || _wantedBytes > _limitBytes)
        {
            Dispose();
            long budget = Math.Clamp((memory.LimitBytes(MemoryNeed.Optional) - memory.UsedBytes) / 2, 0, MaxPlannedBytes);
            foreach (PendingRecord record in pending.InDueOrder(timeMs + HorizonMs))
            {
                if (_wantedBytes + record.Bytes > budget) break;
                Add(record);
                _lastPlanned = record.Rank;
            }

            _limitBytes = 2 * _wantedBytes;
        }

        Want(due);
    }

    /// <summary>Announces records that will be read next, so that each of their batches is read only once.</summary>
    public void Want(List<PendingRecord> records)
    {
        if (_wantedBytes > _limitBytes) Dispose();
        foreach (PendingRecord record in records) Add(record);
        memory.Add(_wantedBytes - _countedBytes);
        _countedBytes = _wantedBytes;
    }

    /// <summary>Gives back the memory, unless records that were planned are still to come.</summary>
    public void ReleaseIfIdle(long nextDueMs)
    {
        if (_places.Count > 0 && nextDueMs > _lastPlanned.DueMs) Dispose();
    }

    /// <summary>Returns the record at an offset as a batch of its own, which is valid until the next call.</summary>
    public ErrorCode Read(long location, out ReadOnlySpan<byte> batch)
    {
        batch = default;
        _places.TryAdd(location, default);
        if (_places[location].Length == 0 && log.ReadBatch(location, KeepWanted) is var error and not ErrorCode.None) return error;

        (int start, int length) = _places[location];
        if (length == 0) return ErrorCode.OffsetOutOfRange;
        batch = _batches.Written.Slice(start, length);
        return ErrorCode.None;
    }

    /// <summary>Forgets all records. The object can be used again afterwards.</summary>
    public void Dispose()
    {
        _places.Clear();
        _places.TrimExcess();
        _batches.Dispose();
        memory.Release(_countedBytes);
        (_lastPlanned, _wantedBytes, _countedBytes, _limitBytes) = (default, 0, 0, 0);
    }

    private void Add(in PendingRecord record)
    {
        if (_places.TryAdd(record.Location, default)) _wantedBytes += record.Bytes;
    }

    private void KeepWanted(in RecordBatchHeader batch, RecordReader records)
    {
        Codec = batch.Codec;
        var settings = new RecordBatchSettings();
        using var builder = new RecordBatchBuilder(in settings);
        while (records.Read())
        {
            if (!_places.TryGetValue(records.Offset, out (int Start, int Length) place) || place.Length > 0) continue;
            int start = _batches.Length;
            builder.Reset(in settings);
            builder.AppendAt(0, records.Timestamp, in records);
            Check.That(builder.TryBuild(_batches));
            _places[records.Offset] = (start, _batches.Length - start);
        }
    }
}
