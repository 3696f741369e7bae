using Sluice.Cli.Engines.Balancing;
using Sluice.Metadata.Balancing;
using Sluice.Operations.Changes;
using Sluice.Operations.Moves;
using Sluice.Operations.Reporting;
using Xunit;

namespace Sluice.CliTests.Changes;

/// <summary>A change of several items says which of them are done, if the cluster refuses only some.</summary>
public sealed class PartialChangeTests : IDisposable
{
    private static readonly Error Refusal = new(ErrorCode.PolicyViolation, "SLU1", "No.");

    private readonly CancellationTokenSource _stop = new();
    private readonly List<string> _said = [];

    public void Dispose() => _stop.Dispose();

    /// <summary>The fate of each record: it is stored (s), refused (r), or perhaps stored (p). The rest is the message.</summary>
    [Theory]
    [InlineData("sss", 2, 3, null)]
    [InlineData("rr", 2, 2, "SLU1 No.")]
    [InlineData("srs", 2, 2, "1 of 3 records were stored: number 1. The write has failed in partition 1. Sending all")]
    [InlineData("pr", 2, 2, "0 of 2 records were stored. 1 more may have been stored: number 1. The write has failed in partition 0, 1.")]
    [InlineData("sspps", 5, 5, "3 of 5 records were stored: number 1-2, 5. 2 more may have been stored: number 3-4. The write")]
    public async Task A_write_ends_after_a_failure_and_names_the_records_that_are_stored(string fates, int atOnce, int sent, string? text)
    {
        var producer = Stub.Of<IProducer<byte[]?, byte[]?>>(static (_, arguments) =>
            arguments is [ProducerRecord<byte[]?, byte[]?> record, ..] ? Produce(record) : ValueTask.CompletedTask);
        ProducerRecord<byte[]?, byte[]?>[] records =
            [.. fates.Select(static (fate, index) => new ProducerRecord<byte[]?, byte[]?>($"{fate}", null, null) { Partition = index })];
        var write = new RecordWrite(() => producer, records) { MaxAtOnce = atOnce };

        await write.ApplyAsync();

        string? message = Record.Exception(write.EnsureStored)?.Message;
        Assert.Equal((sent, text), (write.Outcomes.Length, message?[..Math.Min(message.Length, text?.Length ?? 0)]));

        static object Produce(ProducerRecord<byte[]?, byte[]?> record) => new ValueTask<DeliveryResult>(record.Topic == "s"
            ? Task.FromResult(default(DeliveryResult))
            : Task.FromException<DeliveryResult>(new ProduceException(Refusal)
            {
                Partition = record.Partition,
                Status = record.Topic == "p" ? PersistenceStatus.PossiblyPersisted : PersistenceStatus.NotPersisted,
            }));
    }

    [Theory]
    [InlineData(SaslMechanism.ScramSha512, SaslMechanism.ScramSha512, "changed for SCRAM-SHA-256, but not for SCRAM-SHA-512.\nNo.")]
    [InlineData(SaslMechanism.ScramSha256, SaslMechanism.ScramSha256, "changed for SCRAM-SHA-512, but not for SCRAM-SHA-256.\nNo.")]
    [InlineData(SaslMechanism.ScramSha512, SaslMechanism.ScramSha256, "SLU1 No.")]
    public async Task The_own_mechanism_of_a_user_changes_last(SaslMechanism own, SaslMechanism refused, string text)
    {
        ScramCredential[] stored = [new("ann", SaslMechanism.ScramSha256, 4096), new("ann", SaslMechanism.ScramSha512, 4096)];

        Exception failure = await Assert.ThrowsAnyAsync<Exception>(() => UserCredentials.ChangeEachAsync(
            stored, own, one => one.Mechanism == refused ? throw new KafkaException(Refusal) : Task.CompletedTask));

        Assert.EndsWith(text, failure.Message, StringComparison.Ordinal);
        Assert.Equal(own == refused, failure is CommandFailedException { Code: ExitCode.PartlyDone });
    }

    [Fact]
    public async Task A_call_that_fails_for_one_item_is_still_made_for_the_others() => Assert.Equal(
        [new(1), new(2, Refusal), new AdminResult<int>(3)],
        await EachItem.CallAsync([1, 2, 3], static item => item == 2 ? throw new KafkaException(Refusal) : Task.CompletedTask));

    [Fact]
    public async Task Each_broker_gets_its_own_moves_between_directories()
    {
        DirectoryMove[] moves =
            [new(1, new("t", 0), "/a", "/b", 5), new(2, new("t", 0), "/c", "/d", 5), new(1, new("t", 1), "/a", "/e", 5)];
        var change = new DirectoryChange(Answer(Move), moves, static move => move.To);

        await change.ApplyAsync();

        Assert.Equal(["1 /b /e", "2 /d"], _said);
        Assert.Equal([new(moves[0]), new(moves[2]), new AdminResult<DirectoryMove>(moves[1], Refusal)], change.Results);

        object Move(object?[] arguments)
        {
            var paths = (IReadOnlyDictionary<TopicPartition, string>)arguments[1]!;
            _said.Add($"{arguments[0]} {string.Join(' ', paths.Values)}");
            return Stub.List(paths.Keys.Select(one => new AdminResult<TopicPartition>(one, arguments[0] is 2 ? Refusal : null)));
        }
    }

    [Fact]
    public async Task Giving_up_letters_counts_those_of_all_ranges()
    {
        var surrender = new LetterSurrender(
            Answer(static arguments => Task.FromResult((long)arguments[3]! - (long)arguments[2]! + 1)), "g",
            [(new("t", 0), 3, 4), (new("t", 1), 10, 14)]);

        await surrender.ApplyAsync();

        Assert.Equal(7, surrender.Count);
    }

    /// <summary>Partition 0 gets its preferred leader, 1 has it already, and 2 is refused.</summary>
    [Theory]
    [InlineData(0, 0, false, "")]
    [InlineData(0, 0, true, "")]
    [InlineData(1, 0, true, "would return: 1.")]
    [InlineData(1, 0, false, "have returned: 1.")]
    [InlineData(3, 0, false, "have returned: 2. These partitions keep their leaders: t-2. No.")]
    [InlineData(0, 1, false, "Partitions whose preferred leader is still catching up: t-0. Run this command again")]
    public async Task A_balance_says_which_leaderships_have_returned(int inSync, int behind, bool isDryRun, string expected)
    {
        Error?[] errors = [null, Refusal with { Code = ErrorCode.ElectionNotNeeded }, Refusal];
        var admin = Stub.Of<IAdminClient>((_, arguments) => Stub.List(
            from one in (IEnumerable<TopicPartition>)arguments[0]! select new AdminResult<TopicPartition>(one, errors[one.Partition])));
        await using var said = new StringWriter { NewLine = " " };
        var cluster = new BalancedCluster(admin, TimeProvider.System, new("id", 1, []), said.WriteLine);

        await LeaderReturn.RunAsync(new DisplacedLeaders(List(inSync), List(behind)), cluster, said, isDryRun);

        string text = $"{said}".Replace("Leaderships that ", "", StringComparison.Ordinal)
            .Replace(" to their preferred brokers", "", StringComparison.Ordinal);
        Assert.Equal(expected, text.Split(" when they")[0].TrimEnd());

        static TopicPartition[] List(int count) => [.. Enumerable.Range(0, count).Select(static id => new TopicPartition("t", id))];
    }

    [Fact]
    public async Task A_read_that_a_plan_can_do_without_fails_only_if_the_user_has_stopped()
    {
        var reading = new OptionalReading(_said.Add, static failure => failure.Message, _stop.Token);

        Assert.Null(await reading.TryAsync("sizes", Task.FromException<string>(new KafkaException(Refusal))));
        await Assert.ThrowsAsync<IOException>(() => reading.TryAsync("sizes", Task.FromException<string>(new IOException())));
        await _stop.CancelAsync();
        await Assert.ThrowsAsync<TaskCanceledException>(() => reading.TryAsync("sizes", Task.FromCanceled<string>));

        Assert.Equal(["The sizes are left out. SLU1 No."], _said);
    }

    private ChangeContext Answer(Func<object?[], object> answer) => new(
        Stub.Of<IAdminClient>((_, arguments) => Equals(arguments[^1], _stop.Token) ? answer(arguments) : null), _said.Add, _stop.Token);
}
