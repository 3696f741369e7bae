using System.Text;
using Sluice.Operations.Reporting;
using Sluice.Pipes;
using Sluice.Pipes.FromPostgres;
using Sluice.Pipes.FromPostgres.Database;
using Sluice.Pipes.FromPostgres.Positions;
using Sluice.Pipes.FromPostgres.Records;
using Sluice.Pipes.Postgres;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.PipeTests.FromPostgres;

/// <summary>What a source writes to the cluster. Nothing here connects to a database.</summary>
public sealed class ChangeWriterTests : IAsyncLifetime
{
    private const string Placeholder = "__debezium_unavailable_value";

    private readonly StillClock _clock = new();
    private TestCluster _cluster = null!;
    private SourceContext _source = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(static options => options.Topic("shop.s.t").Topic("shop.s.u").Topic("__sluice_pipe.shop"));
        var pipe = new PipeContext("shop", new(new HeardReporter()), _clock, default) { IsDryRun = false, EndsWhenCaughtUp = false };
        PostgresAddress address = PostgresAddress.Parse("postgres://app@127.0.0.1/db", "shop", static _ => null);
        KafkaClient client = _cluster.CreateClient(static config => config.RetryBackoffMs = 5);
        _source = new SourceContext(pipe, new(address, [], Registry: null), client, new SourceDatabase(address, _clock));
    }

    public async ValueTask DisposeAsync()
    {
        await _source.Database.DisposeAsync();
        await _source.Client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Only_committed_records_count_and_the_status_is_written_every_five_seconds_and_at_the_end()
    {
        FollowedTable table = Follow("t");
        List<long> openBytes = [];
        await using (ChangeWriter writer = await StartAsync())
        {
            foreach (int ms in (int[])[100, 4999, 1])
            {
                await writer.WriteAsync(table, Insert("a"));
                _clock.Advance(ms);
                writer.LagBytes = ms;
                openBytes.Add(writer.OpenBytes);
                Assert.Equal(ms, writer.SinceCommit.TotalMilliseconds);
                await writer.CommitAsync();
            }
            await writer.WriteAsync(table, Insert("aborted"));
        }

        var statuses = await _cluster.Topic("__sluice_pipe.shop").WaitForAsync<string>(3, SluiceProgram.Patience);
        Assert.Equal(
            ["{'isRunning':true,'lagBytes':100}", "{'isRunning':true,'lagBytes':1}", "{'isRunning':false,'lagBytes':0}"],
            statuses.Select(static one => one.Value!.Replace('"', '\'')));
        var records = await _cluster.Topic("shop.s.t").WaitForAsync<string>(3, SluiceProgram.Patience);
        Assert.Equal(openBytes, records.Select(static one => (long)one.Key!.Length + one.Value!.Length));
        Assert.Equal([new("shop.s.t", Records: 3, DeadLetters: 0, Lag: null)], _source.Report.Topics);
    }

    [Fact]
    public async Task Only_a_record_with_the_text_of_the_placeholder_lists_the_columns_that_it_lacks()
    {
        FollowedTable table = Follow("t");
        await using ChangeWriter writer = await StartAsync();

        foreach (string? value in (string?[])["a", Placeholder, Convert.ToBase64String(Encoding.UTF8.GetBytes(Placeholder)), null])
            await writer.WriteAsync(table, Insert(value));
        await writer.CommitAsync();

        var records = await _cluster.Topic("shop.s.t").WaitForAsync<string>(4, SluiceProgram.Patience);
        Assert.Equal([null, "[]", "[]", "[\"v\"]"], records.Select(static one => one.Headers.GetString("sluice-unavailable-columns")));
    }

    [Fact]
    public async Task A_refusal_for_size_names_the_largest_record_of_the_open_transaction()
    {
        await using ChangeWriter writer = await StartAsync();
        var tooLarge = new KafkaException(new(ErrorCode.MessageTooLarge, "", ""));
        foreach ((string table, int length) in ((string, int)[])[("t", 1), ("u", 9), ("t", 9), ("t", 2)])
            await writer.WriteAsync(Follow(table), Insert(new('x', length)));

        Assert.Contains("for shop.s.u is too large", writer.ExplainSize(tooLarge)?.Message);
        Assert.Null(writer.ExplainSize(new KafkaException(new(ErrorCode.InvalidRecord, "", ""))));
        await writer.CommitAsync();
        Assert.Null(writer.ExplainSize(tooLarge));
    }

    [Fact]
    public async Task A_process_that_has_committed_nothing_leaves_the_status_alone_and_limits_its_wait_for_the_abort()
    {
        ChangeWriter writer = await StartAsync();
        await writer.WriteAsync(Follow("t"), Insert("a"));
        await Until.TrueAsync(() => _cluster.Faults.Count(ApiKey.Produce) > 0);
        FaultGate abort = _cluster.Faults.On(ApiKey.EndTxn).Hold();

        Task ending = writer.DisposeAsync().AsTask();
        await Task.WhenAny(ending, abort.Entered);
        Assert.True(_clock.HasTimerIn(3000));
        abort.Release();
        await ending;

        Assert.Equal(0, _cluster.Faults.Count(ApiKey.Produce, "__sluice_pipe.shop"));
    }

    [Fact]
    public async Task A_stop_ends_each_question_about_the_positions()
    {
        (IAdminClient admin, SourceNames names, CancellationToken stopped) = (_source.Client.Admin, _source.Names, new(canceled: true));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => PositionTopic.CreateAsync(admin, names, stopped));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => PositionTopic.FindIdAsync(admin, names, stopped));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => SourceWatch.CheckTopicsAsync(_source, [Follow("t").Position], stopped));
        await _source.Client.ProduceAsync(names.PositionTopic, "other", "{}");

        foreach (ApiKey api in (ApiKey[])[ApiKey.ListOffsets, ApiKey.Fetch])
        {
            using var stop = new CancellationTokenSource();
            FaultGate request = _cluster.Faults.On(api).Hold();
            Task reading = PositionTopic.ReadAsync(_source.Client, names, stop.Token);
            await request.Entered;
            await stop.CancelAsync();

            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
            request.Release();
        }
    }

    [Fact]
    public void A_table_must_have_its_key_and_its_copy_has_only_what_committed_before_it_and_what_it_saw()
    {
        FollowedTable table = Follow("t");
        table.Position = table.Position with { Snapshot = "10:20:", SnapshotLsn = 100 };

        Assert.Equal([true, false, false], [table.WasCopiedAfter(19, 99), table.WasCopiedAfter(19, 100), table.WasCopiedAfter(20, 99)]);
        Assert.Contains("The primary key", Assert.Throws<CommandFailedException>(() => table.Reshape([new("v", ValueKind.Text)])).Message);
    }

    /// <summary>Null stands for a value that the database has not sent.</summary>
    private static RowChange Insert(string? value)
    {
        var row = new Row();
        row.ReadCopyLine(Encoding.UTF8.GetBytes(value is null ? "1" : $"1\t{value}"));
        if (value is null) row.Add(Cell.Unavailable, length: 0);
        return new RowChange(RowChange.Create, Time: 1) { After = row };
    }

    private async Task<ChangeWriter> StartAsync()
    {
        var writer = new ChangeWriter(_source, CancellationToken.None);
        await writer.FenceAsync();
        return writer;
    }

    private FollowedTable Follow(string name)
    {
        var position = new TablePosition { Schema = "s", Table = name, Membership = 1, Key = ["id"], TopicId = "" };
        var table = new FollowedTable(_source, new CatalogTable(1, "s", name, "r", ["id"], []), position, partitions: 1);
        table.Reshape([new("id", ValueKind.Int32), new("v", ValueKind.Text)]);
        return table;
    }
}
