using Sluice.Protocol.Messages;
using static System.FormattableString;

namespace Sluice.Metadata.Health;

/// <summary>Diagnoses what nodes report about their own disks, lanes and clocks.</summary>
internal static class NodeSymptoms
{
    public static void AddStalls(HealthSurvey survey, List<Diagnosis> found)
    {
        foreach (NodeVitals vitals in survey.Vitals.Values)
        {
            bool doesWriteHang = false;
            foreach (NodeVitalsDisk disk in vitals.Disks)
            {
                if (DiagnoseStall(vitals.NodeId, disk) is not { } stall) continue;
                found.Add(stall);
                doesWriteHang |= stall.Impact == Impact.Stops;
            }

            // A processor loop writes to a quick disk itself, so it hangs with the first write that does.
            if (doesWriteHang || vitals.StalledLaneMs < HealthLimits.SuspectMs) continue;
            found.Add(new Diagnosis(
                vitals.NodeId, Sickness.NodeStalled, Impact.Stops, IsConfirmed: vitals.StalledLaneMs >= HealthLimits.StallMs,
                Invariant($"The thread {vitals.StalledLane} of node {vitals.NodeId} has served no request for ")
                + $"{Seconds(vitals.StalledLaneMs)}."));
        }
    }

    /// <summary>A disk is slow only beside those of other nodes that write too, and only if it is not simply busy.</summary>
    public static void AddSlowDisk(HealthSurvey survey, List<Diagnosis> found)
    {
        (int NodeId, NodeVitalsDisk Disk)[] slowestFirst =
        [
            .. from vitals in survey.Vitals.Values
               from disk in vitals.Disks
               where disk.WriteLatencyMs >= 0
               orderby disk.WriteLatencyMs descending
               select (vitals.NodeId, disk),
        ];
        if (slowestFirst is not [var (nodeId, slowest), ..] || slowest.WriteLatencyMs < HealthLimits.SlowWriteMs) return;
        if (slowest.WriteBytesPerSecond >= HealthLimits.BusyDiskBytesPerSecond) return;

        NodeVitalsDisk? next = slowestFirst.Where(other => other.NodeId != nodeId).Select(static other => other.Disk).FirstOrDefault();
        if (next is null || slowest.WriteLatencyMs < (long)next.WriteLatencyMs * HealthLimits.SlowWriteFactor) return;
        found.Add(new Diagnosis(
            nodeId, Sickness.DiskSlow, Impact.Degrades, IsConfirmed: true,
            Invariant($"Writes to {slowest.Path} on node {nodeId} take {slowest.WriteLatencyMs} ms, and at most ")
            + Invariant($"{Math.Max(1, next.WriteLatencyMs)} ms on other nodes.")));
    }

    public static void AddClocks(HealthSurvey survey, List<Diagnosis> found)
    {
        foreach (NodeVitals vitals in survey.Vitals.Values)
        {
            if (vitals.ClockOffsetMs == 0) continue;
            double offsetMs = Math.Abs((double)vitals.ClockOffsetMs);
            Impact impact = offsetMs >= HealthLimits.WrongClockMs ? Impact.Degrades : Impact.None;
            string direction = vitals.ClockOffsetMs > 0 ? "ahead of" : "behind";
            found.Add(new Diagnosis(
                vitals.NodeId, Sickness.ClockWrong, impact, IsConfirmed: true,
                Invariant($"The clock of node {vitals.NodeId} is {DescribeSpan(offsetMs)} {direction} the other nodes.")));
        }
    }

    public static string Seconds(int milliseconds) => Invariant($"{milliseconds / 1000.0:0.#} s");

    private static Diagnosis? DiagnoseStall(int nodeId, NodeVitalsDisk disk)
    {
        var kind = (IoKind)disk.IoKind;
        bool stopsProducers = kind is IoKind.Write or IoKind.FlushBeforeAck;
        int stallMs = HealthLimits.StallMsOf(kind);
        int suspectMs = stopsProducers ? HealthLimits.SuspectMs : stallMs / 2;
        if (kind == IoKind.None || disk.UnfinishedMs < suspectMs) return null;

        string what = kind switch
        {
            IoKind.Write => "A write to",
            IoKind.Read => "A read from",
            IoKind.Metadata => "A write or flush of the metadata log in",
            _ => "A flush of",
        };
        return new Diagnosis(
            nodeId, Sickness.DiskStalled, stopsProducers ? Impact.Stops : Impact.Degrades, IsConfirmed: disk.UnfinishedMs >= stallMs,
            Invariant($"{what} {disk.Path} on node {nodeId} has not finished for {Seconds(disk.UnfinishedMs)}."));
    }

    private static string DescribeSpan(double milliseconds) => milliseconds switch
    {
        >= 2 * TimeSpan.MillisecondsPerDay => Invariant($"{milliseconds / TimeSpan.MillisecondsPerDay:0} days"),
        >= 2 * TimeSpan.MillisecondsPerHour => Invariant($"{milliseconds / TimeSpan.MillisecondsPerHour:0} hours"),
        >= 2 * TimeSpan.MillisecondsPerMinute => Invariant($"{milliseconds / TimeSpan.MillisecondsPerMinute:0} minutes"),
        _ => Invariant($"{milliseconds / TimeSpan.MillisecondsPerSecond:0} seconds"),
    };
}
