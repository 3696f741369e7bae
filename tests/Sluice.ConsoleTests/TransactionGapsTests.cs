using System.Text.Json.Nodes;
using Sluice.Protocol;
using Sluice.Testing;
using Sluice.WebConsole;
using Xunit;

namespace Sluice.ConsoleTests;

/// <summary>A list of transactions that could not be read must not look like an empty one.</summary>
public sealed class TransactionGapsTests
{
    [Fact]
    public async Task The_list_fails_if_no_broker_responds_and_has_a_note_if_a_description_is_missing()
    {
        await using DirectCalls calls = await DirectCalls.StartAsync();
        await using KafkaClient kafka = calls.Cluster.CreateClient();
        var config = new ProducerConfig { TransactionalId = "billing", TransactionTimeoutMs = 900_000 };
        await (await kafka.CreateProducer<string, string>(config).BeginTransactionAsync()).ProduceAsync(new("t", "key", "value"));

        var failure = await Assert.ThrowsAnyAsync<KafkaException>(() => ListAsync(calls, calls.Cluster.Faults.On(ApiKey.ListTransactions)));
        JsonNode page = await ListAsync(calls, calls.Cluster.Faults.On(ApiKey.DescribeTransactions));

        Assert.Contains("has not responded", failure.Message);
        Assert.StartsWith("Could not read all open transactions. Broker ", (string?)Assert.Single(page["gaps"]!.AsArray()));

        FaultGate gate = calls.Cluster.Faults.On(ApiKey.DescribeTransactions).Times(int.MaxValue).Hold();
        Task listing = calls.RunAsync("GET", "transactions");
        await Task.WhenAny(gate.Entered, listing);
        await calls.Stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => listing);
        gate.Release();
    }

    [Fact]
    public async Task The_list_names_a_silent_broker_if_another_one_responds()
    {
        await using DirectCalls calls = await DirectCalls.StartAsync(brokers: 2);
        int silent = calls.Cluster.Brokers[0].Id;
        JsonNode page = null!;

        // On a busy machine, the time may be over before the other broker has responded.
        await Until.TrueAsync(async () => await Record.ExceptionAsync(async () =>
            page = await ListAsync(calls, calls.Cluster.Faults.On(ApiKey.ListTransactions).ToBroker(silent))) is null);

        Assert.StartsWith($"Could not read the transactions of broker {silent}.", (string?)Assert.Single(page["gaps"]!.AsArray()));
    }

    [Fact]
    public async Task A_search_fails_while_the_topics_are_unknown_and_needs_no_acls_if_nothing_hangs()
    {
        await using DirectCalls calls = await DirectCalls.StartAsync();
        FaultGate gate = calls.Cluster.Faults.On(ApiKey.ApiVersions).Times(int.MaxValue).Hold();

        Exception failure = await Assert.ThrowsAsync<ProblemException>(
            () => calls.OutwaitAsync(calls.RunAsync("GET", "transactions/hanging"), gate.Entered));
        gate.Release();

        Assert.Equal(503, Problem.OfExpected(failure)?.Status);
        Assert.Equal(0, (int?)(await calls.RunAsync("GET", "transactions/hanging?topic=t"))!["total"]);
        Assert.Equal(0, calls.Cluster.Faults.Count(ApiKey.DescribeAcls));
    }

    private static async Task<JsonNode> ListAsync(DirectCalls calls, FaultRule silence)
    {
        FaultGate gate = silence.Hold();
        try
        {
            return (await calls.OutwaitAsync(calls.RunAsync("GET", "transactions"), gate.Entered))!;
        }
        finally
        {
            gate.Release();
        }
    }
}
