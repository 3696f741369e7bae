using Sluice.Cli.Commands.Applying;
using Sluice.Cli.Commands.Applying.Files;
using Sluice.Cli.Commands.Applying.Planning;
using Xunit;

namespace Sluice.CliTests.Applying;

public sealed class ApplyPlanTests
{
    private const Sections Everything = Sections.Topics | Sections.Settings | Sections.Acls | Sections.Quotas;
    private const string Nothing = "{settings: {}, topics: {}, acls: [], quotas: []}";

    private static readonly Acl MayAlter = new("User:ci", AclOperation.Alter, AclResourceType.Cluster, Acl.ClusterName);

    private static readonly PresentState Cluster = new()
    {
        Settings = new Dictionary<string, ConfigValue>
        {
            ["min.insync.replicas"] = new("1", ConfigOrigin.AllBrokers),
            ["sluice.drained.brokers"] = new("3", ConfigOrigin.AllBrokers),
            ["plugin.secret"] = new(null, ConfigOrigin.AllBrokers) { IsSecret = true },
            ["log.retention.ms"] = new("86400000", ConfigOrigin.AllBrokers),
        },
        Topics = Topics("orders", "_confluent-metrics", "app-store-changelog", "connect-offsets"),
        Acls = [MayAlter],
        Quotas = [Quota(new(User: "ci"))],
        Caller = "User:ci",
    };

    [Theory]
    [InlineData("# nothing", 1, "empty")]
    [InlineData("topics:\n", 1, "Write {} for none")]
    [InlineData("acls: []\ntopcs: {}", 2, "Did you mean topics?")]
    [InlineData("topics:\n  a: {}\n  a: {}", 3, "also in line 2")]
    [InlineData("topics:\n  a: {}\n\tb: {}", 3, "not valid YAML")]
    [InlineData("topics:\n  a: {}\n\0  b: {}", 3, "not UTF-8")]
    [InlineData("topics:\n  a: {}\n# \uFDD0", 3, "not UTF-8")]
    [InlineData("topics:\n  a:\n    partitions: 1\n   replicas: 1\n  b: {}\n", 4, "not valid YAML")]
    [InlineData("topics:\n  a:\n    partitions: 1\n     replicas: 1\n  b: {}\n", 4, "not valid YAML")]
    [InlineData("settings:\n  log.retention.ms:\u00A01d", 2, "no-break space")]
    [InlineData("topics: {a: {}}\n---\ntopics: [a]", 3, "also in line 1")]
    [InlineData("topics: &a\n  b: *a", 2, "no anchor")]
    [InlineData("acls: [[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]", 1, "nested")]
    [InlineData("topics:\n  a:\n    partitions: 0", 3, "at least 1")]
    [InlineData("topics:\n  orders:\n    partitions: 2", 3, "none can be removed")]
    [InlineData("topics:\n  a:\n    settings:\n      retention.ms:", 4, "has no value")]
    [InlineData("topics:\n  a:\n    settings:\n      retention.ms: 3M", 4, "such as 30s")]
    [InlineData("topics:\n  a.b: {}\n  a_b: {}", 2, "collides")]
    [InlineData("topics:\n  __consumer_offsets: {}", 2, "itself manages")]
    [InlineData("ignore-topics:\n  - ^tmp", 2, "matches no topic")]
    [InlineData("settings:\n  retention.ms: 1d", 2, "log.retention.ms")]
    [InlineData("settings:\n  ssl.key.password: x", 2, "hides the value")]
    [InlineData("settings:\n  sluice.drained.brokers: 1", 2, "managed by the cluster")]
    [InlineData("acls:\n  - user: a\n    topic: *\n", 3, "in quotes")]
    [InlineData("acls:\n  - {user: a, deny: read, topic: shop.*}", 2, "not a pattern")]
    [InlineData("acls:\n  - {user: a, deny: write, group: g}", 2, "only these operations")]
    [InlineData("acls:\n  - {user: a, deny: read, topic: t, host: 10.1}", 2, "whole IP address")]
    [InlineData("acls:\n  - {principal: a, deny: read, topic: t}", 2, "no principal")]
    [InlineData("quotas:\n  - {user: '*', producer_byte_rate: 1}", 2, "<default>")]
    [InlineData("quotas:\n  - {user: a, producer_byte_rate: 1}\n  - {user: a, producer_byte_rate: 2}", 3, "also in line 2")]
    public void A_wrong_file_is_refused_with_its_line(string text, int line, string reason)
    {
        var notes = new ReadingNotes(Everything);
        ClusterFile file = ApplyFileTests.Read(notes, text);

        FileProblem first = notes.Problems.Count > 0 ? notes.Problems[0] : Plan.Make(file, Cluster, Sections.None).Problems[0];

        Assert.Contains(reason, first.Message, StringComparison.Ordinal);
        Assert.Equal(line, first.Place.Line);
    }

    [Fact]
    public void An_export_changes_nothing_whatever_the_names_are_and_has_neither_secrets_nor_notes()
    {
        string[] names = ["*", "null", "~", "a: b #c", " x\n\ty ", "<default>", "\\<default>", "주문😀", "\u001b\0\u0085", "a:", "a,b", "<<"];
        PresentState state = Cluster with
        {
            Topics = Topics("no", "007", "null", "-", "1e3", "---", new string('t', 249)),
            Acls = [.. names.Select(name => new Acl($"Group:{name}", AclOperation.Write, AclResourceType.Group, name) { Host = name })],
            Quotas = [.. names.Append(QuotaClients.Default).Select(static name => Quota(new(name, name)))],
        };

        string text = ClusterFileWriter.Format(state.Export());

        Assert.Empty(Make(text, Everything, state).Changes);
        Assert.DoesNotMatch("secret|drained|throttled|insync", text);
    }

    [Fact]
    public void Another_spelling_of_a_value_is_no_change() => Assert.Empty(Make(
        """
        x-usual: &usual {partitions: 1, replicas: 2}
        settings: {log.retention.ms: 1d}
        topics: {orders: {<<: *usual, partitions: 3, settings: {min.cleanable.dirty.ratio: .50, cleanup.policy: [compact, delete]}}}
        acls: [{user: ci, allow: ALTER, cluster: true}]
        quotas: [{user: ci, producer_byte_rate: 1KiB}]
        """, Everything).Changes);

    [Fact]
    public void Only_the_kinds_that_are_asked_for_are_deleted()
    {
        Assert.Empty(Make(Nothing).Changes);
        Assert.Equal([1, 1, 1, 1], Make(Nothing).Unlisted.Values);
        Assert.IsType<Change.SetQuota>(Assert.Single(Make(Nothing, Sections.Quotas).Changes));
    }

    [Fact]
    public void Pruning_spares_internal_and_ignored_topics_and_the_settings_of_the_controller()
    {
        Assert.Equal(["log.retention.ms", "orders"], Describe(Make(Nothing, Sections.Topics | Sections.Settings)));
        Assert.Empty(Make("{topics: {}, ignore-topics: [ord*]}", Sections.Topics).Changes);
        Assert.Equal(
            ["orders cleanup.policy", "orders min.cleanable.dirty.ratio"], Describe(Make("topics: {orders: {}}", Sections.Settings)));
        Assert.All(Make(Nothing, Everything).Changes, static change => Assert.NotNull(change.Risk));
    }

    [Fact]
    public void A_safeguard_ends_only_if_the_file_says_so()
    {
        Dictionary<string, ConfigValue> protection = new() { ["sluice.deletion.protection"] = new("true", ConfigOrigin.Topic) };
        PresentState state = Cluster with
        {
            Settings = new Dictionary<string, ConfigValue>
            {
                ["sluice.deleted.topic.retention.ms"] = new("21600000", ConfigOrigin.AllBrokers),
                ["sluice.sasl.revocation.enable"] = new("true", ConfigOrigin.AllBrokers),
                ["sluice.quorum.manage.voters"] = new("true", ConfigOrigin.AllBrokers),
            },
            Topics = new Dictionary<string, PresentState.Topic> { ["orders"] = new("orders", 1, [1], protection) },
        };

        Assert.Empty(Make("{settings: {}, topics: {orders: {}}}", Everything, state).Changes);
        Assert.Single(Plan.Make(new ClusterFile { Topics = [] }, state, Everything).Problems);
        Assert.Single(Make("topics: {orders: {settings: {sluice.deletion.protection: false}}}", state: state).Changes);
    }

    [Fact]
    public void A_schedule_topic_comes_after_its_target_and_is_not_pruned_of_the_settings_that_came_with_the_target()
    {
        Dictionary<string, ConfigValue> stored = new()
        {
            ["sluice.schedule.target"] = new("orders", ConfigOrigin.Topic),
            ["retention.ms"] = new("-1", ConfigOrigin.Topic),
        };
        PresentState state = Cluster with { Topics = new Dictionary<string, PresentState.Topic> { ["a"] = new("a", 1, [1], stored) } };
        const string File = "topics: {a: {settings: {sluice.schedule.target: c}}, b: {settings: {sluice.schedule.target: c}}, c: {}}";

        Assert.Empty(Make("topics: {a: {}}", Sections.Settings, state).Changes);
        Assert.Equal(["c", "a", "b"], PlanOrder.Split(Make(File, Sections.Settings, state).Changes).Select(step => step.Single().Name));
    }

    [Theory]
    [InlineData(4, "sluice.schedule.delay.ms: 5", "retention.ms | partitions | sluice.schedule.delay.ms")]
    [InlineData(4, "sluice.schedule.target: ''", "retention.ms | partitions | sluice.schedule.target")]
    [InlineData(3, "sluice.schedule.target: ''", "retention.ms sluice.schedule.target")]
    public void A_topic_grows_before_it_becomes_a_paused_schedule_topic(int partitions, string setting, string steps)
    {
        Plan plan = Make("topics: {orders: {partitions: " + partitions + ", settings: {retention.ms: 2d, " + setting + "}}}");

        IEnumerable<string> properties = PlanOrder.Split(plan.Changes).Select(step => string.Join(' ', step.Select(one => one.Property)));
        Assert.Equal(steps, string.Join(" | ", properties));
    }

    [Theory]
    [InlineData("topics: {orders: {settings: {retention.ms: 1h}}}", true)]
    [InlineData("topics: {orders: {settings: {retention.ms: 1d}}}", false)]
    [InlineData("settings: {log.retention.ms: 1h}", true)]
    [InlineData("topics: {orders: {replicas: 1}}", true)]
    [InlineData("topics: {orders: {replicas: 3}}", false)]
    [InlineData("acls: [{user: a, deny: read, topic: t}]", true)]
    [InlineData("acls: [{user: a, allow: read, topic: t}]", false)]
    public void What_takes_records_or_permissions_needs_consent(string text, bool isRisky) =>
        Assert.Equal(isRisky, Assert.Single(Make(text).Changes).Risk is not null);

    [Theory]
    [InlineData("acls: []", true)]
    [InlineData("acls: [{user: ci, allow: alter, cluster: true}, {user: '*', deny: all, cluster: true}]", true)]
    [InlineData("acls: [{user: ci, allow: all, cluster: true}]", false)]
    public void A_caller_who_would_be_locked_out_is_told(string text, bool isLockedOut) => Assert.Equal(
        isLockedOut, Make(text, Sections.Acls).Changes.Exists(change => $"{change.Risk}".Contains("you (", StringComparison.Ordinal)));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_first_grant_on_the_cluster_needs_consent_only_if_everyone_was_allowed(bool wasOpen)
    {
        Plan plan = Make("acls: [{user: a, allow: all, cluster: true}]", state: Cluster with { Acls = [], MayAllowEveryone = wasOpen });

        Assert.Equal(wasOpen, Assert.Single(plan.Changes).Risk is not null);
    }

    [Fact]
    public void A_topic_gets_its_retention_before_the_default_shrinks_and_its_minimum_after_its_replicas() => Assert.Equal(
        ["orders retention.ms", "log.retention.ms", "orders replicas", "orders min.insync.replicas", "orders partitions"],
        Describe(Make("""
            settings: {log.retention.ms: 1h}
            topics: {orders: {partitions: 4, replicas: 4, settings: {min.insync.replicas: 3, retention.ms: 12h}}}
            """)));

    [Fact]
    public void A_moving_partition_keeps_its_factor_and_one_that_gains_a_replica_has_not_got_it_yet()
    {
        var topic = new TopicDescription("t", default, IsInternal: false, [new(0, Leader: 1, Replicas: [1, 2, 3], InSync: [1, 2])]);

        Assert.Equal([2], FindFactors(removing: [1]));
        Assert.Equal([2, 3], FindFactors(removing: []));

        int[] FindFactors(int[] removing) => StateReader.FindFactors(
            topic, new[] { new PartitionReassignment(new("t", 0), [1, 2, 3], [3], removing) }.ToLookup(static move => move.Partition));
    }

    [Theory]
    [InlineData("new", 1, 1, "1")]
    [InlineData("new", 2, 2, "2")]
    [InlineData("new", 5, 3, "2")]
    [InlineData("orders", 1, 2, "2")]
    public void Replicas_fit_the_brokers_but_a_topic_loses_none(string name, int brokers, int replicas, string minimum)
    {
        string text = "topics: {" + name + ": {replicas: 3, settings: {min.insync.replicas: 2}}}";

        ClusterFile.Topic topic = new ReplicaFit(Cluster, brokers).Apply(ApplyFileTests.Read(new(Sections.None), text)).Topics![0];

        Assert.Equal((replicas, minimum), (topic.Replicas!.Value, topic.Settings[0].Value));
    }

    [Theory]
    [InlineData("strimzi.io/managed: 'false'")]
    [InlineData("strimzi.io/pause-reconciliation: 'true'")]
    public void A_topic_that_Strimzi_leaves_alone_is_neither_changed_nor_pruned(string annotation) => Assert.Empty(Make(
        ApplyFileTests.Topic + "metadata: {name: o, annotations: {" + annotation + "}}\nspec: {topicName: orders, partitions: 9}",
        Everything).Changes);

    [Fact]
    public void An_ACL_of_a_KafkaUser_that_has_no_effect_is_created_with_a_warning()
    {
        Plan plan = Make(
            ApplyFileTests.User + "spec: {authorization: {type: simple, acls: [{resource: {type: group, name: g}, operation: Write}]}}");

        Assert.IsType<Change.CreateAcl>(Assert.Single(plan.Changes));
        Assert.Contains("no effect", Assert.Single(plan.Warnings), StringComparison.Ordinal);
    }

    private static IEnumerable<string> Describe(Plan plan) =>
        from step in PlanOrder.Split(plan.Changes) from change in step select $"{change.Name} {change.Property}".Trim();

    private static Plan Make(string text, Sections pruned = Sections.None, PresentState? state = null)
    {
        var notes = new ReadingNotes(pruned);
        var plan = Plan.Make(ApplyFileTests.Read(notes, text), state ?? Cluster, pruned);
        Assert.Empty(notes.Problems.Concat(plan.Problems));
        return plan;
    }

    private static ClientQuota Quota(QuotaClients clients) =>
        new(clients, new Dictionary<string, double> { ["producer_byte_rate"] = 1024 });

    private static Dictionary<string, PresentState.Topic> Topics(params string[] names) => names.ToDictionary(
        static name => name,
        static name => new PresentState.Topic(name, Partitions: 3, Factors: [2], new Dictionary<string, ConfigValue>
        {
            ["retention.ms"] = new("86400000", ConfigOrigin.AllBrokers),
            ["cleanup.policy"] = new("compact,delete", ConfigOrigin.Topic),
            ["min.cleanable.dirty.ratio"] = new("0.5", ConfigOrigin.Topic),
            ["leader.replication.throttled.replicas"] = new("0:1", ConfigOrigin.Topic),
        }));
}
