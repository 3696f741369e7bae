using Sluice.Operations.Reporting;
using Xunit;

namespace Sluice.CliTests.Commands;

/// <summary>Commands that the cluster would accept, although they don't do what their user wants.</summary>
public sealed class AimTests(TerminalTests.OneNode node) : IClassFixture<TerminalTests.OneNode>
{
    [Theory]
    [InlineData("set --all-brokers retention.ms=-1", "Their default is log.retention.ms")]
    [InlineData("unset --broker 1 retention.ms", "Their default is log.retention.ms")]
    [InlineData("set --all-brokers log.retention.mss=1", "Did you mean log.retention.ms?")]
    [InlineData("set --broker 1 com.example.plugin=1", "kafka-configs stores any name")]
    [InlineData("set --all-brokers sluice.nonsense=1", "kafka-configs stores any name")]
    public void A_setting_that_no_broker_reads_is_refused(string change, string advice)
    {
        Assert.Contains(advice, Run($"config {change} --yes", ExitCode.Usage).Error, StringComparison.Ordinal);

        node.Cluster.WaitForMetadata();
        Assert.DoesNotContain("(secret)", Run("config get --all-brokers -o table").Out, StringComparison.Ordinal);
    }

    [Fact]
    public void A_tombstone_goes_where_its_key_is()
    {
        string topic = Create("-p 6 -c cleanup.policy=compact");
        Run($"produce {topic} -k milk 1 -p 2");
        Run($"produce {topic} -k milk 2 -p 5");
        Run($"produce {topic} -k tea 3 -p 0");

        Run($"produce {topic} --tombstone -k milk");

        string[] records = Run($"consume {topic} -f %p:%k:%V").Out.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(["0:tea:1", "2:milk:-1", "2:milk:1", "5:milk:-1", "5:milk:1"], records.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("-p 1", "produce TOPIC --tombstone -k a", "is not compacted")]
    [InlineData("-c cleanup.policy=compact", "config set -t TOPIC retention.ms=7d", "deletes nothing")]
    [InlineData("-p 1", "topic alter TOPIC -c min.insync.replicas=2", "more replicas than the 1")]
    [InlineData("-p 1", "topic create TOPIC --if-not-exists -p 3 -c retention.ms=1d", "keeps partitions=1, retention.ms=604800000")]
    [InlineData("-p 1", "topic create TOPIC-b 3 --dry-run", "write -p 3")]
    [InlineData("-p 1", "consume TOPIC --from 1767261600000", "A time begins with @")]
    [InlineData("-p 1", "group reset TOPIC -t TOPIC --to @2999-01-01 --dry-run", "is in the future")]
    [InlineData("-c cleanup.policy=compact", "topic alter TOPIC -p 9 --dry-run", "never replaces their values")]
    [InlineData("-p 1", "topic create TOPIC-b -c local.retention.ms=1h --dry-run", "without remote.storage.enable")]
    [InlineData("-p 1", "topic create TOPIC-b -c min.compaction.lag.ms=1h --dry-run", "lacks compact")]
    [InlineData("-p 1", "config set --all-brokers log.retention.ms=7 --dry-run", "write 7d")]
    [InlineData("-p 1", "topic alter TOPIC -c cleanup.policy=compact -c cleanup.policy=delete", "only its last value")]
    public void What_has_an_effect_but_hardly_the_wanted_one_gets_a_warning(string flags, string line, string warning) =>
        Assert.Contains(warning, Run(line.Replace("TOPIC", Create(flags), StringComparison.Ordinal)).Error, StringComparison.Ordinal);

    [Theory]
    [InlineData("-p 1", false)]
    [InlineData("-c sluice.retention.from.arrival=false", true)]
    [InlineData("-c sluice.retention.from.arrival=false -c retention.ms=-1", false)]
    [InlineData("-c sluice.retention.from.arrival=false -c retention.ms=99999d", false)]
    [InlineData("-c sluice.retention.from.arrival=false -c cleanup.policy=compact", false)]
    [InlineData("-c sluice.retention.from.arrival=false -c message.timestamp.type=LogAppendTime", false)]
    public void Records_that_have_expired_before_they_are_sent_are_refused(string flags, bool expires)
    {
        const string Old = """{"key":1,"value":1,"timestamp":1500000000000}""";

        string said = Run($"produce {Create(flags)} --json {Old}", expires ? ExitCode.Failed : ExitCode.Ok).Error;

        Assert.Equal(expires, said.Contains("--allow-expired", StringComparison.Ordinal));
    }

    [Fact]
    public void A_change_for_all_brokers_names_the_one_that_it_does_not_reach()
    {
        Run("config set --broker 1 log.roll.ms=9d");
        node.Cluster.WaitForMetadata();

        Assert.Contains("Broker 1 keeps its own", Run("config set --all-brokers log.roll.ms=8d").Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_dry_run_does_not_promise_to_trim_a_compacted_topic()
    {
        string topic = Create("-c cleanup.policy=compact");
        Run($"produce {topic} -k tea 1");

        string said = Run($"topic trim {topic} --before end --dry-run", ExitCode.Failed).Error;

        Assert.Contains("Add delete to its cleanup.policy", said, StringComparison.Ordinal);
    }

    [Fact]
    public void A_time_in_the_future_does_not_empty_a_topic()
    {
        string topic = Create("-p 1");
        Run($"produce {topic} tea");

        Run($"topic trim {topic} --before @2999-01-01 --yes", ExitCode.Usage);

        Assert.Equal("tea\n", Run($"consume {topic}").Out);
    }

    [Theory]
    [InlineData("acl deny user:alice read -t a", "hardly the name")]
    [InlineData("acl deny group:ops read -t a", "hardly the name")]
    [InlineData("acl deny alice,bob read -t a", "hardly the name")]
    [InlineData("acl grant app-* read -t a", "hardly the name")]
    [InlineData("acl grant CN=*.shop,O=Tea read -t a,b", "No topic can have")]
    [InlineData("acl grant User:a,b read -t *.dlt", "No topic can have")]
    [InlineData("acl grant * read -t a --host 10.1", "would mean 10.0.0.1")]
    [InlineData("user create User:alice", "Leave out")]
    public void A_name_that_would_match_nothing_is_refused(string line, string advice) =>
        Assert.Contains(advice, Run(line, ExitCode.Usage).Error, StringComparison.Ordinal);

    [Fact]
    public void Deleting_a_user_says_that_its_connections_end_although_nobody_has_set_that()
    {
        Assert.Equal(ExitCode.Ok, RunningCommand.Run($"user create leaver {node.Cluster.Flags}", "a-long-secret\n").ExitCode);
        node.Cluster.WaitForMetadata();

        Assert.Contains("delegation tokens end", Run("user delete leaver --yes").ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1767261600000)]
    [InlineData(1767261600)]
    [InlineData(20260101)]
    public void A_time_without_its_sign_does_not_let_a_group_skip_all_records(long time)
    {
        string topic = Create("-p 1");

        Run($"group reset {topic} -t {topic} --to {time} --yes", ExitCode.Usage);

        Run($"group describe {topic}", ExitCode.NotFound);
    }

    [Theory]
    [InlineData("gs://bucket/backups")]
    [InlineData("https://user:secret@example.test/backups")]
    [InlineData("s3:/bucket")]
    [InlineData("azure://account")]
    [InlineData("me@host:/backups")]
    [InlineData("me@host:backups")]
    [InlineData("s3:bucket/backups")]
    [InlineData("~/backups")]
    public void A_backup_goes_into_no_folder_that_is_named_like_a_URL(string url)
    {
        Assert.DoesNotContain("secret", Run($"backup create {url}", ExitCode.Usage).Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(url));
    }

    [Fact]
    public void A_folder_may_have_a_time_in_its_name() =>
        Assert.Equal(ExitCode.NotFound, RunningCommand.Run("backup list shop@2026-01-31T10:30").ExitCode);

    private string Create(string flags)
    {
        string topic = $"t{Guid.NewGuid():N}";
        node.Cluster.Run($"topic create {topic} {flags} {node.Cluster.Flags}");
        node.Cluster.WaitForMetadata();
        return topic;
    }

    private ProgramResult Run(string line, int exitCode = ExitCode.Ok)
    {
        ProgramResult result = RunningCommand.Run($"{line} {node.Cluster.Flags}");
        Assert.True(result.ExitCode == exitCode, result.ToString());
        return result;
    }
}
