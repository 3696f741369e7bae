using System.Globalization;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests;

/// <summary>Schedules letters in the topic "later", which delivers to "orders". Each letter is also the id of its record.</summary>
internal static class ScheduledLetters
{
    public const string Schedule = "later", Target = "orders", TargetSetting = "sluice.schedule.target";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static Task CreateScheduleAsync(this TestCluster cluster) => cluster.Client.Admin.CreateTopicAsync(
        Schedule, 1, configs: new Dictionary<string, string> { [TargetSetting] = Target }, cancellationToken: Token);

    public static Task ScheduleAsync(this TestCluster cluster, string letters, DateTimeOffset dueAt) => WriteAsync(
        cluster, letters, letter => new Headers()
            .Add("sluice-deliver-at", dueAt.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture))
            .Add("sluice-schedule-id", letter));

    public static Task CancelAsync(this TestCluster cluster, string letters) =>
        WriteAsync(cluster, letters, static letter => new Headers().Add("sluice-schedule-cancel", letter));

    /// <summary>Starts the delivery, or pauses it with null.</summary>
    public static async Task SetTargetAsync(this TestCluster cluster, string? target)
    {
        ConfigChange change = target is null ? ConfigChange.Reset(TargetSetting) : ConfigChange.Set(TargetSetting, target);
        await cluster.Client.Admin.AlterConfigAsync(ConfigTarget.Topic(Schedule), [change], false, Token);
        await cluster.WaitForBrokersAsync(Token);
    }

    public static async Task<long> FindScheduleOffsetAsync(this TestCluster cluster, OffsetSpec at) =>
        (await cluster.Client.Admin.ListOffsetsAsync([new(Schedule, 0)], at, cancellationToken: Token))[0].EnsureSuccess().Offset;

    /// <summary>Writes so much that is no longer needed that the leader soon moves the pending records to the end of the log.</summary>
    public static async Task WasteSpaceAsync(this TestCluster cluster)
    {
        Headers padded = new Headers().Add("sluice-schedule-cancel", "nothing").Add("padding", new byte[400_000]);
        await WriteAsync(cluster, "???", _ => padded);
    }

    /// <summary>Lets time pass until the leader has deleted all records that the schedule topic has now.</summary>
    public static async Task AdvanceUntilTrimmedAsync(this TestCluster cluster)
    {
        long end = await cluster.FindScheduleOffsetAsync(OffsetSpec.Latest);
        await cluster.WasteSpaceAsync();
        for (int minutes = 0; await cluster.FindScheduleOffsetAsync(OffsetSpec.Earliest) < end; minutes++)
        {
            Assert.True(minutes < 8, "The schedule topic was not trimmed.");
            await cluster.AdvanceAsync(TimeSpan.FromMinutes(1), Token);
        }
    }

    /// <summary>Lets time pass until a little after <paramref name="time"/>, and returns the delivered letters, sorted.</summary>
    public static async Task<string> ReadDeliveredAsync(this TestCluster cluster, DateTimeOffset time)
    {
        TimeSpan left = time - cluster.Time.GetUtcNow();
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(Math.Max(0, left.TotalSeconds) + 10), Token);
        var records = await cluster.Topic(Target).ReadAsync<string>(Token);
        return string.Concat(records.Select(static one => one.Value).Order(StringComparer.Ordinal));
    }

    private static async Task WriteAsync(TestCluster cluster, string letters, Func<string, Headers> createHeaders)
    {
        await using var producer = cluster.Client.CreateProducer<string, string>();
        foreach (string letter in letters.Select(char.ToString))
            await producer.ProduceAsync(new(Schedule, "key", letter) { Headers = createHeaders(letter) }, Token);
    }
}
