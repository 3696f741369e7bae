using System.Collections.Concurrent;
using System.Text;
using Sluice.Base;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Sluice.Storage.Logs;
using Sluice.Storage.Segments;

namespace Sluice.Storage.Ages;

/// <summary>
/// Carries the <see cref="Arrivals"/> of a directory's logs, and what the <see cref="AgeClock"/> remembers, from one start to the next. The
/// file has ages as of its writing, so the time until the next start doesn't count, and a crash only makes records seem younger. Each line
/// begins with the CRC-32C of the directory's <see cref="Corruption.InventoryId"/> and the rest of the line, so none counts after
/// Apache Kafka has run. Pairs of numbers follow the line's key:
/// <code>
/// clock              | wall-clock time | age, for each lead of the clock
/// topic id:partition | end offset | age, for each mark of the log
/// </code>
/// </summary>
internal sealed class AgesFile(LogDirectory directory, AgeClock clock)
{
    public const string Name = ".sluice_ages";

    private const string ClockKey = "clock";
    private const int MaxBytes = 512 << 20;

    private readonly ConcurrentDictionary<string, string> _unopened = new(StringComparer.Ordinal); // the numbers of each key
    private long? _fileLeadMs; // how far the times of files were ahead of the running time when the last process ended
    private volatile bool _exists; // until then, a log comes from a program that has kept no ages
    private volatile bool _wasRead;

    public AgeClock Clock => clock;

    /// <summary>True once the clock remembers what it did before this start. For any lane.</summary>
    public bool WasRead => _wasRead;

    private string Path => $"{directory.Path}/{Name}";

    /// <summary>Call it when the directory has its id, and before its logs are opened. Throws <see cref="DiskException"/>.</summary>
    public void Read()
    {
        foreach (string line in NumberLine.ReadFile(directory.Disk, Path, MaxBytes).Split('\n'))
        {
            if (line.Split(' ', 3) is [var sum, var key, var numbers] && sum == SumOf($"{key} {numbers}")) _unopened[key] = numbers;
        }

        // Programs that don't keep this file write their high watermarks until they end.
        _exists = _unopened.ContainsKey(ClockKey);
        if (directory.Disk.Find(_exists ? Path : directory.HighWatermarks.Path) is { } lastWritten)
        {
            _fileLeadMs = lastWritten.ModifiedMs - clock.NowMs;
            clock.Restore(_exists ? Take(ClockKey) : [(lastWritten.ModifiedMs, 0L)]);
        }

        _wasRead = true;
    }

    /// <summary>Gives a log that is being opened its arrivals. Segments that the file doesn't cover are as old as their files.</summary>
    public void Apply(LogState state)
    {
        if (state.LogEndOffset == 0) return;
        RecordAge[] ages = [.. Take(KeyOf(state)).Select(static pair => new RecordAge(pair.Item1, pair.Item2))];
        if (ages.Length == 0 && !_exists && state.BeginsRemotely) ages = [new(state.LocalStartOffset, RecordAge.UnknownMs)];
        state.Arrivals.Restore(ages, state.LogEndOffset);
        if (state.Arrivals.EndOffset == state.LogEndOffset) return;

        long highestMs = state.Arrivals.EndOffset > 0 ? state.Arrivals.AgeMs(state.LogEndOffset) : long.MaxValue;
        long nowMs = Math.Min(clock.ExpiryTimeMs(state.Settings.RetentionMs), (clock.NowMs + _fileLeadMs) ?? 0);
        for (int i = 0; i < state.Segments.Count; i++)
        {
            LogSegment segment = state.Segments[i];
            long end = state.Segments.EndOffset(i, state.LogEndOffset);
            if (end > state.Arrivals.EndOffset)
                state.Arrivals.Note(segment.BaseOffset, end, Math.Clamp(nowMs - segment.ModifiedMs, 0, highestMs), state.LogStartOffset);
        }
    }

    /// <summary>Replaces the file by the ages of those logs that are in this directory. Throws <see cref="DiskException"/>.</summary>
    public void Write(IEnumerable<PartitionLog> logs)
    {
        var text = new StringBuilder();
        AddLine(text, ClockKey, clock.Save().SelectMany(static one => (long[])[one.WallMs, one.AgeMs]));
        foreach (PartitionLog log in logs)
        {
            RecordAge[] ages;
            using (log.Lock.EnterScope())
            {
                if (log.Directory != directory) continue;
                ages = log.State.Arrivals.List(log.LogStartOffset);
                (log.State.Arrivals.IsCut, log.State.Arrivals.HasInherited) = (false, false);
            }

            if (ages.Length > 0) AddLine(text, KeyOf(log.State), ages.SelectMany(static one => (long[])[one.EndOffset, one.AgeMs]));
        }

        _unopened.Clear(); // those replicas are gone, and may come back with other records
        _exists = true;
        NumberLine.WriteFile(directory.Disk, Path, text.ToString());
    }

    private static string KeyOf(LogState state) => $"{state.TopicId}:{NumberLine.Format(state.Partition.Partition)}";

    private (long, long)[] Take(string key) => _unopened.TryRemove(key, out string? numbers)
        ? [.. NumberLine.Parse(numbers).Chunk(2).Select(static pair => (pair[0], pair[^1]))]
        : [];

    private void AddLine(StringBuilder text, string key, IEnumerable<long> numbers)
    {
        string line = $"{key} {NumberLine.Format(numbers)}";
        text.Append(SumOf(line)).Append(' ').Append(line).Append('\n');
    }

    private string SumOf(string line) => NumberLine.Format(NumberLine.SumOf($"{directory.InventoryId} {line}"));
}
