using Sluice.TestKit;

namespace Sluice.Load.Servers;

/// <summary>Adds 2 ms to each flush of a node, as on a cloud volume, and counts the flushes. It preloads <c>slow-flushes.c</c>.</summary>
internal sealed class SlowFlushes
{
    private readonly string _library;
    private readonly string _counter;

    /// <summary>Builds the library in the node's directory.</summary>
    public SlowFlushes(string directory)
    {
        _library = Path.Combine(directory, "slow-flushes.so");
        _counter = Path.Combine(directory, "flushes");
        File.WriteAllBytes(_counter, new byte[sizeof(long)]);
        string source = Path.Combine(AppContext.BaseDirectory, "Servers", "slow-flushes.c");
        ProgramResult built = SluiceProgram.RunAs("gcc", null, ["-O2", "-shared", "-fPIC", "-o", _library, source, "-ldl"]);
        if (built.ExitCode != 0) throw new InvalidOperationException($"gcc could not build {source}: {built}");
    }

    public long Count => BitConverter.ToInt64(File.ReadAllBytes(_counter));

    public void AddTo(Dictionary<string, string?> variables)
    {
        variables["LD_PRELOAD"] = _library;
        variables["SLOW_FLUSHES"] = _counter;
    }
}
