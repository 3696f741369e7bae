using System.Net;
using System.Net.Sockets;
using Sluice.Cli.Commands.Doctor;
using Sluice.CliTests.Replay;
using Sluice.Operations.Health;
using Xunit;

namespace Sluice.CliTests.Commands;

public sealed class DoctorTests
{
    private static readonly DateTimeOffset Noon = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("HTTP/1.1 400 Bad Request\r\n\r\n", "Http")]
    [InlineData("\u0015\u0003\u0003\0\u0002\u0002P", "Tls")]
    [InlineData("SSH-2.0-OpenSSH\r\n", "OtherProtocol")]
    [InlineData("\0\0\0\u0005\r\n\r\n!", "OtherProtocol")]
    [InlineData("\0\0\0\u0010\r\n\r\n\0\0\0\0\0\u0001\0\u0003\0\0\0\u000c", "Broker")]
    [InlineData("\0\0\0\u0010\r\n\r\n\0\0\0\0\0\u0001\0\u0001\0\0\0\u000c", "Controller")]
    public async Task A_port_is_known_by_its_answer(string answer, string kind)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Task<ProbedPort> probe = PortProbe.ProbeAsync("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port, ReplayOptions.Patience);
        using Socket socket = await listener.AcceptSocketAsync(TestContext.Current.CancellationToken);
        socket.Send([.. answer.Select(static letter => (byte)letter)]);
        Assert.Equal(kind, (await probe).Kind.ToString());
    }

    [Fact]
    public void Of_old_ACLs_those_are_named_whose_range_gets_an_effect()
    {
        var acl = new Acl("User:a", AclOperation.Read, AclResourceType.Topic, "t");
        Finding found = Assert.Single(OldAclRanges.Judge([acl, acl with { Host = "10.0.0.0/8" }, acl with { Host = "office/8" }]));
        Assert.Contains("allow read for User:a on the topic \"t\" from 10.0.0.0/8", found.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, 1, "Ok")]
    [InlineData(3, 3, "Ok")]
    [InlineData(1, 3, "Warning")]
    public void Offsets_that_still_have_one_replica_after_brokers_have_joined_are_a_warning(int replicas, int brokers, string verdict)
    {
        var offsets = new TopicDescription("__consumer_offsets", default, true, [new(0, 1, [.. Enumerable.Range(1, replicas)], [1])]);
        Assert.Equal(verdict, CoordinatorTopic.All[0].Judge(offsets, brokers).Verdict.ToString());
    }

    [Fact]
    public void The_doctor_ends_although_nothing_answers()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        ProgramResult result = RunningCommand.Run($"doctor -b {listener.LocalEndpoint} --timeout 50ms");
        Assert.Equal(5, result.ExitCode);
        Assert.Contains("✘", result.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void A_listener_that_cannot_be_reached_is_a_problem_and_a_local_one_of_a_remote_broker_is_a_warning()
    {
        var broker = new BrokerDescription(1, "localhost", 9092, null, IsFenced: false);
        var local = new ProbedPort("localhost", 9092, PortKind.Broker) { Resolved = [IPAddress.Loopback] };
        ProbedPort remote = local with { Host = "kafka1", Resolved = [IPAddress.Parse("192.0.2.1")] };
        Assert.Equal(Verdict.Ok, PortFindings.JudgeListener(broker, local, local).Verdict);
        Assert.Equal(Verdict.Warning, PortFindings.JudgeListener(broker, local, remote).Verdict);
        Finding refused = PortFindings.JudgeListener(broker, local with { Kind = PortKind.Refused }, remote);
        Assert.Equal(Verdict.Problem, refused.Verdict);
        Assert.Contains("advertised.listeners", refused.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(-60, "is 1 min behind")]
    [InlineData(8, "agrees")]
    [InlineData(40, "is 30 s ahead of")]
    public void The_time_of_the_request_does_not_count_as_skew(int secondsAfterNoon, string expected)
    {
        MetadataQuorum quorum = CreateQuorum(Noon.AddSeconds(secondsAfterNoon));
        Assert.Contains(expected, ClusterFindings.JudgeClock(quorum, Noon, Noon.AddSeconds(10))!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_partition_without_a_leader_is_a_problem_and_one_with_a_missing_replica_is_a_warning()
    {
        var topic = new TopicDescription("a", default, false, [new(0, 1, [1], [1]), new(1, null, [2], []), new(2, 1, [1, 2], [1])]);
        HealthReport report = HealthJudge.Judge(new HealthSnapshot(new("id", 1, [])) { Topics = [topic] });
        Assert.Equal(
            [(Verdict.Problem, "no-leader"), (Verdict.Warning, "under-replicated")],
            ClusterFindings.ShowPartitions(report).Select(static finding => (finding.Verdict, finding.Kind!)));
    }

    [Fact]
    public void A_broker_that_hangs_is_not_blamed_on_its_advertised_listeners()
    {
        var port = new ProbedPort("kafka1", 9092, PortKind.Silent);
        Finding finding = PortFindings.JudgeListener(new BrokerDescription(1, "kafka1", 9092, null, IsFenced: false), port, port);
        Assert.DoesNotContain("advertised.listeners", finding.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void A_listener_that_leads_clients_on_to_a_dead_address_is_named_as_swapped()
    {
        var first = new ProbedPort("localhost", 29092, PortKind.Broker);
        Assert.Null(PortFindings.JudgeSwap(1, first, first with { Port = 9092 }));
        Finding? swap = PortFindings.JudgeSwap(1, first, new ProbedPort("kafka", 9092, PortKind.UnknownHost));
        Assert.Contains("swapped", swap?.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(50, "Problem")]
    [InlineData(5_000, "Warning")]
    [InlineData(50_000, "Ok")]
    public void A_disk_is_judged_by_its_free_space(long freeMiB, string verdict)
    {
        var directory = new LogDirectoryDescription("/data", []) { UsableBytes = freeMiB << 20, TotalBytes = 100L << 30 };
        Assert.Equal(verdict, ClusterFindings.JudgeDirectory(1, directory).Verdict.ToString());
    }

    [Theory]
    [InlineData(123, true, "takes 0.12 ms, so a producer that awaits each record gets at most 8,100 a second.", false)]
    [InlineData(0, true, "takes 0.001 ms", false)]
    [InlineData(5_000, true, "at most 200 a second.", true)]
    [InlineData(12_500, true, "at most 80 a second.", true)]
    [InlineData(12_500, false, "The broker doesn't flush before it acknowledges.", false)]
    public void Only_a_slow_flush_that_producers_wait_for_gets_advice(int micros, bool isBeforeAck, string message, bool hasAdvice)
    {
        Finding finding = FlushFindings.Judge(1, new FlushTiming("/data", TimeSpan.FromMicroseconds(micros)) { IsBeforeAck = isBeforeAck });
        Assert.Contains(message, finding.Message, StringComparison.Ordinal);
        Assert.Equal((hasAdvice ? Verdict.Warning : Verdict.Ok, hasAdvice), (finding.Verdict, finding.Remedy is not null));
    }

    [Fact]
    public void A_flush_that_could_not_be_timed_is_a_warning_with_its_reason()
    {
        Finding finding = FlushFindings.Judge(1, new FlushTiming("/data", Median: null) { Failure = "No space" });
        Assert.Equal((Verdict.Warning, "No flush could be timed on /data of broker 1. No space."), (finding.Verdict, finding.Message));
    }

    [Theory]
    [InlineData(ErrorCode.ClusterAuthorizationFailed, ""), InlineData(ErrorCode.UnsupportedVersion, "Ok Not checked. No.")]
    public void A_broker_that_times_no_flush_is_no_problem(ErrorCode code, string said) => Assert.Equal(
        said,
        string.Concat(FlushFindings.Judge(new(1, null, new(code, "SLU1", "No."))).Select(static one => $"{one.Verdict} {one.Message}")));

    [Fact]
    public void The_help_says_what_the_doctor_writes_and_what_its_exit_codes_mean() =>
        Assert.Matches(@"(?s)writes\s+a\s+small\s+file.*The exit code is 0", RunningCommand.Run("doctor --help").Out);

    private static MetadataQuorum CreateQuorum(params DateTimeOffset?[] caughtUp) =>
        new(1, 1, 0, [.. caughtUp.Select(static (time, i) => new QuorumNode(i + 1, default, 0) { LastCaughtUp = time })], []);
}
