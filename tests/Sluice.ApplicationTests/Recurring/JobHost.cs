using System.Text;
using Microsoft.Extensions.Hosting;
using Sluice.ApplicationTests.Hosts;
using Sluice.Hosting.Lifetime;
using Sluice.Hosting.Recurring;
using Sluice.Testing;

namespace Sluice.ApplicationTests.Recurring;

/// <summary>A host that never starts, so that a test can poll for its daily job. The job is due in about twelve hours.</summary>
public abstract class JobHost : TestHost
{
    protected const string Marks = "reports.recurring-marks";

    protected TestCluster Cluster { get; private set; } = null!;

    protected DateTimeOffset Due { get; private set; }

    private protected LogLines Log { get; } = new();

    private protected HostedClient Client => Get<HostedClient>();

    protected async Task PrepareAsync()
    {
        Cluster = await UseClusterAsync(configure: static options =>
            options.ScheduleTopic("later", "reports", 1).ScheduleTopic("later-2", "reports", 1));
        DateTimeOffset later = Cluster.Time.GetUtcNow().AddHours(12);
        Due = new DateTimeOffset(later.Date.AddHours(later.Hour), TimeSpan.Zero);
        Builder.AddSluice();
    }

    protected async Task<string> ListPendingAsync(string topic = "later") => string.Join(
        ' ',
        from record in (await Cluster.Client.Admin.ListScheduledAsync(topic, null, Token)).Records
        select Encoding.UTF8.GetString(record.Value!));

    /// <param name="beforeSetUp">Runs in each poll until the scheduler is set up.</param>
    private protected JobScheduler CreateScheduler(
        string message, string topic = "later", Func<CancellationToken, Task>? beforeSetUp = null)
    {
        return new("job", new JobSchedule($"0 {Due.Hour} * * *", TimeZoneInfo.Utc, topic), SerializeAsync, Client, Log);

        async Task<JobMessage> SerializeAsync(string target, CancellationToken token)
        {
            if (beforeSetUp is not null) await beforeSetUp(token);
            return await JobMessage.CreateAsync("job", message, Client.Options.Serdes, target, token);
        }
    }
}
