using Sluice.Cli.Support.Terminals;
using Sluice.Inspection;
using Sluice.Inspection.Health;
using Sluice.Protocol;

namespace Sluice.Cli.Commands.Doctor;

/// <summary>Shows the findings of <see cref="HealthJudge"/> as checks. Only this machine's clock and free space are judged here.</summary>
internal static class ClusterFindings
{
    public const string QuorumCheck = "quorum";
    public const string PartitionsCheck = "partitions";
    public const string DiskCheck = "disk";
    public const string StorageCheck = "storage";
    public const string NotChecked = "This was not checked. Ask for the right to describe the cluster.";

    private const string RedundancyCheck = "redundancy";
    private const long FullBytes = 100L << 20;
    private const double LeastFreeShare = 0.1;

    private static readonly TimeSpan LargestSkew = TimeSpan.FromSeconds(2);

    /// <summary>Returns the findings about an area. Only what hurts clients is a problem for the doctor.</summary>
    public static Finding[] Show(HealthReport report, HealthArea area) =>
    [
        .. from finding in report.Findings
           where finding.Area == area
           let verdict = finding.Severity == Severity.Problem ? Verdict.Problem : Verdict.Warning
           select new Finding(NameCheck(area), verdict, $"{finding.Cause} {finding.Effect}", finding.Remedy)
           {
               Kind = finding.Kind,
               Nodes = finding.Nodes,
           },
    ];

    public static Finding[] ShowQuorum(HealthReport report, HealthSnapshot snapshot)
    {
        if (Show(report, HealthArea.Quorum) is [_, ..] findings) return findings;
        if (snapshot.Quorum is { } quorum)
            return [Finding.Ok(QuorumCheck, $"Controller {quorum.LeaderId} leads {HumanText.FormatCount(quorum.Voters.Count, "voter")}.")];
        return snapshot.QuorumRefusal is { Code: not ErrorCode.UnsupportedVersion } refusal
            ? [Finding.Warning(QuorumCheck, refusal.Reason, NotChecked)]
            : [Finding.Ok(QuorumCheck, "The cluster shows no quorum. It may use ZooKeeper.")];
    }

    public static Finding[] ShowPartitions(HealthReport report) => Show(report, HealthArea.Partitions) is [_, ..] findings
        ? findings
        : [Finding.Ok(PartitionsCheck, $"{HumanText.FormatCount(report.Partitions ?? 0, "partition")}, none offline or under-replicated.")];

    /// <summary>A cluster that is not healthy may have used up its redundancy, so it gets no assurance.</summary>
    public static Finding[] ShowRedundancy(HealthReport report, HealthSnapshot snapshot)
    {
        if (Show(report, HealthArea.Redundancy) is [_, ..] findings) return findings;
        return report.IsHealthy && new SingleFailures(snapshot).DescribeSurvival() is { } text ? [Finding.Ok(RedundancyCheck, text)] : [];
    }

    /// <summary>Compares the clock of the active controller with that of this machine. Returns null if it doesn't tell its time.</summary>
    /// <param name="quorum">The response.</param>
    /// <param name="asked">When the request was sent.</param>
    /// <param name="answered">When the response came. The controller has read its clock at some time in between.</param>
    public static Finding? JudgeClock(MetadataQuorum quorum, DateTimeOffset asked, DateTimeOffset answered)
    {
        if (QuorumHealth.ReadLeaderClock(quorum) is not { } theirs) return null;
        (TimeSpan skew, string direction) = theirs > answered ? (theirs - answered, "ahead of") : (asked - theirs, "behind");
        string clock = $"The clock of controller {quorum.LeaderId}";
        return skew <= LargestSkew ? Finding.Ok("clock", $"{clock} agrees with this machine's.") : Finding.Warning(
            "clock",
            $"{clock} is {HumanText.FormatDuration(skew)} {direction} this machine's.",
            "Synchronize both with NTP. Producers stamp records with their own time, and brokers delete records by it.");
    }

    public static Finding JudgeDirectory(int broker, LogDirectoryDescription directory)
    {
        string name = $"{directory.Path} of broker {broker}";
        if (directory.Error is not null)
            return Finding.Problem(DiskCheck, $"{name} is offline.", "The broker's log says why. Repair the disk, and restart the broker.");
        if (directory is not { UsableBytes: { } free, TotalBytes: { } total }) return Finding.Ok(DiskCheck, $"{name} is online.");
        string message = $"{name} has {HumanText.FormatSize(free)} of {HumanText.FormatSize(total)} free.";
        const string Remedy = "Add space, or lower retention.ms or retention.bytes of big topics. A full disk refuses producers.";
        return free < FullBytes ? Finding.Problem(DiskCheck, message, Remedy)
            : free < total * LeastFreeShare ? Finding.Warning(DiskCheck, message, Remedy)
            : Finding.Ok(DiskCheck, message);
    }

    private static string NameCheck(HealthArea area) => area switch
    {
        HealthArea.Nodes => "node",
        HealthArea.Brokers => PortFindings.ListenerCheck,
        HealthArea.Quorum => QuorumCheck,
        HealthArea.Partitions => PartitionsCheck,
        HealthArea.Clients => "clients",
        HealthArea.Redundancy => RedundancyCheck,
        _ => StorageCheck,
    };
}
