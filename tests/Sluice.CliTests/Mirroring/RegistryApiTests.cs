using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Sluice.Mirroring;
using Sluice.Operations.Reporting;
using Sluice.Operations.Schemas;
using Sluice.Registry.State;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Mirroring;

/// <summary>The old cluster has a hosted registry: its schemas are in a third cluster, which the mirror doesn't know.</summary>
public sealed class RegistryApiTests : RegistryPair
{
    [Fact]
    public async Task Schemas_move_from_an_API_and_back_with_their_ids_references_contexts_deletions_and_levels()
    {
        await using TestCluster provider = await StartProviderAsync();
        await using TestRegistry hosted = provider.StartSchemaRegistry(), next = New.StartSchemaRegistry();
        await FillAsync(hosted, "old");
        await WriteWithIdAsync(Old, 1);

        Assert.Contains(Schemas, Mirror(Old, New, $"--source-registry {hosted.Url} --dry-run").ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain(Schemas, await Admin(New).ListTopicsAsync(cancellationToken: Token));
        Mirror(Old, New, $"--source-registry {hosted.Url}");
        Assert.Equal(await DescribeAsync(hosted), await DescribeAsync(next));
        Assert.Contains("FULL", await Http.GetStringAsync($"{next.Url}/config/old-value", Token), StringComparison.Ordinal);

        await FillAsync(next, "new");
        await RegisterAsync(next, "old-value", "c");
        Mirror(New, Old, $"--target-registry {hosted.Url}");

        Assert.Equal(await DescribeAsync(next), await DescribeAsync(hosted));
        Assert.Contains("FULL", await Http.GetStringAsync($"{hosted.Url}/config/new-value", Token), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.NotFound, (await Http.GetAsync($"{hosted.Url}/mode/old-value", Token)).StatusCode);
        Assert.DoesNotContain(Schemas, await Admin(Old).ListTopicsAsync(cancellationToken: Token));
    }

    [Fact]
    public async Task A_schema_that_is_registered_while_the_mirror_runs_arrives_before_its_record()
    {
        await using TestCluster provider = await StartProviderAsync();
        await using TestRegistry hosted = provider.StartSchemaRegistry(), next = New.StartSchemaRegistry();
        await RegisterAsync(hosted, Subject, "a");
        Mirror(Old, New, $"--source-registry {hosted.Url}");
        var mirror = new RunningCommand(
            $"mirror --from {Old.BootstrapServers} --to {New.BootstrapServers} --interval 10m --source-registry {hosted.Url}".Split(' '));
        await WriteWithIdAsync(Old, 1);
        WaitFor(async () => await FindAsync(New, OffsetSpec.Latest) == 1);

        await WriteWithIdAsync(Old, await RegisterAsync(hosted, Subject, "b"));
        WaitFor(async () => await FindAsync(New, OffsetSpec.Latest) == 2);
        string? field = await FindFieldAsync(next, 2);

        mirror.Stop();
        Assert.Equal("b", field);
    }

    [Fact]
    public async Task A_read_only_registry_is_left_alone_and_an_id_that_clashes_stops_its_record()
    {
        await using TestCluster provider = await StartProviderAsync();
        await using TestRegistry hosted = provider.StartSchemaRegistry(), old = Old.StartSchemaRegistry();
        int id = await RegisterAsync(old, Subject, "a");
        await PutAsync(hosted, "mode", new { mode = "READONLY" });
        foreach (string flags in (string[])["--dry-run", ""])
        {
            string error = Mirror(Old, New, $"--target-registry {hosted.Url} {flags}", ExitCode.PartlyDone).Error;
            Assert.Contains("is in READONLY mode", error, StringComparison.Ordinal);
        }

        await PutAsync(hosted, "mode", new { mode = "READWRITE" });
        Assert.Equal(id, await RegisterAsync(hosted, "other", "b"));
        await WriteWithIdAsync(Old, id);

        Assert.Contains("clash", Mirror(Old, New, $"--target-registry {hosted.Url}", ExitCode.PartlyDone).Error, StringComparison.Ordinal);
        Assert.Equal(0, await FindAsync(New, OffsetSpec.Latest));
    }

    [Fact]
    public async Task A_dry_run_fails_if_the_named_registry_cannot_be_reached()
    {
        TestRegistry stopped = Old.StartSchemaRegistry();
        await stopped.DisposeAsync();
        using var files = new TemporaryDirectory();
        await File.WriteAllTextAsync(files["from"], "schema.registry.request.timeout.ms=50", Token);

        string flags = $"--dry-run --from-config {files["from"]} --source-registry {stopped.Url}";
        ProgramResult result = Mirror(Old, New, flags, ExitCode.PartlyDone);

        Assert.Contains("The schemas can't be copied now", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--dry-run")]
    [InlineData("")]
    public async Task Records_with_ids_are_warned_of_if_no_schemas_are_copied(string flags)
    {
        await WriteWithIdAsync(Old, 100_001);

        Assert.Contains("orders seem to have schema ids", Mirror(Old, New, flags).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_record_that_looks_like_it_has_an_id_among_many_that_do_not_is_not_warned_of()
    {
        await WriteAsync(Old, "abc");
        await WriteWithIdAsync(Old, 7);

        Assert.DoesNotContain("schema", Mirror(Old, New, "--dry-run").Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(RegistryDialect.ShortPages)]
    [InlineData(RegistryDialect.NoListOfSchemas)]
    [InlineData(RegistryDialect.Throttled)]
    [InlineData(RegistryDialect.InvertedDeletions)]
    [InlineData(RegistryDialect.ListOfTexts)]
    public async Task All_versions_are_listed_in_each_dialect_of_the_API(RegistryDialect dialect)
    {
        await using TestRegistry hosted = Old.StartSchemaRegistry();
        await FillAsync(hosted, "old");
        var link = new RegistryLink { Url = hosted.Url, CreateHandler = () => new ImitatedRegistry(hosted.CreateHandler(), dialect) };
        using var api = new SchemaApi(link, "source", TimeProvider.System);

        List<SchemaVersion> versions = await new SchemaListing(api).ListVersionsAsync();

        Assert.Equal(
            [":.team:old-value 1 1 False", "old-holder 1 3 False", "old-value 1 1 True", "old-value 2 2 False"],
            versions.Select(static one => $"{one.Subject} {one.Number} {one.Id} {one.IsDeleted}").Order(StringComparer.Ordinal));
    }

    /// <summary>It has the topic of the schemas, because a registry that doesn't find that waits half a second for it to appear.</summary>
    private static async Task<TestCluster> StartProviderAsync()
    {
        TestCluster provider = await TestCluster.StartAsync(static _ => { }, Token);
        Dictionary<string, string> compacted = new() { ["cleanup.policy"] = "compact" };
        await provider.Client.Admin.CreateTopicAsync(Schemas, 1, configs: compacted, cancellationToken: Token);
        return provider;
    }

    private static async Task FillAsync(TestRegistry registry, string name)
    {
        await RegisterAsync(registry, $"{name}-value", $"{name}A");
        await RegisterAsync(registry, $"{name}-value", $"{name}B");
        await RegisterAsync(registry, $":.team:{name}-value", $"{name}C");
        var holder = new
        {
            schema = """{"type":"record","name":"H","fields":[{"name":"r","type":"R"}]}""",
            references = new[] { new { name = "R", subject = $"{name}-value", version = 2 } },
        };
        (await Http.PostAsJsonAsync($"{registry.Url}/subjects/{name}-holder/versions", holder, Token)).EnsureSuccessStatusCode();
        (await Http.DeleteAsync($"{registry.Url}/subjects/{name}-value/versions/1", Token)).EnsureSuccessStatusCode();
        await PutAsync(registry, $"config/{name}-value", new { compatibility = "FULL" });
    }

    private static async Task PutAsync(TestRegistry registry, string path, object body) =>
        (await Http.PutAsJsonAsync($"{registry.Url}/{path}", body, Token)).EnsureSuccessStatusCode();

    /// <summary>Returns all fields of all versions, except for their times.</summary>
    private static async Task<string[]> DescribeAsync(TestRegistry registry)
    {
        var versions = await Http.GetFromJsonAsync<JsonElement[]>($"{registry.Url}/schemas?deleted=true&subjectPrefix=:*:", Token);
        return [.. versions!.Select(static version => string.Join(',', version.EnumerateObject().Where(static one => one.Name != "ts")))];
    }
}
