namespace Sluice.Scenarios.Migration;

/// <summary>
/// Restarts all nodes three times, as docs/deploy/migrate-from-apache-kafka.md says: with Apache Kafka for comparison, with Sluice, and
/// with Apache Kafka again. In both directions, the first node comes back with an empty disk.
/// <para>The longest delay until a record reaches an application may be at most a second longer than during the restart of Kafka
/// itself.</para>
/// </summary>
internal sealed class MigrationRun(MigrationOptions options, SecuredCluster cluster, JavaApplications applications)
{
    /// <summary>Clients and followers wait up to this long before a retry, so pauses differ by this much through chance alone.</summary>
    private const int BackoffMs = 1_000;

    private const int MaxLineLength = 400;

    private readonly MetadataChanges _changes = new(cluster);
    private readonly NodeLogs _logs = new(cluster.Nodes);
    private readonly SortedSet<string> _mixes = [];
    private readonly List<string> _problems = [];
    private bool _isMoving;

    /// <summary><c>./campaign migrate</c></summary>
    public static async Task RunAsync(Campaign campaign)
    {
        var options = new MigrationOptions(campaign);
        string[] layouts = campaign.Choices("--on", MigrationOptions.Layouts, MigrationOptions.Layouts[..2]);
        Needs.Kafka();
        campaign.Begin();

        // No JVM lives long enough to gain from its optimizing compiler, whose work would only make Kafka's pauses longer.
        Environment.SetEnvironmentVariable("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
        foreach (string layout in layouts)
        {
            options.Layout = layout;
            Console.WriteLine($"on {layout}");
            await campaign.PlayAsync(async () =>
            {
                var cluster = campaign.Own(new SecuredCluster(options));
                var applications = new JavaApplications(cluster, campaign.Own(new ClientProcesses("Migration")));
                campaign.Report(await new MigrationRun(options, cluster, applications).PlayAsync());
            });
        }
    }

    /// <summary>Returns what is wrong.</summary>
    private async Task<IReadOnlyList<string>> PlayAsync()
    {
        await cluster.StartSecuredAsync();
        await _changes.ReadLevelsAsync();
        await applications.StartAsync();
        Console.Write(RunWithCluster("doctor", "migrate", cluster.Brokers[0].SettingsFile));
        await applications.MeasurePausesAsync();
        Dictionary<string, long> baseline = options.Compares ? await RollAsync(ApacheKafka.Program) : [];
        ReadLogs();
        _isMoving = true;
        Dictionary<string, long> toSluice = await RollAsync(options.Program);
        Dictionary<string, long> back = await RollAsync(ApacheKafka.Program);
        await applications.FinishAsync();
        _problems.AddRange(ReplicaJudge.Compare(cluster, "load-records"));
        Console.WriteLine($"Passed through: {string.Join("; ", _mixes)}.");
        _problems.AddRange(ListWantedMixes().Except(_mixes).Select(static mix => $"The cluster never had {mix}."));
        if (!options.Compares) return _problems;
        Console.WriteLine($"{"longest pause in ms",-20}{"restart",10}{"to Sluice",10}{"back",10}");
        foreach (string name in baseline.Keys) Console.WriteLine($"{name,-20}{baseline[name],10}{toSluice[name],10}{back[name],10}");
        if (Math.Max(toSluice.Values.Max(), back.Values.Max()) > baseline.Values.Max() + BackoffMs)
            _problems.Add("The move had a longer pause than the rolling restart. Was the machine busy with something else?");
        return _problems;
    }

    private static string KindOf(NodeProcess node) => node.IsApache ? "Kafka" : "Sluice";

    /// <summary>Takes brokers first and the active controller last. Returns the longest pause of each application.</summary>
    private async Task<Dictionary<string, long>> RollAsync(string program)
    {
        Dictionary<string, long> longest = [];
        for (List<NodeProcess> left = [.. cluster.Nodes]; left.Count > 0;)
        {
            NodeProcess leader = await cluster.FindActiveControllerAsync();
            NodeProcess node = left.MinBy(one => (one == leader, -one.Id))!;
            string before = KindOf(node);
            await ReplaceAsync(node, program, emptiesDisk: _isMoving && left.Count == cluster.Nodes.Count);
            left.Remove(node);
            await cluster.Admin.ElectLeadersAsync();
            await _changes.MakeAsync();
            NoteMixes(leader = await cluster.FindActiveControllerAsync());
            Dictionary<string, long> pauses = await applications.MeasurePausesAsync();
            foreach ((string name, long ms) in pauses) longest[name] = Math.Max(ms, longest.GetValueOrDefault(name));
            ReadLogs();
            Console.WriteLine($"{DateTime.Now:HH:mm:ss} node {node.Id}: {before} → {KindOf(node)}; {KindOf(leader)} {leader.Id} leads; "
                + $"pauses in ms: {string.Join(", ", pauses.Select(static one => $"{one.Key} {one.Value}"))}");
        }
        return longest;
    }

    private async Task ReplaceAsync(NodeProcess node, string program, bool emptiesDisk)
    {
        if (emptiesDisk) await cluster.WaitUntilAsync("the metadata log has lost its beginning", NeedsSnapshotAsync);
        using var limit = new CancellationTokenSource(SluiceProgram.Patience);
        if (options.Kills) node.Kill();
        else await node.StopAsync(limit.Token);
        ReadLogs();
        node.Program = program;
        if (emptiesDisk)
        {
            Directory.Delete(node.DataDirectory, recursive: true);
            cluster.Format(node);
        }
        node.Start();
        await cluster.WaitUntilHealthyAsync();
        if (!emptiesDisk) return;
        _mixes.Add($"an empty {KindOf(node)} node with {KindOf(await cluster.FindActiveControllerAsync())}'s snapshot");
        if (options.HasDynamicQuorum && cluster.Controllers.Contains(node)) await ReplaceVoterAsync(node);
    }

    private async Task<bool> NeedsSnapshotAsync()
    {
        string data = (await cluster.FindActiveControllerAsync()).DataDirectory;
        string log = Directory.GetDirectories(data, "__cluster_metadata-0", SearchOption.AllDirectories).Single();
        return !File.Exists(Path.Combine(log, $"{0:D20}.log"));
    }

    /// <summary>A dynamic quorum identifies a voter by its directory id, so one with a new disk must be removed and added.</summary>
    private async Task ReplaceVoterAsync(NodeProcess node)
    {
        MetadataQuorum quorum = await cluster.Admin.DescribeMetadataQuorumAsync();
        QuorumNode fresh = quorum.Observers.Where(one => one.Id == node.Id).MaxBy(static one => one.LogEndOffset)!;
        await cluster.Admin.RemoveVoterAsync(node.Id, quorum.Voters.Single(one => one.Id == node.Id).DirectoryId);
        await cluster.Admin.AddVoterAsync(node.Id, fresh.DirectoryId, [new("CONTROLLER", "127.0.0.1", node.ControllerPort)]);
    }

    private void NoteMixes(NodeProcess leader)
    {
        if (cluster.Controllers.Any(one => one.IsApache != leader.IsApache)) _mixes.Add($"mixed voters led by {KindOf(leader)}");
        else if (cluster.Brokers.FirstOrDefault(one => one.IsApache != leader.IsApache) is { } broker)
            _mixes.Add($"{KindOf(broker)} brokers under a {KindOf(leader)} quorum");
    }

    private IEnumerable<string> ListWantedMixes()
    {
        foreach ((string one, string other) in new[] { ("Kafka", "Sluice"), ("Sluice", "Kafka") })
        {
            yield return $"mixed voters led by {one}";
            yield return $"an empty {one} node with {other}'s snapshot";
            if (options.HasSeparateRoles) yield return $"{one} brokers under a {other} quorum";
        }
    }

    private void ReadLogs()
    {
        foreach (string line in _logs.ReadNewKinds().Where(_ => _isMoving))
        {
            Console.WriteLine($"    {line[..Math.Min(line.Length, MaxLineLength)]}");
            if (options.Compares && NodeLogs.IsError(line)) _problems.Add(line);
        }
    }

    private string RunWithCluster(params string[] command)
    {
        string[] words = [.. command, "--command-config", cluster.WriteClientSettings("admin"), "-X", "default.api.timeout.ms=60000"];
        ProgramResult result = SluiceProgram.RunAs(options.Program, null, words);
        if (result.ExitCode != 0) _problems.Add($"sluice {string.Join(' ', command)} has failed: {result}");
        return result.Out;
    }
}
