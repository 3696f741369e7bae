using Sluice.OperationsTests.Deployment;
using Xunit;

namespace Sluice.OperationsTests.Kubernetes;

/// <summary>Gives each pod a new address, and stands in for the DNS of the headless Service. See pods.sh.</summary>
internal sealed class PodNetwork
{
    /// <summary>The address of the API server and of all machines.</summary>
    public const string Gateway = "10.0.0.1";

    public static readonly string Script = Repository.PathOf("tests/Sluice.OperationsTests/Kubernetes/pods.sh");

    private const string Hosts = "/run/sluice-pods/hosts";

    private readonly Dictionary<int, string> _names = [];
    private int _last = 1;

    /// <summary>Starts the current test again in namespaces of its own, where it runs the scenario.</summary>
    public static async Task IsolateAsync(Func<Task> scenario)
    {
        if (File.Exists(Hosts))
        {
            await scenario();
            return;
        }
        TestMachine.SkipWithoutNamespaces();
        Installed.Require("helm", "etcd", "kube-apiserver", "kube-controller-manager");
        using var copy = new ChildProcess(
        [
            "unshare", .. TestMachine.Isolated, "bash", Script, "boot", Path.Combine(AppContext.BaseDirectory, "Sluice.OperationsTests"),
            "-method", $"*.{TestContext.Current.TestMethod!.MethodName}", "-explicit", "on", "-noLogo",
        ]);
        copy.OnLine = TestContext.Current.TestOutputHelper!.WriteLine;
        copy.Start();
        await copy.Process.WaitForExitAsync();
        Assert.Equal(0, copy.Process.ExitCode);
    }

    public static string AddressOf(int number) => $"10.0.0.{number}";

    /// <summary>Returns the number of the new network.</summary>
    public int Connect(string name)
    {
        lock (_names)
        {
            _names[++_last] = name;
            Apply("connect", _last);
            return _last;
        }
    }

    public void Disconnect(int number)
    {
        lock (_names)
        {
            _names.Remove(number);
            Apply("disconnect", number);
        }
    }

    private void Apply(string change, int number)
    {
        SluiceProgram.Succeed("bash", Script, change, $"{number}");
        File.WriteAllLines(Hosts, ["127.0.0.1 localhost", .. _names.Select(static name => $"{AddressOf(name.Key)} {name.Value}")]);
    }
}
