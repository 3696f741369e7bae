using System.Runtime.InteropServices;

namespace Sluice.Scenarios;

/// <summary>Runs a campaign with real nodes, or a client that one of them starts as a process.</summary>
internal static class Program
{
    public const int MostProblems = 10;

    private static Task<int> Main(string[] words) => words switch
    {
        ["Worker", var servers, var mode] => Queues.Worker.RunAsync(servers, Enum.Parse<ShareAcquireMode>(mode)),
        ["Copier", var servers, var stage, var id] => ExactlyOnce.SluiceCopier.RunAsync(servers, int.Parse(stage, provider: null), id),
        _ => RunAsync(words.FirstOrDefault("client"), [.. words.Skip(1)]),
    };

    private static Task PlayAsync(string kind, Campaign campaign) => kind switch
    {
        "capacity" => Task.Run(new Capacity.CapacityCampaign(campaign).Run),
        "chaos" => Chaos.ChaosRun.RunAsync(campaign),
        "client" => ClientCampaign.RunAsync(campaign),
        "damage" => Damage.DamageRun.RunAsync(campaign),
        "everyday" => Everyday.EverydayCampaign.RunAsync(campaign),
        "exactly-once" => ExactlyOnce.PipelineRun.RunAsync(campaign),
        "grow" => Growth.GrowRun.RunAsync(campaign),
        "migrate" => Migration.MigrationRun.RunAsync(campaign),
        "mirror" => Mirroring.MirrorCampaign.RunAsync(campaign),
        "moves" => new Moves.MoveCampaign(campaign).RunAsync(),
        "outages" => Outages.OutageCampaign.RunAsync(campaign),
        "pipes" => Pipes.PipeCampaign.RunAsync(campaign),
        "power" => new Power.PowerCampaign(campaign).RunAsync(),
        "queue" => Queues.QueueCampaign.RunAsync(campaign),
        "scale" => Task.Run(() => Scale.ScaleCampaign.Run(campaign)),
        "schedules" => Schedules.ScheduleRun.RunAsync(campaign),
        "streams-app" => StreamsApp.ShopCampaign.RunAsync(campaign),
        "streams-memory" => StreamsApp.BacklogRun.RunAsync(campaign),
        "upgrade" => new RollingUpgrade(campaign).RunAsync(),
        "uploads" => Tiering.UploadCampaign.RunAsync(campaign),
        "years" => Growth.YearsRun.RunAsync(campaign),
        _ => throw new RefusalException($"There is no campaign {kind}. ./campaign lists them."),
    };

    private static async Task<int> RunAsync(string kind, string[] options)
    {
        var campaign = new Campaign(kind, options);
        using var onInterrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => campaign.CleanUp());
        using var onTerminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => campaign.CleanUp());
        try
        {
            await campaign.PlayAsync(() => PlayAsync(kind, campaign));
        }
        catch (RefusalException refusal)
        {
            await Console.Error.WriteLineAsync(refusal.Message);
            return 2;
        }
        Console.WriteLine(campaign.HasFailed ? "FAILED" : "nothing failed");
        return campaign.HasFailed ? 1 : 0;
    }
}
