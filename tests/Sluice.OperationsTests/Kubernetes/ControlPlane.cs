using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Sluice.Security.Tls;

namespace Sluice.OperationsTests.Kubernetes;

/// <summary>A real etcd, API server and controller manager in the <see cref="PodNetwork"/>, with a restricted namespace.</summary>
internal sealed class ControlPlane : IDisposable
{
    public const string Namespace = "shop";
    public const int Port = 6443;
    public const int Machines = 3;

    private readonly TemporaryDirectory _folder = new();
    private readonly List<ChildProcess> _programs = [];
    private readonly HttpClient _http;

    public ControlPlane()
    {
        string token = RandomNumberGenerator.GetHexString(32), server = $"https://{PodNetwork.Gateway}:{Port}";
        IssuedCertificate own = Authority.IssueNode("CN=kubernetes", PodNetwork.Gateway);
        File.WriteAllText(_folder["ca.crt"], Authority.AuthorityPem);
        File.WriteAllText(_folder["tls.crt"], own.CertificatePem);
        File.WriteAllText(_folder["tls.key"], own.KeyPem);
        using (var key = RSA.Create(2048)) File.WriteAllText(_folder["accounts.key"], key.ExportRSAPrivateKeyPem());
        File.WriteAllText(_folder["tokens"], $"{token},admin,1,system:masters");
        File.WriteAllText(_folder["config"], $$"""
            clusters: [{name: test, cluster: {server: "{{server}}", certificate-authority: ca.crt} }]
            users: [{name: test, user: {token: "{{token}}"} }]
            contexts: [{name: test, context: {cluster: test, user: test, namespace: {{Namespace}} } }]
            current-context: test
            """);
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPem(Authority.AuthorityPem);
        _http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = trust } });
        _http.BaseAddress = new Uri($"{server}/api/v1/namespaces/{Namespace}/");
        _http.DefaultRequestHeaders.Authorization = new("Bearer", token);
    }

    public DevelopmentCertificates Authority { get; } = new(DateTimeOffset.UtcNow);

    public async Task StartAsync()
    {
        // In memory, because etcd gives up on a disk that the nodes keep busy.
        Start("etcd", "--data-dir=/run/etcd");
        Start("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", $"--bind-address={PodNetwork.Gateway}", $"--secure-port={Port}",
            $"--advertise-address={PodNetwork.Gateway}", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/24",
            $"--tls-cert-file={_folder["tls.crt"]}", $"--tls-private-key-file={_folder["tls.key"]}", "--authorization-mode=RBAC",
            $"--token-auth-file={_folder["tokens"]}", $"--service-account-key-file={_folder["accounts.key"]}",
            "--service-account-issuer=https://localhost", $"--service-account-signing-key-file={_folder["accounts.key"]}");
        await Until.TrueAsync(IsReadyAsync, pauseMs: 500);
        Start("kube-controller-manager", $"--kubeconfig={_folder["config"]}", "--secure-port=0", "--leader-elect=false",
            $"--flex-volume-plugin-dir={_folder["plugins"]}", $"--root-ca-file={_folder["ca.crt"]}",
            "--controllers=statefulset,disruption,serviceaccount,garbagecollector,job,pvc-protection,root-ca-cert-publisher");
        await PostAsync("/api/v1/namespaces", Labelled(Namespace, "pod-security.kubernetes.io/enforce", "restricted"));
        for (int i = 0; i < Machines; i++)
            await PostAsync("/api/v1/nodes", Labelled($"machine-{i}", "topology.kubernetes.io/zone", $"zone-{i}"));

        static object Labelled(string name, string label, string value) =>
            new { metadata = new { name, labels = new Dictionary<string, string> { [label] = value } } };
    }

    public Task<ProgramResult> HelmAsync(params string[] arguments) => Task.Run(() =>
        SluiceProgram.RunAs("helm", ("HOME", _folder.Path), [.. arguments, $"--kubeconfig={_folder["config"]}", "--timeout=9m"]));

    public Task<JsonNode?> GetAsync(string path) => SendAsync(HttpMethod.Get, path);

    public Task<JsonNode?> PostAsync(string path, object body) => SendAsync(HttpMethod.Post, path, body);

    /// <summary>Returns null if there is no such object. Relative paths are in the namespace.</summary>
    public async Task<JsonNode?> SendAsync(HttpMethod method, string path, object? body = null)
    {
        using var request = new HttpRequestMessage(method, new Uri(path, UriKind.Relative));
        string type = method == HttpMethod.Patch ? "application/merge-patch+json" : "application/json";
        if (body is not null) request.Content = new StringContent(JsonSerializer.Serialize(body), Encoding.UTF8, type);
        using HttpResponseMessage response = await _http.SendAsync(request);
        if (response.StatusCode == HttpStatusCode.NotFound) return null;
        string text = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode ? JsonNode.Parse(text) : throw new HttpRequestException(text, null, response.StatusCode);
    }

    public void Dispose()
    {
        foreach (ChildProcess program in _programs) program.Dispose();
        _http.Dispose();
        _folder.Dispose();
    }

    private void Start(params string[] command)
    {
        _programs.Add(new ChildProcess(command));
        _programs[^1].Start();
    }

    private async Task<bool> IsReadyAsync()
    {
        foreach (ChildProcess program in _programs) program.ThrowIfFailed();
        try
        {
            return await _http.GetStringAsync(new Uri("/readyz", UriKind.Relative)) == "ok";
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
