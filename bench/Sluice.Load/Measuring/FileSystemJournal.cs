using System.Globalization;

namespace Sluice.Load.Measuring;

/// <summary>
/// Measures the CPU time of the kernel's threads that write the journals of ext4 and XFS. A server that flushes makes them work, so their
/// time counts as the server's. XFS also borrows shared workers, which count if they are named after its journal at the start or the end.
/// </summary>
internal sealed class FileSystemJournal
{
    private readonly Dictionary<string, (bool WritesJournal, double Seconds)> _before = ReadThreads();

    /// <summary>The CPU seconds since this object was created.</summary>
    public double ReadSeconds() => ReadThreads().Sum(thread =>
    {
        (bool wroteJournal, double seconds) = _before.GetValueOrDefault(thread.Key);
        return wroteJournal || thread.Value.WritesJournal ? thread.Value.Seconds - seconds : 0;
    });

    private static Dictionary<string, (bool WritesJournal, double Seconds)> ReadThreads()
    {
        Dictionary<string, (bool, double)> threads = [];
        foreach (string process in Directory.EnumerateDirectories("/proc").Where(path => char.IsAsciiDigit(Path.GetFileName(path)[0])))
        {
            try
            {
                string name = File.ReadAllText($"{process}/comm");
                bool isWorker = name.StartsWith("kworker/", StringComparison.Ordinal);
                bool writesJournal = isWorker
                    ? name.Contains("xfs-cil", StringComparison.Ordinal) || name.Contains("xfs-log", StringComparison.Ordinal)
                    : name.StartsWith("jbd2/", StringComparison.Ordinal) || name.StartsWith("xfsaild/", StringComparison.Ordinal);
                if (!isWorker && !writesJournal) continue;
                double nanoseconds = double.Parse(File.ReadAllText($"{process}/schedstat").Split(' ')[0], CultureInfo.InvariantCulture);
                threads[process] = (writesJournal, nanoseconds / 1e9);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // The process has just ended, or is hidden from this user.
            }
        }
        return threads;
    }
}
