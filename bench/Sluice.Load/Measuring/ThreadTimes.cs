using System.Globalization;

namespace Sluice.Load.Measuring;

/// <summary>Reads the CPU seconds of each thread of a process, except for those with which Java or .NET compile.</summary>
internal static class ThreadTimes
{
    public static Dictionary<string, double> Read(int processId)
    {
        Dictionary<string, double> seconds = [];
        foreach (string thread in Directory.EnumerateDirectories($"/proc/{processId}/task"))
        {
            try
            {
                string name = File.ReadAllText($"{thread}/comm");
                if (name.Contains(" CompilerThre", StringComparison.Ordinal)) continue;
                if (name.StartsWith(".NET Tiered", StringComparison.Ordinal)) continue;

                // The ticks in "stat" are too coarse for a thread's share of a short run.
                seconds[thread] = double.Parse(File.ReadAllText($"{thread}/schedstat").Split(' ')[0], CultureInfo.InvariantCulture) / 1e9;
            }
            catch (IOException) when (!Directory.Exists(thread))
            {
                // The thread has just ended.
            }
        }
        return seconds;
    }
}
