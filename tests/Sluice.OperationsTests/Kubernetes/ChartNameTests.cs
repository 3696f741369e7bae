using System.Text.Json.Nodes;
using Xunit;
using static Sluice.OperationsTests.Kubernetes.ChartTests;

namespace Sluice.OperationsTests.Kubernetes;

/// <summary>The chart as a dependency of the chart "shop", under the aliases "orders" and "logs".</summary>
public sealed class ChartNameTests
{
    private const string Features = "{image: {repository: sluice}, controllers: {separate: true}, logins: {secretName: users}, "
        + "external: {enabled: true}, racks: {enabled: true}, podMonitor: {enabled: true}, backup: {claimName: backups}, "
        + "console: {enabled: true, url: 'https://example.com', ingress: {enabled: true}}}";

    public ChartNameTests() => Installed.Require("helm");

    [Fact]
    public void Without_an_override_a_cluster_keeps_the_name_the_selector_and_the_id_that_older_charts_gave_it()
    {
        JsonNode[] objects = ObjectsIn(TemplateShop("logs.enabled=false,orders.controllers.separate=false"));

        JsonNode brokers = Find(objects, "StatefulSet");
        Assert.Equal(("shop-broker", "shop-nodes"), (brokers.Text("metadata.name"), brokers.Text("spec.serviceName")));
        Assert.Equal(
            """{"app.kubernetes.io/component":"broker","app.kubernetes.io/instance":"shop","app.kubernetes.io/name":"sluice"}""",
            brokers.At("spec.selector.matchLabels")!.ToJsonString());
        Assert.Equal("NWJlNDc5Y2FmMGMwOWEzYg", ReleaseIn(objects).ClusterId);
    }

    [Fact]
    public void With_a_full_name_no_object_selector_or_host_has_the_name_of_the_release()
    {
        JsonNode[] objects = ObjectsIn(TemplateShop("logs.enabled=false,orders.fullnameOverride=kafka"));

        Assert.Equal("kafka-nodes.default.svc.cluster.local", ReleaseIn(objects).Domain);
        Assert.All(objects, static item => Assert.DoesNotContain("shop", item.ToJsonString(), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("orders.nameOverride=orders,logs.nameOverride=logs", "shop-logs shop-orders")]
    [InlineData("logs.fullnameOverride=logs", "logs shop")]
    public void Two_clusters_of_a_release_share_no_object_selector_or_id(string values, string names)
    {
        JsonNode[] objects = ObjectsIn(TemplateShop(values));

        var releases = objects.Where(static item => item.Text("kind") == "ConfigMap").Select(static map => ReleaseIn([map])).ToList();
        Assert.Equal(names.Split(' '), releases.Select(static release => release.Name).Order(StringComparer.Ordinal));
        Assert.Distinct(releases.Select(static release => release.ClusterId));
        Assert.Distinct(objects.Select(static item => (item.Text("kind"), item.Text("metadata.name"))));
        Assert.Distinct(objects.Where(static item => item.Text("kind") == "StatefulSet").Select(static set => set.Text("spec.selector")));
    }

    [Theory]
    [InlineData("", "Two clusters of this release are named shop")]
    [InlineData("logs.fullnameOverride=Logs", "The name Logs becomes a part of host names")]
    public void Names_that_cannot_work_are_refused(string values, string reason) =>
        Assert.Contains(reason, TemplateShop(values).Error, StringComparison.Ordinal);

    private static ProgramResult TemplateShop(string values)
    {
        using var shop = new TemporaryDirectory();
        foreach (string file in Directory.GetFiles(Chart, "*", SearchOption.AllDirectories))
        {
            string copy = shop[$"charts/sluice/{Path.GetRelativePath(Chart, file)}"];
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
        File.WriteAllText(shop["Chart.yaml"], """
            apiVersion: v2
            name: shop
            version: 1.0.0
            dependencies:
              - {name: sluice, version: "*", alias: orders}
              - {name: sluice, version: "*", alias: logs, condition: logs.enabled}
            """);
        File.WriteAllLines(shop["values.yaml"], ["global: {team: a}", $"orders: {Features}", $"logs: {Features}"]);
        return SluiceProgram.RunAs("helm", null, ["template", "shop", shop.Path, "--namespace=default", $"--set={values}"]);
    }
}
