using System.Globalization;
using System.Runtime.InteropServices;

namespace Sluice.Scenarios.Chaos;

/// <summary>Runs faults against a cluster of three real nodes: <c>./campaign chaos</c>.</summary>
internal static class ChaosCampaign
{
    public static int Run(string[] words)
    {
        int rounds = 20, seed = Random.Shared.Next(), sessionTimeoutMs = 0;
        for (int i = 0; i < words.Length; i += 2)
        {
            string value = i + 1 < words.Length ? words[i + 1] : "";
            if (!int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int number)) return Explain();
            if (words[i] == "--rounds") rounds = number;
            else if (words[i] == "--seed") seed = number;
            else if (words[i] == "--session-timeout") sessionTimeoutMs = number;
            else return Explain();
        }
        if (!OperatingSystem.IsLinux() || Environment.UserName != "root")
        {
            Console.Error.WriteLine("Only root on Linux can give each node a network of its own.");
            return 2;
        }
        string timeout = sessionTimeoutMs > 0 ? $" --session-timeout {sessionTimeoutMs}" : "";
        Console.WriteLine($"repeat: ./campaign chaos --rounds {rounds} --seed {seed}{timeout}");
        return Run(rounds, seed, sessionTimeoutMs);
    }

    private static int Explain()
    {
        Console.Error.WriteLine("usage: ./campaign chaos [--rounds N] [--seed S] [--session-timeout MS]");
        return 2;
    }

    private static int Run(int rounds, int seed, int sessionTimeoutMs)
    {
        string folder = Directory.CreateTempSubdirectory("sluice-chaos-").FullName;
        using var cluster = new ChaosCluster(folder, sessionTimeoutMs);
        using PosixSignalRegistration onInterrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => cluster.Dispose());
        using PosixSignalRegistration onEnd = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => cluster.Dispose());
        try
        {
            cluster.Start();
            using (var run = new ChaosRun(cluster)) run.Run(Fault.Draw(new Random(seed), rounds));
        }
        catch (ViolationException violation)
        {
            Console.WriteLine($"VIOLATION: {violation.Message}\nThe logs of the nodes and the images of their disks are in {folder}.");
            return 1;
        }
        cluster.Dispose();
        Directory.Delete(folder, recursive: true);
        return 0;
    }
}
