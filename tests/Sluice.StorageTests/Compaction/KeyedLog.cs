using System.Text;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Records;
using Sluice.Storage.Compaction;
using Sluice.Storage.Disks;
using Sluice.Storage.Logs;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Compaction;

/// <summary>A log with keys, which tests can compact. Each call of <see cref="Write"/> makes a batch.</summary>
internal sealed class KeyedLog : IDisposable
{
    public const long Now = LogFixture.Now;
    public static readonly CompactionLimits Roomy = new(1 << 20, 0.9, 1 << 16);

    private static readonly LogSettings Compacted = new()
    {
        IsCompact = true, IsDelete = false, VerifyTransactions = false, MinCleanableDirtyRatio = 0, IndexIntervalBytes = 100,
    };

    public KeyedLog(Func<LogSettings, LogSettings>? change = null, IDisk? disk = null, string root = "/data") =>
        Fixture = new LogFixture(change is null ? Compacted : change(Compacted), disk, root);

    public LogFixture Fixture { get; }

    public PartitionLog Log => Fixture.Log;

    /// <summary>
    /// Appends a batch. Each record is written as <c>key=value</c>; <c>key</c> alone is a tombstone, and <c>=value</c> has no key.
    /// </summary>
    public long Write(params string[] records) => Write(new RecordBatchSettings(), records);

    public long Write(CompressionType codec, params string[] records) => Write(new RecordBatchSettings { Codec = codec }, records);

    public long Write(long producerId, int sequence, params string[] records) => Write(
        new RecordBatchSettings { ProducerId = producerId, ProducerEpoch = 0, BaseSequence = sequence }, records);

    public long WriteInTransaction(long producerId, int sequence, params string[] records) => Write(
        new RecordBatchSettings { ProducerId = producerId, ProducerEpoch = 0, BaseSequence = sequence, IsTransactional = true }, records);

    public long End(long producerId, bool isCommit) => Append(Batch.Marker(producerId, 0, isCommit), AppendOrigin.Coordinator);

    public long Write(in RecordBatchSettings settings, params string[] records)
    {
        using var builder = new RecordBatchBuilder(in settings);
        foreach (string record in records)
        {
            string[] parts = record.Split('=');
            builder.Append(Now, parts[0].Length == 0 ? null : Bytes(parts[0]), parts.Length == 1 ? null : Bytes(parts[1]));
        }

        return Append(NativeBatch.From(builder.Build()), AppendOrigin.Client);
    }

    /// <summary>Begins a new segment, and flushes the log as a node does then.</summary>
    public void Roll()
    {
        Log.Roll(Now);
        Flush();
    }

    public void Flush()
    {
        if (Log.BeginFlush(Log.LogEndOffset) is not { } work) return;
        work.Run();
        Log.CompleteFlush(work);
    }

    /// <summary>Begins a new segment and compacts everything before it. Returns how the round ended.</summary>
    public CompactionStep Compact(long nowMs = Now, CompactionLimits? limits = null, Action? beforeReplace = null)
    {
        Roll();
        return CompactOnly(nowMs, limits, beforeReplace);
    }

    public CompactionStep CompactOnly(long nowMs = Now, CompactionLimits? limits = null, Action? beforeReplace = null, long aheadMs = 0)
    {
        using LogCompaction? compaction = Log.BeginCompaction(limits ?? Roomy, nowMs, nowMs - aheadMs, keepsMarkers: false);
        if (compaction is null) return CompactionStep.Done;
        while (true)
        {
            CompactionStep step = compaction.Advance();
            Problem = compaction.Problem;
            if (step == CompactionStep.Replace)
            {
                beforeReplace?.Invoke();
                compaction.ReplaceSegments();
            }
            else if (step != CompactionStep.Continue)
            {
                return step;
            }
        }
    }

    public string? Problem { get; private set; }

    /// <summary>All records as <c>offset:key=value</c>, without control records.</summary>
    public string Records()
    {
        var found = new List<string>();
        byte[] bytes = Fixture.ReadAll();
        using var scratch = new BoundedBuffer(1 << 20);
        for (int at = 0; RecordBatchView.TryRead(bytes.AsSpan(at), out RecordBatchView batch); at += batch.Header.TotalSize)
        {
            Assert.True(batch.ChecksumIsValid);
            if (batch.Header.IsControl) continue;
            Assert.Equal(CodecStatus.Ok, batch.OpenRecords(scratch, out RecordReader records));
            while (records.Read())
            {
                string value = records.ValueIsNull ? "" : $"={Encoding.UTF8.GetString(records.Value)}";
                found.Add($"{records.Offset}:{Encoding.UTF8.GetString(records.Key)}{value}");
            }
        }

        return string.Join(' ', found);
    }

    public void Dispose() => Fixture.Dispose();

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private long Append(BatchAppend batch, AppendOrigin origin)
    {
        BatchAppend[] batches = Fixture.Append(origin, batch);
        Assert.Equal(ErrorCode.None, batches[0].Error);
        Log.UpdateHighWatermark(Log.LogEndOffset);
        return batches[0].BaseOffset;
    }
}
