using System.Collections.Concurrent;
using System.Diagnostics;
using Xunit;

namespace Sluice.OperationsTests.Monitoring;

/// <summary><c>./campaign alarms</c>: a real Prometheus watches three real nodes, which get the fault of each alarm.</summary>
[Trait("Category", "Slow")]
public sealed class AlarmCampaign(ITestOutputHelper output)
{
    private const int FirstPort = 28_000;
    private const string AllRun = "count(kafka_server_kafkaserver_brokerstate == 3) == 3";

    private readonly ConcurrentBag<string> _fired = [];
    private readonly Stopwatch _time = Stopwatch.StartNew();
    private RunningPrometheus _prometheus = null!;

    [Fact]
    public async Task Each_alarm_is_silent_until_its_fault_comes_and_ends_after_the_repair()
    {
        Assert.SkipWhen(Environment.GetEnvironmentVariable("SLUICE_ALARMS") is null, "./campaign alarms runs this.");
        ProgramResult tools = SluiceProgram.RunAs("sh", null, "-c", "command -v prometheus && ls /usr/lib*/*/faketime");
        Assert.True(tools.ExitCode == 0, "Install the packages prometheus and libfaketime.");
        string folder = Directory.CreateTempSubdirectory("sluice-alarms-").FullName;
        Report($"Prometheus is at http://127.0.0.1:{FirstPort}. If this fails, the logs stay in {folder}.");
        await RunAsync(folder);
        Assert.Equal(MonitoringFiles.Alarms.Order(StringComparer.Ordinal), _fired.Order(StringComparer.Ordinal));
        Directory.Delete(folder, recursive: true);
    }

    private async Task RunAsync(string folder)
    {
        using MonitoredNode first = new(folder, 1, FirstPort), second = new(folder, 2, FirstPort), third = new(folder, 3, FirstPort);
        MonitoredNode[] nodes = [first, second, third];
        foreach (MonitoredNode node in nodes) node.Format(nodes);
        foreach (MonitoredNode node in nodes) node.Start();
        using var prometheus = new RunningPrometheus(folder, FirstPort, nodes);
        _prometheus = prometheus;
        await prometheus.WaitForAsync(AllRun);
        await using var shop = new Shop(first.Bootstrap);
        await shop.StartAsync();

        await WatchHealthyClusterAsync();
        await Task.WhenAll(
            DisturbShopAsync(shop), FillDiskAsync(second), AgeCertificateAsync(first), SlowDownAsync(third, first), HideStoreAsync(first));
        await SpoilTopicAsync(shop, first);
        await ExpectAsync(shop.RejectMailAsync, "group='mailers'", "SluiceDeadLettersHeld");
        await shop.DeleteAsync("mails");
        await ExpectAsync(shop.StrandReminderAsync, "topic='reminders-later'", "SluiceScheduleLate");
        await shop.DeleteAsync("reminders-later");
        await BreakNodesAsync(second, third);
        foreach (MonitoredNode node in nodes[1..]) node.Start();
        await prometheus.WaitForAsync(AllRun);
        await CauseFindingsAsync(shop, third);
        await prometheus.WaitForAsync($"{AllRun} and absent(ALERTS)");
        Report("All alarms have ended.");
    }

    private async Task WatchHealthyClusterAsync()
    {
        const int Seconds = 16 * RunningPrometheus.MinuteSeconds; // longer than any alarm waits
        await _prometheus.WaitForAsync("count(sluice:group_lag) == 6 and absent(ALERTS)");
        await Task.Delay(TimeSpan.FromSeconds(Seconds));
        Assert.Equal("[]", (await _prometheus.QueryAsync($"count_over_time(ALERTS{{alertstate='firing'}}[{Seconds}s])")).ToJsonString());
        Report($"No alarm fired in {Seconds} s without faults.");
        string[] queries = [.. MonitoringFiles.ReadQueries()];
        foreach (string query in queries) Assert.True((await _prometheus.QueryAsync($"({query}) >= 0")).Count > 0, $"No data: {query}");
        Report($"All {queries.Length} queries of the dashboard have data.");
    }

    private async Task DisturbShopAsync(Shop shop)
    {
        await ExpectAsync(shop.WriteDeadLetterAsync, "topic='orders.shop.DLT'", "SluiceDeadLetters");
        await ExpectAsync(shop.Hang, "consumergroup='shop'", "SluiceGroupStuck");
        await ExpectAsync(() => shop.ClickAsync(10_001), "consumergroup='shop'", "SluiceGroupLag");
        Assert.NotEmpty(await _prometheus.QueryAsync("sum(sluice:group_lag{topic='clicks'}) == 10001"));
        await _prometheus.WaitForAsync("sum(kafka_consumergroup_lag{topic='clicks'}) == 10001");
        shop.Resume();
    }

    private async Task FillDiskAsync(MonitoredNode node)
    {
        await ExpectAsync(() => node.FillDisk(percent: 82), On(node), "SluiceDiskAlmostFull", "SluiceDiskFullWithinADay");
        node.FillDisk(percent: 0);
    }

    private async Task HideStoreAsync(MonitoredNode node)
    {
        await ExpectAsync(() => Directory.Move(node.Store, $"{node.Store}-hidden"), On(node), "SluiceTieredStorageFails");
        Directory.Move($"{node.Store}-hidden", node.Store);
    }

    private async Task SpoilTopicAsync(Shop shop, MonitoredNode node)
    {
        await ExpectAsync(shop.WriteForecastAsync, On(node), "SluiceRetentionBlocked");
        node.Damage("forecasts-0");
        await ExpectAsync(() => shop.ScrubAsync("forecasts"), On(node), "SluiceDamageFound", "SluiceDamageBeyondRepair");
        await shop.DeleteAsync("forecasts");
    }

    private async Task AgeCertificateAsync(MonitoredNode node)
    {
        await ExpectAsync(() => node.ReplaceCertificate(days: 13), On(node), "SluiceCertificateExpires");
        node.ReplaceCertificate(days: 15);
    }

    private async Task SlowDownAsync(MonitoredNode follower, MonitoredNode leader)
    {
        Task fired = ExpectAsync(static () => { }, On(leader), "SluiceSlowProduce");
        while (!fired.IsCompleted) await Task.Run(follower.Stutter);
        await fired;
    }

    private async Task BreakNodesAsync(MonitoredNode second, MonitoredNode third)
    {
        await ExpectAsync(() => second.FillDisk(percent: 100), On(second), "SluiceDiskFull");
        second.FillDisk(percent: 0);
        string gone = $"{second.SecondLogDir}-gone";
        await ExpectAsync(() => Directory.Move(second.SecondLogDir, gone), On(second), "SluiceLogDirectoryOffline");
        Directory.Move(gone, second.SecondLogDir);
        await ExpectAsync(() => second.StartWithWrongClock("-0.5"), On(second), "SluiceClockSkew");
        await ExpectAsync(() => RestartThreeTimesAsync(third), On(third), "SluiceRestartLoop");
        await ExpectAsync(third.Kill, "", "SluiceNodeDown", "SluiceOfflinePartitions", "SluiceUnderMinIsr", "SluiceUnderReplicated");
        await ExpectAsync(second.Kill, "", "SluiceNoController");
    }

    private async Task CauseFindingsAsync(Shop shop, MonitoredNode node)
    {
        string culprit = $"culprit='{node.Id}'";
        await ExpectAsync(() => shop.DrainAsync($"{node.Id}"), $"{culprit}, kind='node-drained'", "SluiceNodeWarning");
        await shop.DrainAsync("");
        await ExpectAsync(() => node.StartWithWrongClock("+900"), $"{culprit}, kind='clock-wrong'", "SluiceSickNode");
        node.Start();
    }

    private async Task RestartThreeTimesAsync(MonitoredNode node)
    {
        for (int i = 1; i <= 3; i++)
        {
            node.Start();
            await _prometheus.WaitForAsync($"changes(process_start_time_seconds{{{On(node)}}}[1d]) == {i}");
        }
        await _prometheus.WaitForAsync(AllRun);
    }

    private Task ExpectAsync(Action fault, string labels, params string[] alarms) => ExpectAsync(() => Task.Run(fault), labels, alarms);

    /// <summary>Waits until the alarms are silent, causes the fault, and waits until they fire with these labels.</summary>
    private async Task ExpectAsync(Func<Task> fault, string labels, params string[] alarms)
    {
        await _prometheus.WaitForAsync($"absent(ALERTS{{alertname=~'{string.Join('|', alarms)}'}})");
        await fault();
        foreach (string alarm in alarms)
        {
            await _prometheus.WaitForAsync($"ALERTS{{alertname='{alarm}', alertstate='firing', {labels}}}");
            string text = await _prometheus.DescribeAsync(alarm);
            Assert.DoesNotContain("<error", text, StringComparison.Ordinal);
            Report($"{alarm} fired: {text}");
            _fired.Add(alarm);
        }
    }

    private static string On(MonitoredNode node) => $"instance='{node.Instance}'";

    private void Report(string text) => output.WriteLine($"{(int)_time.Elapsed.TotalSeconds,4} s  {text}");
}
