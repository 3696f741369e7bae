using System.Diagnostics;
using System.Globalization;

namespace Sluice.Scenarios.Migration;

/// <summary>Runs the applications of Load.java, and follows their progress.</summary>
internal sealed class JavaApplications(SecuredCluster cluster, ClientProcesses clients)
{
    private const string Prefix = "load";
    private const int Partitions = 6;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _reachedMs = [];
    private Dictionary<string, long> _pausesMs = [];
    private Process? _process;
    private string _settingsFile = "";

    /// <summary>The applications are not super users, so each of their requests needs an ACL.</summary>
    public async Task StartAsync()
    {
        IAdminClient admin = cluster.Admin;
        await admin.CreateTopicAsync($"{Prefix}-records", Partitions);
        await admin.CreateTopicAsync($"{Prefix}-copies", Partitions);
        foreach (AclResourceType type in new[] { AclResourceType.Topic, AclResourceType.Group, AclResourceType.TransactionalId })
            await admin.CreateAclAsync(new($"User:{Prefix}", AclOperation.All, type, Prefix) { PatternType = AclPatternType.Prefixed });
        bool shares = (await admin.DescribeFeaturesAsync()).Features.GetValueOrDefault("share.version") is { Current: > 0 };
        await admin.AlterConfigAsync(ConfigTarget.Group($"{Prefix}-share"), [ConfigChange.Set("share.auto.offset.reset", "earliest")]);
        await admin.SetScramCredentialAsync(Prefix, SaslMechanism.ScramSha256, SecuredCluster.Password);
        await cluster.WaitForMetadataAsync();
        _settingsFile = cluster.WriteClientSettings(Prefix);
        _process = clients.Start("Java", isJava: true, ["Load", _settingsFile, shares ? "share" : "-"], Read);
        await MeasurePausesAsync();
    }

    /// <summary>
    /// Waits until each application has got a record from each partition that is newer than this call. Returns the pause of each: the
    /// longest time that a record has needed to reach it since the last call.
    /// </summary>
    public async Task<Dictionary<string, long>> MeasurePausesAsync()
    {
        long nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        await cluster.WaitUntilAsync("all applications go on", () =>
        {
            if (_process!.HasExited) throw new InvalidOperationException("An application has failed.");
            lock (_lock) return Task.FromResult(_reachedMs.Count > 1 && _reachedMs.Values.Min() > nowMs);
        });
        lock (_lock) return Interlocked.Exchange(ref _pausesMs, []);
    }

    public async Task FinishAsync()
    {
        File.Delete(_settingsFile);
        await _process!.WaitForExitAsync();
        if (_process.ExitCode != 0) throw new InvalidOperationException("An application has failed.");
    }

    private void Read(string line)
    {
        if (line.Split(' ') is not ["progress", var name, var pause, var reached])
        {
            Console.WriteLine(line);
            return;
        }
        lock (_lock)
        {
            _pausesMs[name] = Math.Max(_pausesMs.GetValueOrDefault(name), long.Parse(pause, CultureInfo.InvariantCulture));
            _reachedMs[name] = long.Parse(reached, CultureInfo.InvariantCulture);
        }
    }
}
