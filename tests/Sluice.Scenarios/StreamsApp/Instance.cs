using System.Text.Json;
using System.Threading.Channels;
using Sluice.StreamsInstance;

namespace Sluice.Scenarios.StreamsApp;

/// <summary>A process of the application. Its files are in the folder of a node, so they are kept or deleted with the node's.</summary>
internal sealed class Instance : ChildProcess
{
    private readonly Channel<string> _reports = Channel.CreateUnbounded<string>();
    private readonly string[] _command;
    private readonly string _state;
    private readonly bool _usesWine;

    public Instance(NodeProcess neighbor, string program, string store, string[] settings)
    {
        Name = $"instance {neighbor.Id} ({store})";
        LogFile = Path.Combine(neighbor.Folder, "instance.txt");
        _state = Path.Combine(neighbor.Folder, "state");
        _usesWine = program.EndsWith(".exe", StringComparison.Ordinal);
        _command = [program, $"--store={store}", $"--Kafka:Streams:shop:StateDirectory={(_usesWine ? "Z:" : "")}{_state}", .. settings];
        OnLine = line =>
        {
            if (line.StartsWith(Report.Prefix, StringComparison.Ordinal)) _reports.Writer.TryWrite(line[Report.Prefix.Length..]);
        };
    }

    /// <summary>How often it has found that the files of a store were unusable.</summary>
    public int Rebuilds => Lines.Count(static line => line.Contains("is rebuilt from its changelog", StringComparison.Ordinal));

    public override void Start() => Launch(_usesWine ? ["wine", .. _command] : _command);

    public async Task<Report> QueryAsync()
    {
        ThrowIfFailed();
        await Process.StandardInput.WriteLineAsync();
        await Until.TrueAsync(() => Task.FromResult(_reports.Reader.Count > 0 || HasFailed), ShopRun.Patience, what: $"{Name} answers");
        ThrowIfFailed();
        return JsonSerializer.Deserialize(await _reports.Reader.ReadAsync(), ShopJson.Default.Report)!;
    }

    public void StopCleanly()
    {
        if (_usesWine)
        {
            Process.StandardInput.Close(); // Wine passes no SIGTERM on.
            Process.WaitForExit(ShopRun.Patience);
        }
        if (Stop(ShopRun.Patience) is not 0 and int code) throw new InvalidOperationException($"A clean stop ended with {code}. {this}");
    }

    public void LoseState() => Directory.Delete(_state, recursive: true);

    /// <summary>Truncates a third of its files, flips bits in a third, and leaves the others.</summary>
    public void CorruptState(Random random)
    {
        foreach (string file in Directory.GetFiles(_state, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal))
        {
            byte[] bytes = File.ReadAllBytes(file);
            int harm = random.Next(3);
            if (harm == 0 || bytes.Length == 0) continue;
            for (int i = 0; harm == 1 && i < 4; i++) bytes[random.Next(bytes.Length)] ^= (byte)(1 << random.Next(8));
            File.WriteAllBytes(file, harm == 1 ? bytes : bytes[..random.Next(bytes.Length)]);
        }
    }
}
