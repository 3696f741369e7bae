using System.Text.Json.Nodes;
using Xunit;

namespace Sluice.OperationsTests.Kubernetes;

/// <summary>The release "kafka" in a Kubernetes of its own, and what its operator can do.</summary>
internal sealed class Installation : IAsyncDisposable
{
    public const string Domain = $"kafka-nodes.{ControlPlane.Namespace}.svc.cluster.local";

    private readonly List<string> _values = ["image.repository=sluice"];

    public Installation() => Kubelet = new Kubelet(Api);

    public ControlPlane Api { get; } = new();

    public Kubelet Kubelet { get; }

    /// <summary>Runs steps, but ends as soon as the work beside them fails.</summary>
    public static async Task BesideAsync(Task work, Task steps)
    {
        await await Task.WhenAny(work, steps);
        await steps;
    }

    public static Task RunAsync(Func<Installation, Task> scenario) => PodNetwork.IsolateAsync(async () =>
    {
        await using var installation = new Installation();
        await installation.Api.StartAsync();
        installation.Kubelet.Start();
        await BesideAsync(installation.Kubelet.Work, scenario(installation));
    });

    /// <summary>The addresses of Services lead nowhere here, so clients begin with the names of pods.</summary>
    public static KafkaClient Connect(int port, params (string Name, string Value)[] settings)
    {
        var config = new ClientConfig();
        config.Set("bootstrap.servers", string.Join(',', Enumerable.Range(0, 3).Select(id => $"kafka-broker-{id}.{Domain}:{port}")));
        foreach ((string name, string value) in settings) config.Set(name, value);
        return new KafkaClient(config);
    }

    /// <summary>Installs or upgrades with the values so far and these, and waits until all pods are current and ready.</summary>
    public async Task UpgradeAsync(params string[] values)
    {
        ProgramResult result = await TryUpgradeAsync(values);
        Assert.True(result.ExitCode == 0, $"{result}");
        _values.AddRange(values);
        await SettleAsync();
    }

    public Task<ProgramResult> TryUpgradeAsync(params string[] values)
    {
        Kubelet.Log($"== helm upgrade --install {string.Join(' ', values)}");
        return Api.HelmAsync(
            ["upgrade", "--install", "kafka", ChartTests.Chart, .. _values.Concat(values).Select(value => $"--set={value}")]);
    }

    public async Task HelmAsync(string command)
    {
        Kubelet.Log($"== helm {command}");
        ProgramResult result = await Api.HelmAsync(command, "kafka");
        Assert.True(result.ExitCode == 0, $"{result}");
    }

    public Task SettleAsync() => Until.TrueAsync(
        async () => (await Api.GetAsync($"/apis/apps/v1/namespaces/{ControlPlane.Namespace}/statefulsets")).Items("items").All(IsSettled),
        pauseMs: 500);

    /// <summary>Kills a pod and takes its volume. Returns when a new pod has its name.</summary>
    public async Task LoseVolumeAsync(string pod)
    {
        Kubelet.Log($"== {pod} loses its volume");
        RunningPod? former = Kubelet.Find(pod);
        await Api.SendAsync(HttpMethod.Delete, $"persistentvolumeclaims/data-{pod}");
        await Api.SendAsync(HttpMethod.Delete, $"pods/{pod}?gracePeriodSeconds=0");
        await Until.TrueAsync(() => Kubelet.Find(pod) is { } next && next != former);
    }

    /// <summary>Asks whether the disruption budget would let the pod go.</summary>
    public async Task<bool> MayEvictAsync(string name)
    {
        try
        {
            var eviction = new { apiVersion = "policy/v1", kind = "Eviction", metadata = new { name } };
            return await Api.PostAsync($"pods/{name}/eviction?dryRun=All", eviction) is not null;
        }
        catch (HttpRequestException e) when (e.StatusCode == System.Net.HttpStatusCode.TooManyRequests)
        {
            return false;
        }
    }

    public async Task SetSecretAsync(string name, params (string Key, string Value)[] files)
    {
        var secret = new { metadata = new { name }, stringData = files.ToDictionary() };
        if (await Api.SendAsync(HttpMethod.Put, $"secrets/{name}", secret) is null) await Api.PostAsync("secrets", secret);
    }

    public async ValueTask DisposeAsync()
    {
        await Kubelet.DisposeAsync();
        Api.Dispose();
    }

    private static bool IsSettled(JsonNode set) => set.Number("status.observedGeneration") == set.Number("metadata.generation")
        && Array.TrueForAll(
            ["replicas", "readyReplicas", "updatedReplicas"], count => set["status"].Number(count) == set.Number("spec.replicas"));
}
