using Sluice.Cli.Hosting.Images;
using Sluice.Cli.Support.Terminals;

namespace Sluice.Cli.Commands.Images;

/// <summary>Lets only one of the brokers on a ZooKeeper begin a cluster. A broker that has data always starts, and never waits.</summary>
internal static class OnlyBroker
{
    /// <summary>Without this file, a container that is restarted again and again would begin its cluster when the other pauses.</summary>
    private const string RefusedFile = "/opt/kafka/.second-broker";

    /// <summary>Kafka's sessions last 18 s, and ZooKeeper ends them at its next tick.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(22);
    private static readonly TimeSpan SessionTimeout = TimeSpan.FromSeconds(6);

    /// <summary>Returns what the node holds while it runs, or null if its settings name no ZooKeeper.</summary>
    public static IDisposable? Require(ImagePlan plan, IEnumerable<string> folders, Output output, StopSignals signals)
    {
        if (plan.ZooKeeper is not { } setting) return null;
        bool isNew = !folders.Any(static folder => File.Exists($"{folder}/meta.properties"));
        var refusal = new CommandFailedException($"This is one of several brokers on {setting.Value}, and each would become a cluster "
            + $"of its own, because Kafka 4 and Sluice don't use ZooKeeper. {SeveralBrokers.DescribeCure(setting.Origin)}");
        if (isNew && File.Exists(RefusedFile)) throw refusal;
        var stop = new TaskCompletionSource();
        signals.OnStop(() => stop.TrySetResult());
        var claim = new ZooKeeperClaim(setting.Value, isNew, Patience, SessionTimeout, output.Warn);
        if (!isNew || Task.WaitAny(stop.Task, claim.HasRival) == 0 || !claim.HasRival.Result) return claim;
        claim.Dispose();
        try
        {
            File.WriteAllText(RefusedFile, "");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A read-only container asks again at each start.
        }
        throw refusal;
    }
}
