using Sluice.Cli.Commands.Lookups;

namespace Sluice.Cli.Commands.Consuming;

/// <summary>Notices that the end of a plan can't be reached any more. A consumer would wait for a deleted topic for ever.</summary>
internal sealed class TopicWatch(IAdminClient admin, TopicDescription[] topics)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <summary>Runs until <paramref name="end"/> is canceled. If a topic or the cluster is gone, it cancels that and throws.</summary>
    public async Task RunAsync(CancellationTokenSource end)
    {
        try
        {
            while (true)
            {
                await Task.Delay(Pause, end.Token);
                TopicDescription[] now = await admin.FindTopicsAsync(topics.Select(static topic => topic.Name)).WaitAsync(end.Token);
                if (now.ExceptBy(topics.Select(static topic => topic.Id), static topic => topic.Id).FirstOrDefault() is { } other)
                    throw CommandFailedException.NotFound($"The topic \"{other.Name}\" was deleted and created again while it was read.");
            }
        }
        finally
        {
            await end.CancelAsync();
        }
    }
}
