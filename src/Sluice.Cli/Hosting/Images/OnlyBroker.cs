using Sluice.Cli.Support.Terminals;
using Sluice.Server.Settings;

namespace Sluice.Cli.Hosting.Images;

/// <summary>Lets only one of the brokers on a ZooKeeper begin a cluster. A broker that has data always starts, and never waits.</summary>
/// <param name="refusedFile">Without it, a container that is restarted again and again would begin when the other pauses.</param>
/// <param name="patience">How long to wait for ZooKeeper, and for another broker to leave it.</param>
/// <param name="timeout">That of the session with ZooKeeper.</param>
internal sealed class OnlyBroker(string refusedFile, TimeSpan patience, TimeSpan timeout)
{
    /// <summary>Kafka's sessions last 18 s, and ZooKeeper ends them at its next tick.</summary>
    private static readonly OnlyBroker OfImage = new("/opt/kafka/.second-broker", TimeSpan.FromSeconds(22), TimeSpan.FromSeconds(6));

    /// <summary>Returns what the node holds while it runs, or null if it is not a container's or has no ZooKeeper.</summary>
    public static IDisposable? Require(ImagePlan? plan, IEnumerable<string> folders, Output output, StopSignals signals)
    {
        if (plan?.ZooKeeper is not { } setting) return null;
        var stop = new TaskCompletionSource();
        signals.OnStop(() => stop.TrySetResult());
        return OfImage.Claim(setting, folders, output.Warn, stop.Task);
    }

    /// <exception cref="CommandFailedException">The broker is new, and not the only one.</exception>
    public IDisposable Claim(RawSetting setting, IEnumerable<string> folders, Action<string> warn, Task stop)
    {
        bool isNew = !folders.Any(HasLog);
        if (isNew && File.Exists(refusedFile)) throw Refuse(setting, "Sluice");
        var claim = new ZooKeeperClaim(setting.Value, isNew, patience, timeout, warn);
        if (!isNew || Task.WaitAny(stop, claim.HasRival) == 0 || !claim.HasRival.Result) return claim;
        claim.Dispose();

        // A broker of Kafka is most likely the one that this replaces, so the next start asks again.
        if (claim.IsRivalKafka) throw Refuse(setting, "Kafka");
        try
        {
            File.WriteAllText(refusedFile, "");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A read-only container asks again at each start.
        }
        throw Refuse(setting, "Sluice");
    }

    /// <summary>Scripts format before the first start, so only a segment shows that a node has run.</summary>
    private static bool HasLog(string folder)
    {
        try
        {
            return Directory.EnumerateFiles(folder, "0*.log", new EnumerationOptions { RecurseSubdirectories = true }).Any();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e is not DirectoryNotFoundException; // The node explains a bad disk better.
        }
    }

    private CommandFailedException Refuse(RawSetting setting, string rival)
    {
        string cure = File.Exists(refusedFile)
            ? $"delete {refusedFile}, which keeps this refusal, or recreate this container (docker compose up --force-recreate)"
            : "start this one again";
        return new($"Another broker of {rival} was found on {setting.Value}, and this one would become a cluster of its own, because "
            + $"Kafka 4 and Sluice don't use ZooKeeper. To replace the other broker, stop it, and then {cure}. "
            + SeveralBrokers.DescribeCure(setting.Origin));
    }
}
