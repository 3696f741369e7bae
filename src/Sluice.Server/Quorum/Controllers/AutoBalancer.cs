using Sluice.Base.Lanes;
using Sluice.Metadata.Controller;
using Sluice.Server.Runtime;

namespace Sluice.Server.Quorum.Controllers;

/// <summary>
/// Drives <see cref="BalanceDecisions"/>, and logs what it does. A plan can take seconds, in which heartbeats must not wait. So each is
/// made on a lane of its own, which ends with it. Owned by the metadata lane.
/// </summary>
internal sealed class AutoBalancer(MetadataDriver driver, MetadataServices services)
{
    private bool _isPlanning;
    private string? _logged;

    /// <summary>Called every second while this node is the active controller.</summary>
    public void Turn(Lane lane)
    {
        if (driver.Active?.Controller.Balance is not { } balance) return;
        driver.TryAppend(ReplicationGrowth.Advance(driver.Active.Controller.View));
        driver.TryAppend(balance.Advance(lane.Now));
        Log(balance.Status);
        if (_isPlanning || !balance.IsEnabled) return;
        if (balance.BeginSurvey(FindSilentVoters(lane), lane.Now) is { } survey) Plan(balance, survey);
        else Log(balance.Status);
    }

    private IEnumerable<int> FindSilentVoters(Lane lane) =>
        from voter in driver.Node.Describe(lane.Now, lane.NowMs)?.Voters ?? []
        where voter.Key.Id != services.Settings.NodeId
        where lane.NowMs - voter.LastFetchTimestampMs > services.Settings.Cluster.SessionTimeoutMs
        select voter.Key.Id;

    private void Plan(BalanceDecisions balance, BalanceSurvey survey)
    {
        Lane? planner = services.Scheduler.TryCreate("balance", (own, failure) => End(own, () => services.Log.NoBalancePlan(failure)));
        _isPlanning = planner is not null;
        planner?.Post(own =>
        {
            BalanceVerdict verdict = survey.Decide();
            End(own, () => balance.OnVerdict(survey, verdict));
        });
    }

    private void End(Lane planner, Action onMetadataLane)
    {
        driver.Lane.Post(_ =>
        {
            _isPlanning = false;
            onMetadataLane();
        });
        services.Scheduler.Stop(planner);
    }

    private void Log(string? status)
    {
        if (status is not null && status != _logged) services.Log.Balancing(status);
        _logged = status;
    }
}
