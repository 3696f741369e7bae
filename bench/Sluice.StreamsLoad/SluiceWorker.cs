using System.IO.Hashing;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Sluice.Streams;

namespace StreamsLoad;

/// <summary>The workloads with Sluice.Streams and its defaults.</summary>
internal static class SluiceWorker
{
    public static async Task RunAsync(Job job)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddSimpleConsole(console => console.SingleLine = true).SetMinimumLevel(LogLevel.Warning);
        builder.AddSluice(configure: config => config.BootstrapServers = job.Bootstrap);
        using IHost host = builder.Build();
        host.MapStreams(job.Application, streams => Build(streams, job), options =>
        {
            options.StateDirectory = job.StateDirectory;
            options.Concurrency = job.Concurrency;
            options.Consumer.SessionTimeoutMs = 6000; // A restart after a kill waits for this.
            if (job.IsOnDisk) options.UseSqlite();
        });
        await host.StartAsync();
        await Task.WhenAny(Job.WaitForEndAsync(), host.WaitForShutdownAsync());
        await host.StopAsync();
    }

    private static void Build(StreamsBuilder streams, Job job)
    {
        var grace = TimeSpan.FromMilliseconds(Job.GraceMs);
        switch (job.Workload)
        {
            case "count":
                streams.From<string, string>("events").GroupByKey()
                    .Window(TimeWindows.Tumbling(TimeSpan.FromMilliseconds(Job.WindowMs), grace)).Count("counts").To(job.Output);
                break;
            case "join":
                streams.From<string, string>("left")
                    .Join("pairs", streams.From<string, string>("right"), TimeSpan.FromMilliseconds(Job.JoinMs), grace)
                    .Select(pair => pair.Left + pair.Right).To(job.Output);
                break;
            case "handler":
                streams.From<string, long>(job.OwnInput).Process<long>("sums", async (value, sum) =>
                {
                    await Task.Delay(SlowHandler.DelayMs);
                    sum.Value += value;
                }).To(job.Output);
                break;
            case "history":
                streams.From<string, string>(job.OwnInput).GroupBy("by-user", user => user)
                    .Window(TimeWindows.Session(TimeSpan.FromMilliseconds(History.GapMs), TimeSpan.FromMilliseconds(History.GraceMs)))
                    .Count("sessions").WhenClosed().SelectKey((session, _) => session.Key).To(job.Output);
                break;
            default:
                streams.From<long, long>("lookups").LeftJoin(streams.Table<long, byte[]>("rows"))
                    .Select(pair => (long)XxHash3.HashToUInt64(pair.Right)).To(job.Output);
                break;
        }
    }
}
