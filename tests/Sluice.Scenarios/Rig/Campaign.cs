using System.Collections.Concurrent;
using System.Diagnostics;

namespace Sluice.Scenarios.Rig;

/// <summary>
/// What all campaigns have in common. One reads its options, begins, and hands over all that must not outlive it. After a failure, the
/// files of its nodes stay.
/// </summary>
internal sealed class Campaign(string kind, string[] words) : CampaignOptions(kind, words)
{
    private readonly ConcurrentStack<Action> _cleanups = [];

    public bool HasFailed { get; private set; }

    public void Begin() => Console.WriteLine($"repeat: {EndReading()}");

    /// <summary>Begins with a network of its own. That takes a second process, and only there does this call return.</summary>
    /// <returns>A folder for all files.</returns>
    public string BeginIsolated(bool keepsFiles = false)
    {
        EndReading();
        Needs.Root();
        Needs.Linux("ip", "unshare", "nsenter");
        if (!NodeNetwork.IsIsolated)
        {
            using Process isolated = NodeNetwork.StartIsolated();
            Defer(isolated.Kill);
            isolated.WaitForExit();
            Environment.Exit(isolated.ExitCode);
        }
        Begin();
        string folder = Directory.CreateTempSubdirectory("sluice-campaign-").FullName;
        Console.WriteLine($"files: {folder}");
        Defer(() =>
        {
            if (!HasFailed && !keepsFiles) Directory.Delete(folder, recursive: true);
        });
        return folder;
    }

    /// <summary>Runs an action when the part ends, or on SIGINT or SIGTERM. The last comes first.</summary>
    public void Defer(Action cleanup) => _cleanups.Push(cleanup);

    /// <summary>Defers the disposal of something.</summary>
    public T Own<T>(T thing)
        where T : IDisposable
    {
        Defer(() =>
        {
            if (HasFailed && thing is ProcessCluster cluster) Console.WriteLine($"logs: {string.Join(' ', cluster.KeepFiles())}");
            thing.Dispose();
        });
        return thing;
    }

    /// <summary>Fails the campaign if there are problems. It goes on.</summary>
    public void Report(params IReadOnlyCollection<string> problems)
    {
        const int Most = Scenarios.Program.MostProblems;
        foreach (string problem in problems.Take(Most)) Console.WriteLine($"FAILED: {problem}");
        if (problems.Count > Most) Console.WriteLine($"and {problems.Count - Most} more problems");
        HasFailed |= problems.Count > 0;
    }

    /// <summary>Plays the campaign or a part of it. An exception is a failure that ends only this part.</summary>
    public async Task PlayAsync(Func<Task> part)
    {
        int earlier = _cleanups.Count;
        try
        {
            await part();
        }
        catch (Exception failure) when (failure is not RefusalException)
        {
            Report(failure.ToString());
        }
        finally
        {
            CleanUp(earlier);
        }
    }

    public void CleanUp(int left = 0)
    {
        lock (_cleanups)
        {
            while (_cleanups.Count > left && _cleanups.TryPop(out Action? cleanup)) cleanup();
        }
    }
}
