using System.Text;
using System.Text.Json.Nodes;

namespace Sluice.OperationsTests.Kubernetes;

/// <summary>The volumes of a pod, as folders. That of a claim lasts as long as the claim.</summary>
internal sealed class PodVolumes(ControlPlane api, TemporaryDirectory root, JsonNode pod)
{
    private readonly Dictionary<string, string> _folders = [];

    /// <summary>Returns false while a claim is missing or being deleted.</summary>
    public async Task<bool> TryCreateAsync()
    {
        foreach (JsonNode volume in pod.Items("spec.volumes"))
        {
            JsonNode? owner = volume.At("persistentVolumeClaim.claimName") is { } claim
                ? await api.GetAsync($"persistentvolumeclaims/{claim}")
                : pod;
            if (owner is null || owner.At("metadata.deletionTimestamp") is not null) return false;
            string folder = _folders[volume.Text("name")] = root[$"{owner.Text("metadata.uid")}-{volume.Text("name")}"];
            SluiceProgram.Succeed("install", "-d", "-m", "2775", "-g", pod.Text("spec.securityContext.fsGroup"), folder);
            if (owner != pod) SluiceProgram.Succeed("install", "-d", "-m", "700", $"{folder}/lost+found");
        }
        await RenewAsync();
        return true;
    }

    public async Task RenewAsync()
    {
        foreach (JsonNode volume in pod.Items("spec.volumes"))
        {
            foreach (JsonNode source in volume.Items("projected.sources").Append(volume))
            {
                foreach ((string name, string content) in await ReadAsync(source))
                {
                    string folder = _folders[volume.Text("name")];
                    await File.WriteAllTextAsync($"{folder}.new", content);
                    File.Move($"{folder}.new", $"{folder}/{name}", overwrite: true);
                }
            }
        }
    }

    /// <summary>Returns the mounts of a container, as pods.sh takes them.</summary>
    public IEnumerable<string> MountsOf(JsonNode container) => container.Items("volumeMounts").Select(mount =>
        $"{_folders[mount.Text("name")]}:{mount.Text("mountPath")}:{(mount.Text("readOnly") == "true" ? "ro" : "rw")}");

    private async Task<IEnumerable<(string Name, string Content)>> ReadAsync(JsonNode source)
    {
        if (source.At("configMap.name") is { } map) return DataOf(await api.GetAsync($"configmaps/{map}"));
        if (source.At("secret.secretName") is { } secret)
        {
            return DataOf(await api.GetAsync($"secrets/{secret}"))
                .Select(static file => (file.Name, Encoding.UTF8.GetString(Convert.FromBase64String(file.Content))));
        }
        if (source.At("serviceAccountToken.path") is not { } path) return [];
        JsonNode? issued = await api.PostAsync($"serviceaccounts/{pod.Text("spec.serviceAccountName")}/token", new { spec = new { } });
        return [($"{path}", issued.Text("status.token"))];

        static IEnumerable<(string Name, string Content)> DataOf(JsonNode? owner) =>
            owner.At("data")?.AsObject().Select(static entry => (entry.Key, $"{entry.Value}")) ?? [];
    }
}
