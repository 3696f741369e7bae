using Microsoft.Extensions.Logging;
using Sluice.Configuration;
using Sluice.Connections;
using Sluice.Telemetry;

namespace Sluice.Sharing;

/// <summary>What all parts of a share consumer use.</summary>
internal sealed class ShareContext
{
    public ShareContext(ConsumerSettings settings, ClientRuntime runtime, Action<IReadOnlyList<AcknowledgeResult>>? onAcknowledged)
    {
        Settings = settings;
        // Only subscribing may create a topic. Looking for its leaders must not bring back one that was deleted.
        Runtime = runtime with { Settings = settings with { CreatesTopics = false } };
        Log = runtime.CreateLogger("Sluice.Consumer");
        Metrics = new ConsumerMetrics(settings, runtime);
        Inbox = new ShareInbox(settings, runtime);
        Results = new AcknowledgeResults(Log, onAcknowledged);
        MissedJobs = new MissedJobReport(GroupId, runtime.Losses, Log);
    }

    public ConsumerSettings Settings { get; }

    public ClientRuntime Runtime { get; }

    public ILogger Log { get; }

    public ConsumerMetrics Metrics { get; }

    public ShareInbox Inbox { get; }

    public AcknowledgeResults Results { get; }

    public MissedJobReport MissedJobs { get; }

    /// <summary>Null if the brokers decide where the group starts.</summary>
    public IShareGroupStart? Start { get; init; }

    public string GroupId => Settings.GroupId!;

    /// <summary>Some brokers accept only ids in Kafka's form.</summary>
    public string MemberId { get; } = Uuid.Read(Guid.NewGuid().ToByteArray()).ToString();

    public TimeSpan Now => Runtime.Uptime;
}
