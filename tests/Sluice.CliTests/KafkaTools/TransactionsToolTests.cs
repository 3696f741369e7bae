using Sluice.CliTests.Replay;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.KafkaTools;

public sealed class TransactionsToolTests
{
    [Theory]
    [InlineData("abort --topic t --partition 0 --start-offset 0"), InlineData("forceTerminateTransaction --transactionalId shop")]
    public async Task An_open_transaction_is_aborted_in_its_partition_or_by_its_id(string command)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(static options => options.Topic("t").UseTcp = true);
        await using KafkaClient client = cluster.CreateClient();
        var config = new ProducerConfig { TransactionalId = "shop", TransactionTimeoutMs = 900_000 };
        ITransaction<string, string> transaction = await client.CreateProducer<string, string>(config).BeginTransactionAsync();
        await transaction.ProduceAsync(new("t", "key", "value"));

        ProgramResult result = RunningCommand.Run($"kafka-transactions --bootstrap-server {cluster.BootstrapServers} {command}");

        Assert.True(result.ExitCode == 0, result.ToString());
        await Until.TrueAsync(async () =>
            (await client.Admin.DescribeProducersAsync([new("t", 0)]))[0].EnsureSuccess().All(static one => one.TransactionStart is null));
    }

    [Fact]
    public async Task A_search_names_the_transactions_that_are_too_recent_to_be_called_hanging()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(static options =>
        {
            options.Topic("t").UseTcp = true;
            options.BrokerConfig["transaction.partition.verification.enable"] = "false";
        });
        await RawTransaction.BeginAsync(cluster.BootstrapServers, ["hang", "shop", "t"]);

        // The record is from 2023, and the limit is almost two centuries.
        ProgramResult result = RunningCommand.Run(
            $"kafka-transactions --bootstrap-server {cluster.BootstrapServers} find-hanging --topic t --max-transaction-timeout 100000000");

        Assert.True(result.ExitCode == 0, result.ToString());
        Assert.Contains("Too recent to judge: 1 open transaction", result.Error, StringComparison.Ordinal);
    }
}
