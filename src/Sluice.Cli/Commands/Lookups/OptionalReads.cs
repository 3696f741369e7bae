using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Support.Terminals;

namespace Sluice.Cli.Commands.Lookups;

/// <summary>
/// Reads what a result can do without, such as sizes. People look at a cluster most when a broker is down, and then the client would wait
/// a minute for it.
/// </summary>
internal static class OptionalReads
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    /// <summary>Returns null, after a warning, if the cluster refuses or takes too long.</summary>
    /// <param name="run">Gets the warning.</param>
    /// <param name="what">What is read, such as "sizes".</param>
    /// <param name="read">Reads it.</param>
    public static async Task<T?> TryReadAsync<T>(this CommandRun run, string what, Func<CancellationToken, Task<T>> read)
        where T : class?
    {
        using var limit = new CancellationTokenSource(Limit);
        try
        {
            return await read(limit.Token);
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException)
        {
            run.Warn($"The {what} are left out. {Explain(e)}");
            return null;
        }
    }

    /// <summary>Says why a read with this limit has failed.</summary>
    public static string Explain(Exception failure) =>
        Failures.Explain(failure)?.Message ?? $"The cluster has not answered within {HumanText.FormatDuration(Limit)}.";
}
