using System.Diagnostics;
using Sluice;
using Sluice.TestKit;

namespace StreamsLoad;

/// <summary>A process that runs a job. It is watched only from outside, so all engines are measured in the same way.</summary>
internal sealed class Worker(Job job, params string[] command) : ChildProcess([.. command, .. job.Arguments])
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    /// <summary>The highest resident memory, with the pages of mapped files.</summary>
    public long PeakMiB
    {
        get
        {
            Process.Refresh();
            return Process.PeakWorkingSet64 >> 20;
        }
    }

    public double CpuSeconds => Process.TotalProcessorTime.TotalSeconds;

    public static Worker OfDotNet(Job job, string engine) =>
        new(job, Path.Combine(AppContext.BaseDirectory, "Sluice.StreamsLoad"), "worker", engine) { OnLine = Console.Error.WriteLine };

    /// <summary>Notes the CPU time at each new commit, until enough records are committed or some time after the first commit.</summary>
    public async Task<List<(long Records, double CpuSeconds)>> WatchAsync(KafkaClient client, long records, TimeSpan limit)
    {
        List<(long Records, double CpuSeconds)> samples = [(0, 0)];
        var running = new Stopwatch();
        var stalled = Stopwatch.StartNew();
        while (samples[^1].Records < records && running.Elapsed < limit)
        {
            await Task.Delay(25);
            long committed = (await client.ReadOffsetsAsync(job.Application)).Values.Sum();
            ThrowIfFailed();
            if (stalled.Elapsed > Patience) throw new TimeoutException($"{job.Application} commits nothing. {this}");
            if (committed == samples[^1].Records) continue;

            samples.Add((committed, CpuSeconds));
            running.Start();
            stalled.Restart();
        }
        return samples;
    }

    public Task EndAsync()
    {
        Process.StandardInput.Close();
        return Process.WaitForExitAsync().WaitAsync(Patience);
    }
}
