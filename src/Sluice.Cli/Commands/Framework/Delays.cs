namespace Sluice.Cli.Commands.Framework;

/// <summary>Looks for the reason why a cluster keeps a command waiting.</summary>
internal static class Delays
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1);

    /// <summary>Returns a sentence, or nothing if all brokers seem to run.</summary>
    public static async Task<string> FindCauseAsync(IAdminClient admin)
    {
        using var limit = new CancellationTokenSource(Limit);
        try
        {
            ClusterDescription cluster = await admin.DescribeClusterAsync(limit.Token);
            return string.Join(", ", from broker in cluster.Brokers where broker.IsFenced select broker.Id) is [_, ..] down
                ? $"These brokers are down: {down}. 'sluice cluster health' shows what that affects."
                : "";
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException or ObjectDisposedException)
        {
            return "A broker doesn't respond.";
        }
    }
}
