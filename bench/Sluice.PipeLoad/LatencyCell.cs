using System.Diagnostics;
using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Sluice.TestKit;

namespace Sluice.PipeLoad;

/// <summary>Inserts about ten rows a second, and measures the time from sending each statement until a listener has the change.</summary>
internal static class LatencyCell
{
    private const int WarmUps = 30;
    private const int Changes = 200;

    public static async Task RunAsync(Bench bench)
    {
        bench.Source.Query("CREATE TABLE ticks (id serial PRIMARY KEY)");
        string[] command = [bench.Program, "pipe", "from-postgres", "ticks", "--database", bench.Source.Url, "--table", "ticks"];
        using var pipe = new ChildProcess([.. command, "-b", bench.Bootstrap]) { ReadyText = "Following" };
        pipe.Start();
        pipe.WaitUntilReady();

        var arrivals = Channel.CreateUnbounded<long>();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:kafka"] = bench.Bootstrap;
        builder.AddSluice();
        using IHost app = builder.Build();
        app.MapTopic("ticks.public.ticks", (Change<Tick> _) => { arrivals.Writer.TryWrite(Stopwatch.GetTimestamp()); });
        await app.StartAsync();

        await using var database = NpgsqlDataSource.Create(bench.Source.ConnectionString);
        await using NpgsqlCommand insert = database.CreateCommand("INSERT INTO ticks DEFAULT VALUES");
        List<double> timesMs = [];
        for (int change = 0; change < WarmUps + Changes; change++)
        {
            // An uneven pace can't fall in step with a timer of the pipe.
            await Task.Delay(Random.Shared.Next(50, 150));
            long start = Stopwatch.GetTimestamp();
            await insert.ExecuteNonQueryAsync();
            long end = await arrivals.Reader.ReadAsync().AsTask().WaitAsync(SluiceProgram.Patience);
            if (change >= WarmUps) timesMs.Add(Stopwatch.GetElapsedTime(start, end).TotalMilliseconds);
        }
        await app.StopAsync();
        timesMs.Sort();
        bench.Judge($"from a commit to a listener: p99 {timesMs[(Changes * 99 / 100) - 1]:0.0} ms, median", timesMs[Changes / 2], 20);
    }

    internal sealed record Tick(int Id);
}
