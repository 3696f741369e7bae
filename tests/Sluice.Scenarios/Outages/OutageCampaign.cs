namespace Sluice.Scenarios.Outages;

/// <summary>Makes one node of a real cluster sick, in one way after the other: <c>./campaign outages</c>.</summary>
internal static class OutageCampaign
{
    public static async Task RunAsync(Campaign campaign)
    {
        var options = new OutageOptions(campaign);
        Needs.Linux("nft", "gcc");
        if (options.IsApache || options.HasJava) Needs.Kafka();
        var cluster = campaign.Own(new OutageCluster(options, campaign.BeginIsolated(keepsFiles: campaign.Flag("--keep"))));
        foreach (SickMachine machine in cluster.Machines) campaign.Own(machine);
        await cluster.FoundAsync(options.Settings);

        // Each round closes its clients. After an exception the process ends, and closing those that are stuck would only delay that.
        List<ClientLibrary> libraries = [new SluiceLibrary(cluster.Connection), new LibrdkafkaLibrary(cluster.Connection, cluster.Folder)];
        if (options.HasJava) libraries.Add(campaign.Own(new JavaLibrary(cluster.Connection)));
        List<OutageResult> results = [];
        campaign.Defer(() => OutageResult.Print(results, isJudged: !options.IsApache));
        if (options.IsHealthyRun) Report(await new HealthyRun(cluster).PlayAsync(libraries));
        foreach ((int round, string name) in options.IsHealthyRun ? [] : options.Faults.Index())
        {
            OutageFault fault = OutageFaults.All.Single(fault => fault.Name == name);
            Cast cast = await Cast.ChooseAsync(cluster, round);
            if (fault.NeedsBroker && !cast.Sick.IsBroker) Console.WriteLine($"{name} is left out, because S is no broker.");
            else Report(await new OutageRound(cast, fault, $"{name}-{round + 1}").PlayAsync(libraries));
        }

        void Report(OutageResult result)
        {
            results.Add(result);
            Console.WriteLine($"    {string.Join("; ", result.Cells.Select(static cell => $"{cell.Title}: {cell.Text}"))}");
            if (options.IsApache) Console.WriteLine(string.Join('\n', result.Problems.Take(Program.MostProblems)));
            else campaign.Report(result.Problems);
        }
    }
}
