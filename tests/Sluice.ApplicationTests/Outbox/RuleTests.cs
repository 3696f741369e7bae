using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics.Metrics;
using System.Text;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging;
using Sluice.Outbox;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>
/// The relay step by step, with a database in memory and no broker. An event is a word of its topic, its key (or a dash) and a number.
/// </summary>
public sealed class RuleTests : IDisposable
{
    private readonly SqliteConnection _connection = new($"Data Source={Guid.NewGuid()};Mode=Memory;Cache=Shared");
    private readonly Meter _meter = new("test");
    private readonly OutboxOptions _options = new();
    private readonly List<ProducerRecord<byte[], byte[]>> _sent = [];
    private readonly ConcurrentQueue<string?> _logged = [];
    private Func<string, ErrorCode?> _refuse = _ => null;
    private int _allowed = int.MaxValue;

    public RuleTests()
    {
        _connection.Open();
        Query(_options.UseSqlite(SqliteFactory.Instance.CreateDataSource(_connection.ConnectionString)).GetSchemaScript());
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ILogger Log => Stub.Of<ILogger>((_, arguments) =>
    {
        foreach (EventId id in arguments.OfType<EventId>()) _logged.Enqueue(id.Name);
        return true;
    });

    private string Sent => string.Join(' ', _sent.Select(NameOf));

    private string Left => Query("select group_concat(value, ' ') from sluice_outbox");

    [Theory]
    [InlineData(ErrorCode.MessageTooLarge, "tb5 ua6")]
    [InlineData(ErrorCode.RecordListTooLarge, "tb5 ua6")]
    [InlineData(ErrorCode.InvalidRecord, "tb5 ua6")]
    [InlineData(ErrorCode.NotEnoughReplicas, "ua6")]
    public async Task An_event_stays_until_it_is_acknowledged_and_is_never_overtaken(ErrorCode error, string meanwhile)
    {
        await AddAsync("ta1 ta2 tb3 t-4");
        _refuse = name => name == "ta1" ? error : null;
        Assert.True(await PublishAsync());
        Assert.Equal(("ta1 tb3 t-4", "ta1 ta2"), (Sent, Left));
        OutboxStatus status = await new EventTable(_options).GetStatusAsync(Token);
        Assert.Equal((2, 1), (status.Pending, status.Failed));

        await AddAsync("tb5 ua6");
        Assert.Equal((true, meanwhile), (await PublishAsync(), Sent));
        Assert.Equal((false, "ta1"), (await PublishAsync(isForRetries: true), Sent));

        _refuse = _ => null;
        Assert.Equal((true, "ta1"), (await PublishAsync(isForRetries: true), Sent));
        Assert.Equal((true, "", false), (await PublishAsync(), Left, await PublishAsync()));
        Assert.Equal(["SendFailed"], _logged);
    }

    [Theory]
    [InlineData(ErrorCode.InvalidRecord, ErrorCode.InvalidRecord, 9, 2)]
    [InlineData(ErrorCode.InvalidRecord, ErrorCode.InvalidRecord, 1, 1)]
    [InlineData(ErrorCode.InvalidRecord, ErrorCode.NotEnoughReplicas, 9, 1)]
    [InlineData(ErrorCode.NotEnoughReplicas, ErrorCode.NotEnoughReplicas, 9, 2)]
    public async Task Refused_events_go_one_by_one_while_their_topic_works(ErrorCode first, ErrorCode then, int allowed, int sent)
    {
        await AddAsync("ta1 tb2");
        _refuse = _ => first;
        Assert.True(await PublishAsync());

        (_refuse, _allowed) = (_ => then, allowed);
        await PublishAsync(isForRetries: true);

        Assert.Equal((sent, "ta1 tb2"), (_sent.Count, Left));
    }

    [Theory]
    [InlineData(0, "ta1 ta2")]
    [InlineData(1, "ta2")]
    public async Task A_relay_that_loses_its_lease_leaves_the_rest(int allowed, string left)
    {
        await AddAsync("ta1 ta2");
        _allowed = allowed;

        Assert.Equal((allowed > 0, left), (await PublishAsync(), Left));
    }

    [Theory]
    [InlineData(1, false, true)]
    [InlineData(0, false, false)]
    [InlineData(1, true, false)]
    public async Task An_event_keeps_its_headers_and_if_possible_its_time(long addedMs, bool isTooOld, bool hasTime)
    {
        await AddAsync("ta1");
        Query($"update sluice_outbox set added_ms = {addedMs}");
        _refuse = _ => isTooOld && _sent.Count == 1 ? ErrorCode.InvalidTimestamp : null;

        await PublishAsync();

        Assert.Equal((hasTime, ""), (_sent[^1].Timestamp is not null, Left));
        Assert.Equal("a"u8.ToArray(), _sent[^1].Key);
        Assert.Equal(
            $"null=- empty= full=07 {(isTooOld ? $"{OutboxHeaders.Time}=31 " : "")}{OutboxHeaders.Sequence}=31",
            string.Join(' ', _sent[^1].Headers!.Select(Show)));

        static string Show(Header one) => $"{one.Key}={(one.ValueIsNull ? "-" : Convert.ToHexString(one.Value.Span))}";
    }

    [Fact]
    public async Task A_scheduled_event_has_no_sequence_number_because_later_events_overtake_it()
    {
        List<string> sent = [];
        var producer = Stub.Of<IProducer<byte[], byte[]>>((call, arguments) =>
        {
            sent.Add($"{call} {string.Join(' ', arguments.OfType<Headers>().Single().Select(static header => header.Key))}");
            return default(ValueTask<DeliveryResult>);
        });
        byte[] headers = StoredHeaders.Write(new() { { ScheduleHeaders.DeliverAt, "1893456000000" } });

        await new OrderedSend(producer, static () => true).RunAsync([new StoredEvent("t", null, null, headers, null)]);

        Assert.Equal([$"ScheduleAsync {ScheduleHeaders.DeliverAt}"], sent);
    }

    [Fact]
    public async Task Large_events_come_in_smaller_batches()
    {
        await AddAsync("t-1 t-2 t-3 t-4 t-5 t-6 t-7 t-8");
        Query($"update sluice_outbox set key = zeroblob({EventTable.MaxBatchBytes} - 3 - length(headers)) where sequence = 1");
        _options.BatchSize = 3;
        Relay relay = CreateRelay(isForRetries: false);

        foreach (int sent in (int[])[1, 2, 4, 7, 8])
            Assert.Equal((true, sent, sent < 8), (await relay.PublishAsync(Token), _sent.Count, relay.IsBehind));
    }

    [Fact]
    public async Task A_batch_that_lacks_one_byte_takes_a_further_event()
    {
        await AddAsync("t-1 t-2 t-3");
        Query($"update sluice_outbox set key = zeroblob({EventTable.MaxBatchBytes} - 4 - length(headers)) where sequence = 1");

        Assert.Equal([1, 2], (await new EventTable(_options).ReadNewAsync(_connection, 9, Token)).Select(static one => one.Sequence));
    }

    [Fact]
    public async Task Events_are_added_all_or_none()
    {
        Query("create unique index once on sluice_outbox (value)");
        using DbTransaction transaction = _connection.BeginTransaction();

        await Assert.ThrowsAsync<SqliteException>(() => new EventTable(_options).InsertAsync(transaction, Parse("ta1 ta1"), Token));

        Assert.Equal("", Left);
    }

    [Fact]
    public async Task One_instance_has_the_lease_until_it_expires_or_is_released()
    {
        _options.LeaseDuration = TimeSpan.FromHours(1);
        RelayLease one = new(_options, Log), two = new(_options, Log);
        Assert.Equal((true, false, false), (await one.RenewAsync(Token), await one.RenewAsync(Token), await two.RenewAsync(Token)));
        Assert.Equal((true, false), (one.IsHeld, two.IsHeld));

        Query("update sluice_relay set expires_ms = 0");
        Assert.Equal((true, false, false), (await two.RenewAsync(Token), await one.RenewAsync(Token), one.IsHeld));

        Assert.Equal(["BecameRelay", "BecameRelay", "LostLease"], _logged);
        await two.ReleaseAsync(Token);
        Assert.Equal((false, true), (two.IsHeld, await one.RenewAsync(Token)));
        await one.ReleaseAsync(Token);
        Assert.True(await two.RenewAsync(Token));
    }

    [Fact]
    public async Task A_former_relay_that_stops_leaves_its_successor_the_lease()
    {
        _options.LeaseDuration = TimeSpan.FromHours(1);
        RelayLease former = new(_options, Log), successor = new(_options, Log), third = new(_options, Log);
        Assert.True(await former.RenewAsync(Token));
        Query("update sluice_relay set expires_ms = 0");
        Assert.True(await successor.RenewAsync(Token));

        await former.ReleaseAsync(Token);

        Assert.False(await third.RenewAsync(Token));
    }

    [Fact]
    public async Task A_running_service_sends_no_further_event_once_another_has_taken_its_lease()
    {
        await AddAsync("ta1 ta2");
        _options.LeaseDuration = TimeSpan.FromSeconds(4); // A renewal must take less, also on a slow machine.
        TaskCompletionSource<DeliveryResult> acknowledgement = new();
        using OutboxService service = await StartSendingAsync(acknowledgement.Task);

        Query($"update sluice_relay set owner = 'other', expires_ms = {long.MaxValue}");
        await Until.TrueAsync(() => _logged.Contains("LostLease"), "it has noticed the loss");
        acknowledgement.SetResult(default);
        await Until.TrueAsync(() => Left != "ta1 ta2", "the batch has ended");
        await service.StopAsync(Token);

        Assert.Equal("ta2", Left);
    }

    [Fact]
    public async Task A_service_that_stops_keeps_its_lease_until_the_event_under_way_is_deleted()
    {
        await AddAsync("ta1 ta2");
        _options.LeaseDuration = TimeSpan.FromHours(1);
        TaskCompletionSource<DeliveryResult> acknowledgement = new();
        using OutboxService service = await StartSendingAsync(acknowledgement.Task);

        Task stopping = service.StopAsync(Token);
        await Task.WhenAny(stopping, Task.Delay(200, Token)); // No condition shows that a stop waits, so a wrong one gets time to end.
        Assert.Equal((false, "1"), (stopping.IsCompleted, Query("select count(*) from sluice_relay")));
        acknowledgement.SetResult(default);
        await stopping;

        Assert.Equal(("ta2", "0"), (Left, Query("select count(*) from sluice_relay")));
    }

    [Fact]
    public async Task The_late_deletion_of_a_former_relay_hits_no_newer_event()
    {
        var table = new EventTable(_options);
        await AddAsync("ta1");
        List<StoredEvent> readByFormer = await table.ReadNewAsync(_connection, 1, Token);
        await PublishAsync();
        await AddAsync("ta2");

        await table.DeleteAsync(_connection, readByFormer, Token);

        Assert.Equal("ta2", Left);
    }

    [Fact]
    public async Task Events_that_always_fail_do_not_keep_others_from_being_tried_again()
    {
        await AddAsync("ta1 tb2");
        Query("update sluice_outbox set failed_ms = sequence, error = 'refused'");
        _options.BatchSize = 1;
        _refuse = name => name == "ta1" ? ErrorCode.InvalidRecord : null;

        for (int round = 0; round < 2; round++) await PublishAsync(isForRetries: true);

        Assert.Equal("ta1", Left);
    }

    /// <summary>The hash keeps a key's events in order, also among instances of different releases.</summary>
    [Theory]
    [InlineData("t", "a", -4868507570698649286)]
    [InlineData("ta", "", 9122816262133589312)]
    [InlineData("t", null, null)]
    public async Task A_row_has_the_hash_of_its_topic_and_key(string topic, string? key, long? hash)
    {
        var writer = new OutboxWriter(_options, SerdeRegistry.Default, () => { }, Log);

        StoredEvent row = await writer.ToRowAsync(Guid.Empty, topic, topic, key, "value", null, Token);

        Assert.Equal(hash, row.KeyHash);
    }

    [Fact]
    public async Task The_inbox_admits_an_event_once_for_each_consumer_within_its_retention()
    {
        var inbox = new Inbox(_options);
        Query("insert into sluice_inbox values ('c', 'old', 0), ('c', 'new', unixepoch() * 1000)");
        Assert.False(await inbox.DeleteOldAsync(Token));
        using DbTransaction transaction = _connection.BeginTransaction();

        bool[] added = await inbox.TryAddAllAsync(transaction, "c", ["x", "new", "old", "x"], Token);

        Assert.Equal([true, false, true, false], added);
        Assert.True(await inbox.TryAddAsync(transaction, "other", "x", Token));
        await Assert.ThrowsAsync<ArgumentException>(() => inbox.TryAddAsync(transaction, "c", "", Token));
        await Assert.ThrowsAsync<ArgumentException>(() => inbox.TryAddAsync(transaction, "", "x", Token));
    }

    [Fact]
    public void A_command_has_a_row_for_each_event_and_locks_each_key_once_in_a_fixed_order()
    {
        StoredEvent[] events = Parse("tb1 t-2 ta3 tb4");
        using DbCommand command = _connection.CreateCommand($"select group_concat(column3) from (values {EventBatches.Rows(4, _ => "0")})");

        Assert.Equal("tb1,t-2,ta3,tb4", command.WithRows([.. events]).ExecuteScalar());
        Assert.Equal(["116097", "116098"], EventBatches.SortLocks(events, mask: -1));
    }

    public void Dispose()
    {
        _connection.Dispose();
        _meter.Dispose();
    }

    private static string NameOf(ProducerRecord<byte[], byte[]> record) => Encoding.ASCII.GetString(record.Value!);

    internal static StoredEvent[] Parse(string events)
    {
        byte[] headers = StoredHeaders.Write(new() { { "null", (byte[]?)null }, { "empty", "" }, { "full", "\a" } });
        return [.. events.Split(' ').Select(name => new StoredEvent(
            name[..1], [(byte)name[1]], Encoding.ASCII.GetBytes(name), headers, name[1] == '-' ? null : (1000 * name[0]) + name[1]))];
    }

    private string Query(string sql)
    {
        using DbCommand command = _connection.CreateCommand(sql);
        return $"{command.ExecuteScalar()}";
    }

    private async Task AddAsync(string events)
    {
        using DbTransaction transaction = _connection.BeginTransaction();
        await new EventTable(_options).InsertAsync(transaction, Parse(events), Token);
        await transaction.CommitAsync(Token);
    }

    private Task<bool> PublishAsync(bool isForRetries = false)
    {
        _sent.Clear();
        return CreateRelay(isForRetries).PublishAsync(Token);
    }

    /// <summary>Returns a service whose first event waits for the acknowledgement.</summary>
    private async Task<OutboxService> StartSendingAsync(Task<DeliveryResult> acknowledgement)
    {
        TaskCompletionSource sending = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var producer = Stub.Of<IProducer<byte[], byte[]>>((_, _) =>
        {
            sending.TrySetResult();
            return new ValueTask<DeliveryResult>(acknowledgement);
        });
        var service = new OutboxService(_options, () => producer, new(TimeSpan.FromMilliseconds(400)), CreateMetrics(), Log);
        await service.StartedAsync(Token);
        await sending.Task.WaitAsync(SluiceProgram.Patience, Token);
        return service;
    }

    private OutboxMetrics CreateMetrics() => new(_options, Stub.Of<IMeterFactory>((_, _) => _meter));

    private Relay CreateRelay(bool isForRetries)
    {
        var producer = Stub.Of<IProducer<byte[], byte[]>>((_, arguments) =>
        {
            _sent.Add((ProducerRecord<byte[], byte[]>)arguments[0]!);
            if (_refuse(NameOf(_sent[^1])) is { } error) throw new KafkaException(new Error(error, "", "refused"));
            return default(ValueTask<DeliveryResult>);
        });
        return new Relay(_options, producer, () => _sent.Count < _allowed, CreateMetrics(), Log, isForRetries);
    }
}
