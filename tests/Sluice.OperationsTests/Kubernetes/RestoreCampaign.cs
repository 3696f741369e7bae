using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Xunit;

namespace Sluice.OperationsTests.Kubernetes;

/// <summary>A part of <c>./campaign kubernetes</c>: a release loses all volumes, and comes back from the backup of its CronJob.</summary>
[Trait("Category", "Slow")]
public sealed class RestoreCampaign
{
    private const string Batch = $"/apis/batch/v1/namespaces/{ControlPlane.Namespace}";
    private const string Restored = "Restored the backup";

    [Fact(Explicit = true)]
    public Task A_release_is_restored_once_and_a_later_empty_volume_joins() => Installation.RunAsync(async site =>
    {
        await site.Api.PostAsync("persistentvolumeclaims", JsonNode.Parse("""
            {"metadata": {"name": "backups"}, "spec": {"accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": "1Gi"}}}}
            """)!);
        await site.SetSecretAsync("users", ("node", "secret"));
        await site.UpgradeAsync("backup.claimName=backups,logins.secretName=users,racks.enabled=true,stop.waitSeconds=0",
            "topics[0].name=orders,topics[0].partitions=1");
        await RunAsync(site, "produce", "orders", "saved-order");
        string backup = await BackUpAsync(site, "first");
        await DestroyAsync(site);

        await site.UpgradeAsync($"restore.claimName=backups,restore.backup={backup}");
        Assert.Equal(3, site.Kubelet.Count(Restored));
        await RunAsync(site, "produce", "orders", "later-order");
        await site.LoseVolumeAsync("kafka-broker-0");
        await Until.TrueAsync(() => site.Kubelet.Find("kafka-broker-0")!.IsReady);

        await RunAsync(site, "consume", "orders", "-n", "2");
        Assert.Equal((1, 1, 3), (site.Kubelet.Count("saved-order"), site.Kubelet.Count("later-order"), site.Kubelet.Count(Restored)));
        Assert.NotEqual(backup, await BackUpAsync(site, "second"));
    });

    private static async Task RunAsync(Installation site, params string[] words) => Assert.Equal(
        0, await site.Kubelet.Find("kafka-broker-1")!.ExecuteAsync(["sluice", .. words, "-X", "default.api.timeout.ms=600000"]));

    /// <summary>Does what <c>kubectl create job --from</c> does, and returns the name of the backup.</summary>
    private static async Task<string> BackUpAsync(Installation site, string name)
    {
        JsonNode? spec = (await site.Api.GetAsync($"{Batch}/cronjobs/kafka-backup")).At("spec.jobTemplate.spec");
        await site.Api.PostAsync($"{Batch}/jobs", new { metadata = new { name }, spec });
        await Until.TrueAsync(async () =>
        {
            JsonNode? job = await site.Api.GetAsync($"{Batch}/jobs/{name}");
            Assert.Equal(0, job.Number("status.failed"));
            return job.Number("status.succeeded") == 1;
        }, pauseMs: 500);
        return Regex.Matches(string.Join('\n', site.Kubelet.Lines), @"Created the backup (\S+)")[^1].Groups[1].Value;
    }

    private static async Task DestroyAsync(Installation site)
    {
        await site.HelmAsync("uninstall");
        for (int id = 0; id < 3; id++)
        {
            string claim = $"persistentvolumeclaims/data-kafka-broker-{id}";
            await site.Api.SendAsync(HttpMethod.Delete, $"pods/kafka-broker-{id}?gracePeriodSeconds=0");
            await site.Api.SendAsync(HttpMethod.Delete, claim);
            await Until.TrueAsync(async () => await site.Api.GetAsync(claim) is null, pauseMs: 500);
        }
    }
}
