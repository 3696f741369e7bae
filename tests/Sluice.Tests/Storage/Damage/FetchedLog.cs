using Sluice.Storage.Logs;

namespace Sluice.Tests.Storage.Damage;

/// <summary>Reads a log as fetches do: what is missing is loaded, and then they try again.</summary>
internal static class FetchedLog
{
    public static LogRead Fetch(this PartitionLog log, long offset, long? upperOffset = null)
    {
        for (ColdBytes? loaded = null; ;)
        {
            LogRead read = log.ReadCached(offset, 1, wholeFirstBatch: true, upperOffset ?? log.LogEndOffset, nowMs: 0, loaded);
            if (read.Cold is not { } cold) return read;
            cold.Read(new byte[64 << 10]);
            loaded = cold;
        }
    }

    public static bool CanRead(this PartitionLog log, long offset, long? upperOffset = null)
    {
        LogRead read = log.Fetch(offset, upperOffset);
        read.Region?.File.Dispose();
        return read.Error == ErrorCode.None && read.Region is not null;
    }
}
