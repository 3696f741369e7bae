using System.Diagnostics;
using System.Net;
using System.Text.Json.Nodes;
using Sluice.OperationsTests.Deployment;
using Xunit;

namespace Sluice.OperationsTests.Kubernetes;

/// <summary>
/// Runs the containers of a pod as processes, asks the probes, and reports the status. Where a kubelet would restart a container or kill
/// it, the campaign fails.
/// </summary>
internal sealed class RunningPod(ControlPlane api, Kubelet kubelet, JsonNode pod)
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false, PooledConnectionLifetime = TimeSpan.Zero });

    private readonly PodVolumes _volumes = new(api, kubelet.Folder, pod);
    private readonly JsonNode _main = pod.Items("spec.containers").Single();
    private int _network;

    public string Name { get; } = pod.Text("metadata.name");

    /// <summary>True once it is to stop.</summary>
    public bool IsDeleted { get => field || IsGone; set; }

    /// <summary>True once the API server doesn't have it any more. Its process is killed then.</summary>
    public bool IsGone { get; set; }

    public bool IsReady { get; private set; }

    private string Machine => $"machine-{Name[^1] % ControlPlane.Machines}";

    public async Task LiveAsync()
    {
        await Until.TrueAsync(async () => IsDeleted || (!kubelet.Held.Contains(Name) && await _volumes.TryCreateAsync()), pauseMs: 500);
        if (IsDeleted) return;
        await api.PostAsync($"pods/{Name}/binding", new { metadata = new { name = Name }, target = new { name = Machine } });
        _network = kubelet.Network.Connect($"{Name}.{pod.At("spec.subdomain") ?? "none"}.{ControlPlane.Namespace}.svc.cluster.local");
        foreach (JsonNode container in pod.Items("spec.initContainers")) Assert.Equal(0, await RunAsync(container));
        if (pod.Text("spec.restartPolicy") == "Never") await ReportAsync(await RunAsync(_main) == 0 ? "Succeeded" : "Failed");
        else await ServeAsync();
        kubelet.Network.Disconnect(_network);
        if (IsDeleted && !IsGone) await api.SendAsync(HttpMethod.Delete, $"pods/{Name}?gracePeriodSeconds=0");
    }

    /// <summary>Does what <c>kubectl exec</c> does, and returns the exit code.</summary>
    public Task<int> ExecuteAsync(params string[] command) => RunAsync(_main, command);

    private async Task<int> RunAsync(JsonNode container, string[]? command = null)
    {
        using ChildProcess process = Start(container, command);
        await Until.TrueAsync(() => !process.IsRunning || IsGone);
        process.Kill();
        return process.Process.ExitCode;
    }

    private ChildProcess Start(JsonNode container, string[]? command = null)
    {
        string user = $"{pod.Text("spec.securityContext.runAsUser")}:{pod.Text("spec.securityContext.runAsGroup")}";
        var process = new ChildProcess(
        [
            "bash", PodNetwork.Script, "execute", $"{_network}", user, .. TestMachine.Sources[1..], .. _volumes.MountsOf(container), "--",
            $"KUBERNETES_SERVICE_HOST={PodNetwork.Gateway}", $"KUBERNETES_SERVICE_PORT={ControlPlane.Port}",
            .. container.Items("env").Select(variable => $"{variable.Text("name")}={ValueOf(variable)}"),
            .. command ?? [.. container.Texts("command"), .. container.Texts("args")],
        ])
        { Name = Name, OnLine = Log };
        process.Start();
        return process;
    }

    private string ValueOf(JsonNode variable) => variable.Text("valueFrom.fieldRef.fieldPath") switch
    {
        "" => variable.Text("value"),
        "spec.nodeName" => Machine,
        "status.hostIP" => PodNetwork.Gateway,
        string path => pod.Text(path),
    };

    private async Task ServeAsync()
    {
        using ChildProcess node = Start(_main);
        await ReportAsync("Running");
        await await Task.WhenAny(WatchLifeAsync(node), WatchReadinessAsync());
        IsReady = false;
        if (IsGone) return;
        Log("is deleted");
        var stopping = Stopwatch.StartNew();
        if (_main.Texts("lifecycle.preStop.exec.command") is [_, ..] hook) Log($"preStop has ended with {await ExecuteAsync(hook)}");
        TimeSpan left = TimeSpan.FromSeconds(pod.Number("spec.terminationGracePeriodSeconds")) - stopping.Elapsed;
        using var grace = new CancellationTokenSource(left);
        Task stop = node.StopAsync(grace.Token);

        // A forced deletion also ends a graceful shutdown. Otherwise the old node would still answer under the name of its successor.
        await Until.TrueAsync(() => stop.IsCompleted || IsGone);
        bool isKilled = !stop.IsCompleted;
        if (isKilled) node.Kill();
        await stop;
        Assert.True(isKilled || node.Process.ExitCode == 0, $"{node}");
    }

    private async Task WatchLifeAsync(ChildProcess node)
    {
        JsonNode probe = _main["startupProbe"]!;
        for (int failures = 0; !IsDeleted; await PauseAsync(probe))
        {
            node.ThrowIfFailed();
            if (await AskAsync(probe) is not { } problem) (probe, failures) = (_main["livenessProbe"]!, 0);
            else Assert.True(++failures < probe.Number("failureThreshold"), $"{Name} is not alive: {problem}");
            await _volumes.RenewAsync();
        }
    }

    private async Task WatchReadinessAsync()
    {
        JsonNode probe = _main["readinessProbe"]!;
        string? logged = "";
        for (int failures = 0; !IsDeleted; await PauseAsync(probe))
        {
            string? problem = await AskAsync(probe);
            if (problem != logged) Log($"readiness: {problem ?? "ready"}");
            logged = problem;
            failures = problem is null ? 0 : failures + 1;
            bool isReady = problem is null || (IsReady && failures < probe.Number("failureThreshold"));
            if (isReady == IsReady || IsDeleted) continue;
            IsReady = isReady;
            await ReportAsync("Running");
        }
    }

    private async Task PauseAsync(JsonNode probe)
    {
        for (int i = 0; i < probe.Number("periodSeconds") * 10 && !IsDeleted; i++) await Task.Delay(100);
    }

    /// <summary>Returns why the probe has failed, or null.</summary>
    private async Task<string?> AskAsync(JsonNode probe)
    {
        int port = _main.Items("ports").Single(named => named.Text("name") == probe.Text("httpGet.port")).Number("containerPort");
        var page = new Uri($"http://{PodNetwork.AddressOf(_network)}:{port}{probe.Text("httpGet.path")}");
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(probe.Number("timeoutSeconds")));
        try
        {
            using HttpResponseMessage response = await Http.GetAsync(page, limit.Token);
            return response.IsSuccessStatusCode ? null : (await response.Content.ReadAsStringAsync()).TrimEnd();
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return e.Message;
        }
    }

    private async Task ReportAsync(string phase)
    {
        object[] conditions = [new { type = "Ready", status = $"{IsReady}", lastTransitionTime = DateTime.UtcNow }];
        var change = new { metadata = new { uid = pod.Text("metadata.uid") }, status = new { phase, conditions } };
        try
        {
            await api.SendAsync(HttpMethod.Patch, $"pods/{Name}/status", change);
        }
        catch (HttpRequestException e) when (e.StatusCode == HttpStatusCode.Conflict)
        {
            // Another pod has the name by now.
        }
    }

    private void Log(string line) => kubelet.Log($"{Name} {line}");
}
