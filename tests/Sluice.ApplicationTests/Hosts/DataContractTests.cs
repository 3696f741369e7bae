using System.Buffers;
using System.Data.Common;
using System.Runtime.Serialization;
using System.Text;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Hosting;
using Sluice.Outbox;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>What an application writes and is told if its events have attributes that 0.3.0 ignored.</summary>
public sealed class DataContractTests : TestHost
{
    private static readonly SerializationContext Value = new(MessageComponentType.Value, "orders");

    private interface IEvent;

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_outbox_warns_once_for_each_type_of_key_and_value()
    {
        await UseClusterAsync();
        await using DbDataSource database = SqliteFactory.Instance.CreateDataSource("Data Source=:memory:");
        Builder.AddSluice().AddOutbox(options => options.UseSqlite(database));
        await using DbConnection connection = await database.OpenConnectionAsync(Token);
        await using DbCommand create = connection.CreateCommand();
        create.CommandText = Get<OutboxOptions>().GetSchemaScript();
        await create.ExecuteNonQueryAsync(Token);
        await using DbTransaction transaction = await connection.BeginTransactionAsync(Token);
        for (int i = 0; i < 2; i++)
        {
            await Get<IOutbox>().AddAsync(transaction, "orders", new Renamed(), new Renamed(), cancellationToken: Token);
            await Get<IOutbox>().AddAsync(transaction, "orders", "k", new Sparse(), cancellationToken: Token);
            await Get<IOutbox>().AddAsync<string, object>(transaction, "orders", "k", new Unmarked(), cancellationToken: Token);
        }

        await AssertWarningsAsync("Key.*Renamed.Amount", "Value.*Sparse.Count", "Value.*Unmarked.Id");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_producer_warns_once_for_each_type_behind_object_a_base_class_or_an_interface()
    {
        await UseClusterAsync();
        Builder.AddSluice();
        await SendAsync<object>();
        await SendAsync<Event>();
        await SendAsync<IEvent>();

        await AssertWarningsAsync("Value.*Sparse.Count", "Value.*Sparse.Count", "Value.*Sparse.Count");

        async Task SendAsync<T>()
        {
            await using IProducer<string, T> producer = Kafka.CreateProducer<string, T>();
            foreach (object value in (object[])[new Renamed(), new Sparse(), new Sparse()])
                await producer.ProduceAsync("orders", "k", (T)value, cancellationToken: Token);
        }
    }

    [Fact]
    public void A_data_contract_without_data_members_is_written_whole_and_read_back()
    {
        string json = Write(new Unmarked { Id = 1, Lines = { 2 }, Password = "secret" });
        Assert.Equal("""{"id":1,"lines":[2]}""", json);
        Assert.Equal(json, Write(new SerdeRegistry().Get<Unmarked>().Deserialize(Encoding.UTF8.GetBytes(json), isNull: false, Value)));
    }

    [Fact]
    public void A_runtime_option_leaves_out_the_second_name()
    {
        const string Option = "Sluice.Json.WriteOnlyOldNames";
        Assert.Equal("""{"amount":5,"amt":5}""", Write(new Renamed { Amount = 5 }));
        AppContext.SetSwitch(Option, true); // Only the tests of this class have renamed members, and they run one after the other.
        try
        {
            Assert.Equal("""{"amount":5}""", Write(new Renamed { Amount = 5 }));
        }
        finally
        {
            AppContext.SetSwitch(Option, false);
        }
    }

    private static string Write<T>(T value)
    {
        var bytes = new ArrayBufferWriter<byte>();
        new SerdeRegistry().Get<T>().Serialize(value, bytes, Value);
        return Encoding.UTF8.GetString(bytes.WrittenSpan);
    }

    private async Task AssertWarningsAsync(params string[] patterns)
    {
        IEnumerable<string> lines = Warnings.Where(static line => line.StartsWith("SLU2044", StringComparison.Ordinal));
        await Until.TrueAsync(() => lines.Count() >= patterns.Length); // A client logs on another thread.
        Assert.Equal(patterns.Length, lines.Count());
        Assert.All(lines, (line, i) => Assert.Matches(patterns[i], line));
    }

    private class Event : IEvent;

    [DataContract]
    private sealed class Renamed : Event
    {
        [DataMember(Name = "amt")]
        public int Amount { get; set; }

        public string NotChosen { get; set; } = "secret";
    }

    [DataContract]
    private sealed class Sparse : Event
    {
        [DataMember(EmitDefaultValue = false)]
        public int Count { get; set; }
    }

    [DataContract]
    private sealed class Unmarked
    {
        public int Id { get; set; }

        public List<int> Lines { get; } = [];

        [IgnoreDataMember]
        public string? Password { get; set; }
    }
}
