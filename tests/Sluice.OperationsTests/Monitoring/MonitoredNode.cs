using Sluice.Security.Tls;

namespace Sluice.OperationsTests.Monitoring;

/// <summary>One of three real nodes, with a certificate and two small disks in memory, and the faults that it can have.</summary>
internal sealed class MonitoredNode(string parent, int id, int firstPort)
    : NodeProcess(id, Environment.GetEnvironmentVariable("SLUICE_PROGRAM"), firstPort + (10 * id), $"{parent}/node-{id}")
{
    private readonly List<string> _mounted = [];

    /// <summary>The address of the metrics, which is the node's name in Prometheus.</summary>
    public string Instance => AddressOf(3);

    /// <summary>The folder for tiered storage, which all nodes share.</summary>
    public string Store { get; } = $"{parent}/store";

    public string SecondLogDir => $"{SecondDisk}/data";

    /// <summary>The disk without the metadata. The node survives its failure.</summary>
    private string SecondDisk => $"{Folder}/disk-2";

    public void Format(IEnumerable<MonitoredNode> voters)
    {
        foreach (string disk in new[] { $"{Folder}/disk-1", SecondDisk })
        {
            Directory.CreateDirectory(disk);
            SluiceProgram.Succeed("mount", "-t", "tmpfs", "-o", "size=256m", "tmpfs", disk);
            _mounted.Add(disk);
        }
        Directory.CreateDirectory(Store);
        ReplaceCertificate(days: 15);
        Format(
        [
            $"listeners=PLAINTEXT://{Bootstrap},CONTROLLER://{Controller},SSL://{AddressOf(1)}",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL",
            $"controller.quorum.voters={string.Join(',', voters.Select(static one => $"{one.Id}@{one.Controller}"))}",
            $"log.dirs={string.Join(',', _mounted.Select(static disk => disk + "/data"))}", "offsets.topic.num.partitions=1",
            "remote.log.storage.system.enable=true", "remote.log.manager.task.interval.ms=500", $"sluice.remote.storage.url=file://{Store}",
            "log.retention.check.interval.ms=1000",
            "ssl.keystore.type=PEM", $"ssl.keystore.location={Folder}/key.pem", $"sluice.http.listeners=http://{Instance}",
        ]);
    }

    public void StartWithWrongClock(string seconds) => Launch(
        "env", "LD_PRELOAD=/usr/$LIB/faketime/libfaketimeMT.so.1", $"FAKETIME={seconds}", "FAKETIME_DONT_FAKE_MONOTONIC=1",
        "FAKETIME_FORCE_MONOTONIC_FIX=0", Program, "server", SettingsFile);

    /// <summary>Stops the process for a moment, too short for the others to give up on it, and lets it run for another.</summary>
    public void Stutter() => SluiceProgram.Shell($"kill -STOP {Process.Id}; sleep 1.4; kill -CONT {Process.Id}; sleep 1.5");

    /// <summary>Changes a byte in the first batch of a partition, on whichever disk that is.</summary>
    public void Damage(string partition)
    {
        string segment = _mounted.Select(disk => $"{disk}/data/{partition}/00000000000000000000.log").Single(File.Exists);
        SluiceProgram.Shell($"printf X | dd of={segment} bs=1 seek=68 conv=notrunc");
    }

    public void ReplaceCertificate(int days)
    {
        IssuedCertificate own = new DevelopmentCertificates(DateTimeOffset.UtcNow, days).IssueNode("CN=node", "127.0.0.1");
        File.WriteAllText($"{Folder}/key.pem", own.KeyPem + "\n" + own.CertificatePem);
    }

    /// <summary>Lets a file take this part of the second disk, or as much as is free.</summary>
    public void FillDisk(int percent) =>
        SluiceProgram.RunAs("dd", null, "if=/dev/zero", $"of={SecondDisk}/ballast", "bs=1M", $"count={256 * percent / 100}");

    public override void Dispose()
    {
        base.Dispose();
        foreach (string disk in _mounted) SluiceProgram.Succeed("umount", disk);
    }
}
