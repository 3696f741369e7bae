using Sluice.Scenarios.Clients;
using Sluice.TestKit.Histories;

namespace Sluice.Scenarios;

/// <summary>
/// Takes three nodes from another release to this one and back, as docs/operate/upgrade.md says: <c>./campaign upgrade</c>. Producers, a
/// group with members of both protocols and a transactional copier work all the time, and none of them may see an error.
/// </summary>
internal sealed class RollingUpgrade(Campaign campaign)
{
    private const int Writers = 4;
    private const int FirstPort = 29_100;

    private readonly string _previous = campaign.File("--previous", "");
    private int _steps;

    public async Task RunAsync()
    {
        int seed = campaign.Seed();
        campaign.Begin();
        var cluster = campaign.Own(new ProcessCluster(_previous, 3, FirstPort));
        await cluster.StartAsync("log.segment.bytes=1048576", "metadata.log.max.record.bytes.between.snapshots=4096");
        var scenario = new Scenario(PlayAsync) { Limit = TimeSpan.FromMinutes(10) };
        campaign.Report(await ClientCampaign.PlayAsync(scenario, cluster, seed));
    }

    private async Task PlayAsync(ScenarioRun run)
    {
        await run.Admin.CreateTopicAsync(Copier.OutputOf(run.Topic), ScenarioRun.PartitionCount, cancellationToken: run.End);
        for (int i = 0; i < Writers; i++) run.Write();
        run.Join(GroupScenarios.Newer());
        run.Join(GroupScenarios.Classic(PartitionAssignmentStrategy.CooperativeSticky));
        ConsumerConfig copying = GroupScenarios.Newer();
        copying.GroupId = "copiers";
        run.Copy(copying, "copier");

        // After a kill, a release has to recover the files that the other one was writing.
        foreach (bool kills in (bool[])[false, true])
        {
            foreach (NodeProcess node in run.Nodes) await ReplaceAsync(run, node, campaign.Program, kills);
            foreach (NodeProcess node in run.Nodes) await ReplaceAsync(run, node, _previous, kills);
        }
        await run.WaitAsync();
        run.Expect((await run.Admin.ListScramCredentialsAsync(cancellationToken: run.End)).Count == _steps, "users were lost");
        run.Expect((await run.Admin.ListTopicsAsync(cancellationToken: run.End)).Count == _steps + 2, "topics were lost");
    }

    private async Task ReplaceAsync(ScenarioRun run, NodeProcess node, string program, bool kills)
    {
        await run.WaitAsync(3_000, 5_000);
        if (kills) node.Kill();
        else await node.StopAsync(run.End);
        node.Program = program;
        node.Start();
        ProgramResult health = SluiceProgram.Run("cluster", "health", "--exit-when-healthy", "--timeout", "2m", "-b", node.Bootstrap);
        if (health.ExitCode != 0) throw new InvalidOperationException($"The cluster is not healthy after node {node.Id}: {health}");

        // Each mix of releases writes metadata, and each node leads partitions.
        string name = $"step-{++_steps}";
        await run.Admin.CreateTopicAsync(name, cancellationToken: run.End);
        await run.Admin.SetScramCredentialAsync(name, SaslMechanism.ScramSha256, name, cancellationToken: run.End);
        await run.Admin.ElectLeadersAsync(cancellationToken: run.End);
        int written = run.History.Read().Count(static entry => entry.Kind == EntryKind.Acknowledged);
        string version = SluiceProgram.RunAs(program, null, "version").Out.Trim();
        Console.WriteLine($"{written:N0} records: node {node.Id} was {(kills ? "killed" : "stopped")}, and runs {version}");
    }
}
