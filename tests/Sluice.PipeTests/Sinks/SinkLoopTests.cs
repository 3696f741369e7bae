using Sluice.Operations.Records;
using Sluice.Operations.Reporting;
using Sluice.Pipes;
using Sluice.Pipes.Sinks;
using Sluice.Testing;
using Xunit;

namespace Sluice.PipeTests.Sinks;

/// <summary>What a whole sink pipe commits, from its start to its end.</summary>
public sealed class SinkLoopTests : IAsyncLifetime
{
    private readonly CancellationTokenSource _stop = new();
    private readonly HeardReporter _heard = new();
    private readonly MemorySink _sink = new();
    private TestCluster _cluster = null!;
    private KafkaClient _client = null!;

    private PipeReport Report => field ??= new(_heard);

    /// <summary>What the user has heard. Only a very slow machine takes the cluster for unreachable.</summary>
    private IEnumerable<string> Warnings => _heard.Lines.Where(static line => line[0] == '!' && !line.Contains("the cluster"));

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(static options => options.Topic("in"));
        _client = _cluster.CreateClient(static config => config.RetryBackoffMs = 5);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
        await _sink.DisposeAsync();
        _stop.Dispose();
    }

    [Fact]
    public async Task A_batch_is_committed_when_it_is_full_and_at_a_stop()
    {
        await SendAsync("large");
        Task running = RunAsync(endsWhenCaughtUp: false);
        await Until.TrueAsync(() => _sink.Commits.Count == 2);
        await SendAsync("b");
        await Until.TrueAsync(() => _sink.Batch.Count == 1);

        await _stop.CancelAsync();
        await running;

        Assert.Equal([">0 ", "0>1 large", "1>2 b"], _sink.Commits);
        TopicPartitionOffset copy = Assert.Single(await _cluster.Group("sluice-pipe.p").GetCommittedAsync());
        Assert.Equal((2, "to-memory"), (copy.Offset.Value, copy.Metadata));
    }

    [Fact]
    public async Task A_topic_without_records_has_its_row_in_the_result()
    {
        await RunAsync();

        Assert.Equal([new("in", Records: 0, DeadLetters: 0, Lag: 0)], Report.Topics);
        Assert.Equal(-1, _sink.Positions[0].LeaderEpoch);
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task A_stale_batch_is_read_again_without_a_notice()
    {
        await SendAsync("a", "b");
        _sink.Failures = new([new StaleBatchException(""), null, new StaleBatchException("")]);

        await RunAsync();

        Assert.Equal([">0 ", "0>2 a b"], _sink.Commits);
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task A_sink_that_fails_only_when_it_writes_has_one_outage_and_is_opened_anew_each_time()
    {
        await SendAsync("a");
        _sink.Failures = new([null, new IOException("Away."), new IOException("Away.")]);

        await RunAsync();

        Assert.Equal([">0 ", "0>1 a"], _sink.Commits);
        Assert.Equal(["!Away.\nThe pipe keeps trying."], Warnings);
        Assert.Contains("The pipe is running again.", _heard.Lines);
    }

    [Theory]
    [InlineData("a b c refused e", "a b c e", "refused")]
    [InlineData("refused b", "b", "refused")]
    [InlineData("a bad refused", "a", "bad refused")]
    [InlineData("bad bad", "", "bad bad")]
    public async Task A_bad_record_is_found_and_passed_only_as_a_dead_letter(string records, string stored, string letters)
    {
        await SendAsync(records.Split(' '));

        await RunAsync(hasDeadLetters: true);

        Assert.Equal(stored, string.Join(' ', _sink.Commits.SelectMany(Values)));
        Assert.Equal(records.Split(' ').Length, _sink.Positions[0].Offset);
        Assert.Equal(letters.Split(' '), (await _cluster.Topic("in.p.DLT").ReadAsync<string>()).Select(static letter => letter.Value));

        static string[] Values(string commit) => commit.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..];
    }

    [Theory]
    [InlineData("a refused fatal")]
    [InlineData("a bad fatal")]
    public async Task The_first_bad_record_blocks_the_partition_and_those_before_it_are_stored(string records)
    {
        await SendAsync(records.Split(' '));
        Task running = RunAsync(endsWhenCaughtUp: false);

        await Until.TrueAsync(() => running.IsCompleted || Report.BlockedPartitions == 1);
        await _stop.CancelAsync();
        await running;

        Assert.Equal([">0 ", "0>1 a"], _sink.Commits);
        Assert.Contains("offset 1 of in-0", Assert.Single(Warnings));
        Assert.True(GroupCopy.Read(Assert.Single(await _cluster.Group("sluice-pipe.p").GetCommittedAsync()).Metadata).IsBlocked);
    }

    [Fact]
    public async Task A_record_that_no_retry_can_store_ends_the_pipe_behind_those_before_it()
    {
        await SendAsync("a", "fatal");

        await Assert.ThrowsAsync<CommandFailedException>(() => RunAsync(hasDeadLetters: true));

        Assert.Equal([">0 ", "0>1 a"], _sink.Commits);
    }

    private async Task SendAsync(params string[] values)
    {
        await using var producer = _client.CreateProducer<string?, string>();
        await producer.ProduceAllAsync(values.Select(static value => new ProducerRecord<string?, string>("in", null, value)));
    }

    private async Task RunAsync(bool endsWhenCaughtUp = true, bool hasDeadLetters = false)
    {
        var pipe = new PipeContext("p", Report, TimeProvider.System, _stop.Token)
        {
            IsDryRun = false, EndsWhenCaughtUp = endsWhenCaughtUp,
        };
        var options = new SinkOptions("to-memory", "in", FieldFormat.Stored, FieldFormat.Stored, static () => null!)
        {
            HasDeadLetters = hasDeadLetters, OpenSinkAsync = OpenAsync, DescribeOutage = static e => (e as IOException)?.Message,
        };
        await new SinkPipe(pipe, _client, options).RunAsync();
        Assert.Equal(0, _sink.TimesOpen);

        Task<ISink> OpenAsync(SinkTopic topic)
        {
            _sink.TimesOpen++;
            return Task.FromResult<ISink>(_sink);
        }
    }
}
