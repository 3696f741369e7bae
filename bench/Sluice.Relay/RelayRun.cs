using System.Data.Common;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Sluice.Outbox;

namespace Sluice.Relay;

/// <summary>Sends numbered events of 200 bytes through an outbox to a new topic, and reads them back.</summary>
internal sealed class RelayRun(DbDataSource database, string brokers, int events, int keys)
{
    private const int Writers = 4;
    private const int EventsPerTransaction = 10;

    /// <summary>Returns the events per second, from the start of the relay until the outbox is empty.</summary>
    public async Task<double> MeasureAsync(bool writesFirst)
    {
        string topic = $"relay-{Guid.NewGuid():N}";
        await using var kafka = new KafkaClient(brokers);
        await kafka.Admin.CreateTopicAsync(topic, partitions: 6);
        using IHost application = await StartAsync(runRelay: false);
        var outbox = application.Services.GetRequiredService<IOutbox>();
        Task writing = Task.WhenAll(Enumerable.Range(0, Writers).Select(writer => WriteAsync(outbox, topic, writer)));
        if (writesFirst) await writing;

        var watch = Stopwatch.StartNew();
        using IHost relay = await StartAsync(runRelay: true);
        await writing;
        await using DbCommand last = database.CreateCommand("select max(sequence) from sluice_outbox");
        while (await last.ExecuteScalarAsync() is long) await Task.Delay(20);
        watch.Stop();

        await relay.StopAsync();
        await application.StopAsync();
        await CheckAsync(kafka, topic);
        await kafka.Admin.DeleteTopicAsync(topic);
        return events / watch.Elapsed.TotalSeconds;
    }

    private async Task<IHost> StartAsync(bool runRelay)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:kafka"] = brokers;
        builder.AddSluice().AddOutbox(options => options.UsePostgreSql(database).RunRelay = runRelay);
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private async Task WriteAsync(IOutbox outbox, string topic, int writer)
    {
        await using DbConnection connection = await database.OpenConnectionAsync();
        byte[] value = new byte[200];
        foreach (int[] numbers in Enumerable.Range(0, events).Where(n => n % keys % Writers == writer).Chunk(EventsPerTransaction))
        {
            await using DbTransaction transaction = await connection.BeginTransactionAsync();
            foreach (int number in numbers)
            {
                BitConverter.TryWriteBytes(value, number);
                await outbox.AddAsync(transaction, topic, $"{number % keys}", value);
            }
            await transaction.CommitAsync();
        }
    }

    private async Task CheckAsync(KafkaClient kafka, string topic)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(10));
        HashSet<int> seen = [];
        await foreach (ConsumeResult<string?, byte[]> record in kafka.ConsumeAsync<byte[]>(topic, null, StartFrom.Beginning, limit.Token))
        {
            int number = BitConverter.ToInt32(record.Value);
            if (number >= keys && !seen.Contains(number - keys)) throw new InvalidDataException($"Event {number} has come too early.");
            if (seen.Add(number) && seen.Count == events) return;
        }
        throw new InvalidDataException($"The topic has only {seen.Count} of {events} events.");
    }
}
