namespace Sluice.Scenarios.Growth;

/// <summary>Plays a <see cref="GrowRun"/> for <c>./campaign grow</c>, or a <see cref="YearsRun"/> for <c>years</c>.</summary>
internal static class GrowCampaign
{
    public static async Task<int> RunAsync(string kind, string[] words)
    {
        string program = SluiceProgram.Path;
        Dictionary<string, int> numbers = new() { ["--seed"] = Random.Shared.Next(1_000_000) };
        foreach (string[] option in words.Chunk(2))
        {
            if (option is ["--program", var file]) program = Path.GetFullPath(file);
            else if (!CampaignOptions.TrySetNumber(numbers, option)) return CampaignOptions.Refuse();
        }
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess) return CampaignOptions.Refuse("This needs root on Linux.");
        if (kind == "years" && ApacheKafka.Missing is { } missing) return CampaignOptions.Refuse(missing);
        Console.WriteLine($"repeat: ./campaign {kind} {CampaignOptions.Format(numbers)}");
        string folder = Directory.CreateTempSubdirectory("sluice-grow-").FullName;
        try
        {
            using var machines = new Machines(program, folder) { HasZones = kind == "years" };
            using var cleanup = new SignalCleanup(machines.Dispose);
            var random = new Random(numbers["--seed"]);
            if (kind == "years") await PlayYearsAsync(machines, random);
            else await GrowAsync(machines, random);
        }
        catch (Exception failure)
        {
            Console.WriteLine($"FAILED: {failure}\nlogs: {folder}");
            return 1;
        }
        Directory.Delete(folder, recursive: true);
        Console.WriteLine("all promises kept");
        return 0;
    }

    private static async Task PlayYearsAsync(Machines machines, Random random)
    {
        using var store = new BadDayStore(machines, random.Next());
        using var payments = new Payments(machines);
        using var cleanup = new SignalCleanup(() =>
        {
            store.Dispose();
            payments.Stop();
        });
        await store.StartAsync();
        await new YearsRun(machines, payments, store).RunAsync(random);
        Console.WriteLine($"the requests to the store met: {store.DescribeFaults()}");
    }

    private static async Task GrowAsync(Machines machines, Random random)
    {
        await using KafkaClient kafka = machines.Found(1, 2, 3);
        await new GrowRun(machines, kafka).RunAsync(random);
    }
}
