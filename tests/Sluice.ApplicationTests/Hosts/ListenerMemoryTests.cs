using System.Globalization;
using Microsoft.Extensions.Hosting;
using Sluice.Hosting;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>What a listener keeps of its records, and what it doesn't pass from one to the next.</summary>
public sealed class ListenerMemoryTests : TestHost
{
    private const int RecordBytes = 100_000;
    private const int Records = 120;
    private const int Limit = 5 * RecordBytes;

    [Theory]
    [InlineData(1, "Concurrency=1")]
    [InlineData(20, "Concurrency=4")]
    [InlineData(1, "Batch:MaxWait=200ms")]
    [InlineData(20, "Batch:MaxRecords=500")]
    [Trait("Category", "Slow")]
    public async Task Large_records_stay_at_the_broker_until_there_is_room(int partitions, string setting)
    {
        await UseClusterAsync();
        Set($"Kafka:Listeners:big:{setting}", $"Kafka:Listeners:big:MaxInFlightBytes={Limit}", "Kafka:Consumer:FetchMaxWaitMs=20");
        Set("Kafka:Producer:CompressionType=Lz4");
        Builder.AddSluice();
        await Kafka.Admin.EnsureTopicAsync("big", partitions, cancellationToken: Token);
        await using IProducer<string, string> producer = Kafka.CreateProducer<string, string>();
        string text = new('x', RecordBytes);
        await producer.ProduceAllAsync(
            Enumerable.Range(0, Records).Select(i => new ProducerRecord<string, string>("big", null, text) { Partition = i % partitions }),
            Token);
        if (setting.StartsWith("Batch", StringComparison.Ordinal))
            App.MapTopic("big", (IReadOnlyList<string> batch) => NoteAsync(batch.Count));
        else App.MapTopic("big", (string _) => NoteAsync(1));
        await App.StartAsync(Token);

        // The first read doesn't know the size of the records yet, and has up to 4 MiB.
        int most = (await SeenAsync(Records)).Max(static inFlight => int.Parse(inFlight, CultureInfo.InvariantCulture));
        Assert.InRange(most * RecordBytes, RecordBytes, (4 << 20) + (2 * Limit));

        async Task NoteAsync(int records)
        {
            await Task.Delay(1, Token);
            for (int i = 0; i < records; i++) See($"{Get<IListenerRegistry>().Listeners[0].Status.InFlight}");
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task What_a_handler_sets_for_its_flow_does_not_reach_the_next_record(bool endsLater)
    {
        await UseClusterAsync();
        Builder.AddSluice();
        await using IProducer<string, int> producer = Kafka.CreateProducer<string, int>();
        await producer.ProduceAllAsync(
            Enumerable.Range(0, 20).Select(static i => new ProducerRecord<string, int>("orders", "k", i)), Token);
        var tenant = new AsyncLocal<int?>();
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        App.MapTopic("orders", (int number) =>
        {
            See($"{tenant.Value} {ReferenceEquals(CultureInfo.CurrentCulture, culture)}");
            (tenant.Value, CultureInfo.CurrentCulture) = (number, culture);
            return endsLater ? Task.Delay(1, Token) : Task.CompletedTask;
        });
        await App.StartAsync(Token);

        Assert.Equal([" False"], (await SeenAsync(20)).Distinct());
    }
}
