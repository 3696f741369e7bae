using System.Data.Common;
using System.Diagnostics.Metrics;
using System.Text;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Outbox;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>
/// The relay never sends a scheduled event that a later row cancels or replaces. A row is a word of its kind (! is overdue, + is due much
/// later, - cancels), its key and its id.
/// </summary>
public sealed class WithdrawnEventTests : IDisposable
{
    private readonly SqliteConnection _connection = new($"Data Source={Guid.NewGuid()};Mode=Memory;Cache=Shared");
    private readonly Meter _meter = new("test");
    private readonly OutboxOptions _options = new();
    private readonly List<string> _sent = [];
    private Action _onSend = static () => { };

    public WithdrawnEventTests()
    {
        _connection.Open();
        _options.UseSqlite(SqliteFactory.Instance.CreateDataSource(_connection.ConnectionString));
        using DbCommand command = _connection.CreateCommand(_options.GetSchemaScript());
        command.ExecuteNonQuery();
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("!a1 -a1", "-a1")]
    [InlineData("+a1 -a1", "-a1")]
    [InlineData("!a1 +a1", "+a1")]
    [InlineData("!a1 -a1 !a1", "-a1 !a1")]
    [InlineData("!a1 -a2", "!a1 -a2")]
    [InlineData("!a1 -b1", "!a1 -b1")]
    [InlineData("!a1 !a2 !a3 -a2", "!a1 !a3 -a2")]
    public async Task Only_the_last_row_of_a_key_and_id_is_sent_wherever_the_batches_end(string rows, string sent)
    {
        foreach (int batchSize in (int[])[1, 2, 1000])
        {
            _options.BatchSize = batchSize;
            await AddAsync(rows);
            await DrainAsync();
            Assert.Equal(sent, string.Join(' ', _sent));
            _sent.Clear();
        }
    }

    [Theory]
    [InlineData("!a1", "-a1", "-a1")]
    [InlineData("+a1", "-a1", "-a1")]
    [InlineData("!a1", "-a2", "!a1 -a2")]
    public async Task An_event_that_has_failed_is_dropped_if_it_is_cancelled_before_its_retry(string first, string then, string sent)
    {
        await AddAsync(first);
        _onSend = static () => throw new KafkaException(new Error(ErrorCode.NotEnoughReplicas, "", "down"));
        await DrainAsync();
        await AddAsync(then);
        _onSend = static () => { };

        await DrainAsync();

        Assert.Equal(sent, string.Join(' ', _sent));
    }

    [Fact]
    public async Task An_overdue_event_is_dropped_if_it_is_cancelled_while_the_relay_waits_for_the_broker()
    {
        await AddAsync("!a1");
        _onSend = () =>
        {
            _onSend = static () => { };
            AddAsync("-a1").GetAwaiter().GetResult();
        };

        await DrainAsync();

        Assert.Equal(["-a1"], _sent);
    }

    [Fact]
    public async Task An_overdue_event_is_not_sent_while_its_probe_fails()
    {
        await AddAsync("!a1");
        _onSend = () =>
        {
            _onSend = static () => { };
            throw new KafkaException(new Error(ErrorCode.NotEnoughReplicas, "", "down"));
        };

        await DrainAsync();

        Assert.Empty(_sent);
    }

    [Fact]
    public async Task A_round_of_retries_that_only_drops_an_event_has_made_progress()
    {
        await AddAsync("+a1 -a1");
        using DbCommand fail = _connection.CreateCommand("update sluice_outbox set failed_ms = 1, error = 'down' where sequence = 1");
        await fail.ExecuteNonQueryAsync(Token);

        Assert.True(await CreateRelay(null!, isForRetries: true).PublishAsync(Token));
    }

    [Theory]
    [InlineData("+a1", 2, 0)]
    [InlineData("+a1", 1, 1)]
    [InlineData("!a1", 2, 1)]
    public async Task A_new_batch_costs_a_query_for_later_rows_only_if_it_is_full_or_was_probed(string row, int batchSize, int queries)
    {
        var dialect = new OwnDialect();
        _options.Use(_options.Database, dialect).BatchSize = batchSize;
        using DbCommand create = _connection.CreateCommand(_options.GetSchemaScript());
        await create.ExecuteNonQueryAsync(Token);
        await AddAsync(row);

        await DrainAsync();

        Assert.Equal((row, queries), (Assert.Single(_sent), dialect.LaterReads));
    }

    [Fact]
    public async Task The_later_rows_of_several_keys_begin_behind_the_first_of_their_events()
    {
        await AddAsync("+a1 -a1 +b1 -c1 -b1");
        var table = new EventTable(_options);
        List<StoredEvent> rows = await table.ReadNewAsync(_connection, 9, Token);

        StoredEvent[] later = await table.ReadLaterAsync(_connection, [rows[0], rows[2]], Token).ToArrayAsync(Token);

        Assert.Equal([2, 3, 5], later.Select(static row => row.Sequence).Order());
    }

    public void Dispose()
    {
        _connection.Dispose();
        _meter.Dispose();
    }

    private static StoredEvent Parse(string word)
    {
        Headers headers = word[0] == '-'
            ? new() { { ScheduleHeaders.Cancel, word[2..] } }
            : new() { { ScheduleHeaders.DeliverAt, word[0] == '!' ? "946684800000" : "9999999999999" }, { ScheduleHeaders.Id, word[2..] } };
        return new("later", [(byte)word[1]], Encoding.ASCII.GetBytes(word), StoredHeaders.Write(headers), -word[1]);
    }

    private async Task AddAsync(string rows)
    {
        using DbTransaction transaction = _connection.BeginTransaction();
        await new EventTable(_options).InsertAsync(transaction, [.. rows.Split(' ').Select(Parse)], Token);
        await transaction.CommitAsync(Token);
    }

    private Relay CreateRelay(IProducer<byte[], byte[]> producer, bool isForRetries) => new(
        _options, producer, static () => true, new(_options, Stub.Of<IMeterFactory>((_, _) => _meter)), NullLogger.Instance, isForRetries);

    private async Task DrainAsync()
    {
        var producer = Stub.Of<IProducer<byte[], byte[]>>((_, arguments) =>
        {
            _onSend();
            if (arguments[2] is byte[] value) _sent.Add(Encoding.ASCII.GetString(value));
            else if (arguments is [_, byte[] key, string { Length: 1 } id, _]) _sent.Add($"-{(char)key[0]}{id}");
            return default(ValueTask<DeliveryResult>);
        });
        foreach (bool isForRetries in (bool[])[true, false])
        {
            Relay relay = CreateRelay(producer, isForRetries);
            for (bool goesOn = true; goesOn;) goesOn = await relay.PublishAsync(Token);
        }
    }
}
