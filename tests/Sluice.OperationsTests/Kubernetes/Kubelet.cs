using System.Collections.Concurrent;
using System.Text.Json.Nodes;

namespace Sluice.OperationsTests.Kubernetes;

/// <summary>Plays the scheduler and the kubelets of all machines: each pod of the API server gets a <see cref="RunningPod"/>.</summary>
internal sealed class Kubelet(ControlPlane api) : IAsyncDisposable
{
    /// <summary>The test outside of the namespaces passes these lines on.</summary>
    private static readonly TextWriter Output =
        TextWriter.Synchronized(new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true });

    private readonly ConcurrentDictionary<string, (RunningPod Pod, Task Life)> _pods = new();
    private volatile bool _isDisposed;

    public TemporaryDirectory Folder { get; } = new();

    public PodNetwork Network { get; } = new();

    /// <summary>Ends early only if something has gone wrong in a pod.</summary>
    public Task Work { get; private set; } = Task.CompletedTask;

    /// <summary>The pods that don't start, as if their images were still being pulled.</summary>
    public IReadOnlyList<string> Held { get; set; } = [];

    /// <summary>What all containers have printed, and what has happened to them.</summary>
    public ConcurrentQueue<string> Lines { get; } = new();

    public void Start() => Work = Task.Run(WatchAsync);

    public RunningPod? Find(string name) =>
        _pods.Values.Select(static entry => entry.Pod).FirstOrDefault(pod => pod.Name == name && !pod.IsGone);

    public int Count(string text) => Lines.Count(line => line.Contains(text, StringComparison.Ordinal));

    public void Log(string line)
    {
        Lines.Enqueue(line);
        Output.WriteLine($"{DateTime.UtcNow:HH:mm:ss} {line}");
    }

    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        await Work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach ((RunningPod pod, _) in _pods.Values) pod.IsGone = true;
        await Task.WhenAll(_pods.Values.Select(static entry => entry.Life)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Folder.Dispose();
    }

    private async Task WatchAsync()
    {
        for (; !_isDisposed; await Task.Delay(500))
        {
            var listed = (await api.GetAsync("pods")).Items("items").ToDictionary(static pod => pod.Text("metadata.uid"));
            foreach ((string uid, (RunningPod pod, Task life)) in _pods)
            {
                pod.IsGone = !listed.TryGetValue(uid, out JsonNode? current);
                pod.IsDeleted = pod.IsGone || current.At("metadata.deletionTimestamp") is not null;
                if (life.IsCompleted) await life;
            }
            foreach ((string uid, JsonNode manifest) in listed.Where(pod => !_pods.ContainsKey(pod.Key)))
            {
                var pod = new RunningPod(api, this, manifest);
                _pods[uid] = (pod, Task.Run(pod.LiveAsync));
            }
        }
    }
}
