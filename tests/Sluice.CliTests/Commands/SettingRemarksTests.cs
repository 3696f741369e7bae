using Sluice.CliTests.Waiting;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Commands;

/// <summary>What the commands add when they change a setting of all brokers.</summary>
public sealed class SettingRemarksTests
{
    [Fact]
    public async Task Only_the_default_of_the_minimum_has_an_exception_for_topics_with_few_replicas()
    {
        const string Change = "min.insync.replicas=2";
        await using TestCluster cluster = await TestCluster.StartAsync(static options => options.Topic("t", 1, 1).Brokers = 3);
        await Until.TrueAsync(async () =>
            (await cluster.Client.Admin.DescribeConfigAsync(ConfigTarget.AllBrokers))["min.insync.replicas"].Value == "2");
        await cluster.WaitForBrokersAsync(CancellationToken.None);

        await cluster.ExpectAsync($"config set --topic t {Change} --dry-run", 0, "It is 1.");
        await cluster.ExpectAsync($"config set --all-brokers {Change} --yes", 0, "It was 2, but 1 for topics with fewer than three");
        await cluster.WaitForBrokersAsync(CancellationToken.None);
        await cluster.ExpectAsync($"config set --all-brokers {Change} --dry-run", 0, "It is 2.");
    }

    [Fact]
    public async Task A_file_that_sets_a_value_for_all_brokers_names_those_that_keep_their_own()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        using var folder = new TemporaryDirectory();
        await File.WriteAllTextAsync(folder["a.yaml"], "settings: {compression.type: lz4}");
        await cluster.ExpectAsync("config set --broker 1 compression.type=zstd", 0);
        await cluster.WaitForBrokersAsync(CancellationToken.None);

        ProgramResult result = await cluster.Start($"apply --dry-run '{folder["a.yaml"].Replace('\\', '/')}'").WaitAsync();

        Assert.Contains("Broker 1 keeps its own compression.type.", result.Error, StringComparison.Ordinal);
    }
}
