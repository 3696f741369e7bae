using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Sluice.Operations.Text;
using Xunit;

namespace Sluice.CliTests.Replay;

/// <summary>Runs the steps of a transcript on a cluster, and collects what differs from the recorded results.</summary>
internal sealed partial class TranscriptPlayer(RealCluster cluster)
{
    private readonly List<RunningCommand> _background = [];
    private readonly List<Regex> _masks = [];
    private readonly Dictionary<string, string> _environment = new()
    {
        ["XDG_CONFIG_HOME"] = $"{cluster.Folder}/config", ["XDG_CACHE_HOME"] = $"{cluster.Folder}/cache",
    };

    private bool _isNextSorted;
    private bool _comparesErrors;
    private Regex? _keeping;
    private string _kept = "";

    public List<string> Differences { get; } = [];

    public void Play(Step step)
    {
        switch (step.Kind)
        {
            case '@': Obey(step); break;
            case '%': Prepare(step); break;
            case '&': _background.Add(Start(step)); break;
            case '$' or '=': Compare(step); break;
            default: Assert.True(step.Kind == '#', $"Line {step.Number} begins with an unknown sign."); break;
        }
        if (step.Kind is '%' or '$') cluster.WaitForMetadata();
    }

    public void StopBackground()
    {
        foreach (RunningCommand command in _background) command.Stop();
        _background.Clear();
    }

    /// <summary>Commands go on without a read that takes ten seconds, which happens on a machine that stalls.</summary>
    [GeneratedRegex(@"^warning: The checks [^.]* are left out\..*\n", RegexOptions.Multiline)]
    private static partial Regex WarningOfStall();

    private string Mask(string text) => _masks.Aggregate(text, static (text, mask) => mask.Replace(text, "*"));

    private void Obey(Step step)
    {
        switch (step.Text.Split(' ', 2))
        {
            case ["file", string name]: File.WriteAllBytes(Path.Combine(cluster.Folder, name), InputOf(step)); break;
            case ["golden"]: GoldenData.CopyTo(Path.Combine(cluster.Folder, "golden")); break;
            case ["patch" or "cut", string place]: Damage(place.Split(' '), step); break;
            case ["mask", string pattern]: _masks.Add(new Regex(pattern, RegexOptions.Multiline)); break;
            case ["keep", string pattern]: _keeping = new Regex(pattern); break;
            case ["open" or "hang", _]: RawTransaction.BeginAsync(cluster.Broker, step.Text.Split(' ')).GetAwaiter().GetResult(); break;
            case ["join" or "leave", _]: RawMember.ObeyAsync(cluster.Broker, step.Text.Split(' ')).GetAwaiter().GetResult(); break;
            case ["unmask"]: _masks.Clear(); break;
            case ["errors"]: _comparesErrors = true; break;
            case ["sorted"]: _isNextSorted = true; break;
            case ["shutdown", string id]: cluster.ShutDown(int.Parse(id, CultureInfo.InvariantCulture)); break;
            case ["start", string id]: cluster.Start(int.Parse(id, CultureInfo.InvariantCulture)); break;
            case ["stop"]: StopBackground(); break;
            case ["nodes" or "set", _] or ["quick"]: break;
            default: Assert.Fail($"Line {step.Number} has an unknown directive."); break;
        }
    }

    private void Damage(string[] place, Step step)
    {
        using FileStream file = File.OpenWrite(Path.Combine(cluster.Folder, place[0]));
        file.Position = long.Parse(place[1], CultureInfo.InvariantCulture);
        if (step.Below('<').Any()) file.Write(InputOf(step));
        else file.SetLength(file.Position);
    }

    private void Prepare(Step step)
    {
        var watch = Stopwatch.StartNew();
        string? awaited = step.Below('~').Select(cluster.Expand).SingleOrDefault();
        Until.Holds(() =>
        {
            ProgramResult result = Start(step).Wait();
            if (awaited is null ? result.ExitCode == 0 : Regex.IsMatch(result.Out, awaited, RegexOptions.Multiline)) return true;
            Assert.True(awaited is not null && watch.Elapsed < ReplayOptions.Patience, $"Line {step.Number}: {step.Text}\n{result}");
            return false;
        });
    }

    private void Compare(Step step)
    {
        bool isKafkaTool = step.Text.StartsWith("kafka-", StringComparison.Ordinal);
        bool isRecording = ReplayOptions.Tools == "record" && !step.Below('?').Any();
        bool usesApache = isKafkaTool && (isRecording || ReplayOptions.Tools == "apache");
        ProgramResult result = usesApache ? RunProcess(ApacheKafka.Program, step)
            : ReplayOptions.Tools == "program" ? RunProcess(ReplayOptions.Program, step)
            : Start(step).Wait();
        if (_keeping?.Match(result.Out) is { Success: true } found) _kept = found.Value;
        string output = Mask(result.Out);
        string error = _comparesErrors && !isKafkaTool ? Mask(WarningOfStall().Replace(result.Error, "")) : "";
        if (isRecording) step.Record(cluster.Abbreviate(output), cluster.Abbreviate(error), result.ExitCode);
        Check(step, cluster.Expand(Escapes.FromLines(step.Below('*'))), error, error: "");
        string recorded = cluster.Expand(Escapes.FromLines(step.Below('>')));
        Check(step, $"{recorded}\nexit code {step.Below('?').SingleOrDefault()}", $"{output}\nexit code {result.ExitCode}", result.Error);
        if (usesApache && step.Kind == '=')
        {
            result = CheckOnSameCluster(step, result);
            usesApache = false;
        }
        foreach (string text in step.Below('!').Select(cluster.Expand))
        {
            if (!usesApache && !result.Error.Contains(text, StringComparison.Ordinal))
                Differences.Add($"Line {step.Number}: {step.Text}\nStandard error lacks: {text}\n{result.Error}");
        }
        if (!isKafkaTool) CheckPrintedCommands(step, result);
        _isNextSorted = false;
    }

    /// <summary>Finds output that has gone around <c>CommandRun</c>, so that its commands lack their cluster.</summary>
    private void CheckPrintedCommands(Step step, ProgramResult result)
    {
        string[] words = ArgumentsOf(step);
        if (!PrintedCommands.TakesCluster(string.Join(' ', words)) || words.Contains("--help")) return;
        string printed = $"{result.Out}\n{result.Error}";
        if (new PrintedCommands("a:1", "-b a:1").Complete(printed) != printed)
            Differences.Add($"Line {step.Number}: {step.Text}\nA printed command names no cluster:\n{printed}");
    }

    private ProgramResult CheckOnSameCluster(Step step, ProgramResult apache)
    {
        ProgramResult own = Start(step).Wait();
        Check(step, $"{apache.Out}\nexit code {apache.ExitCode}", $"{own.Out}\nexit code {own.ExitCode}", own.Error);
        return own;
    }

    private void Check(Step step, string expected, string actual, string error)
    {
        string[] wanted = Arrange(expected);
        string[] got = Arrange(actual);
        if (wanted.SequenceEqual(got)) return;
        int same = wanted.AsSpan().CommonPrefixLength(got);
        Differences.Add(string.Join(
            '\n',
            [
                $"Line {step.Number}: {step.Text}", $"{same} lines are equal, then:",
                .. wanted.Skip(same).Take(8).Select(static line => $"  expected {line}"),
                .. got.Skip(same).Take(8).Select(static line => $"  actual   {line}"),
                .. error.Split('\n', StringSplitOptions.RemoveEmptyEntries).Take(4).Select(static line => $"  error    {line}"),
            ]));
    }

    private string[] Arrange(string text) =>
        [.. _isNextSorted ? Escapes.ToLines(text + "\n").Order(StringComparer.Ordinal) : Escapes.ToLines(text + "\n")];

    private RunningCommand Start(Step step) => new(ArgumentsOf(step), InputOf(step), _environment);

    private ProgramResult RunProcess(string program, Step step)
    {
        var start = new ProcessStartInfo(program, ArgumentsOf(step))
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true,
        };
        foreach ((string name, string value) in _environment) start.Environment[name] = value;
        using Process process = Process.Start(start)!;
        using var output = new MemoryStream();
        Task copied = process.StandardOutput.BaseStream.CopyToAsync(output);
        Task<string> error = process.StandardError.ReadToEndAsync();
        process.StandardInput.BaseStream.Write(InputOf(step));
        process.StandardInput.Close();
        if (!process.WaitForExit(ReplayOptions.Patience)) process.Kill(entireProcessTree: true);
        process.WaitForExit();
        copied.Wait();
        return new ProgramResult(process.ExitCode, Escapes.Decode(output.ToArray()), error.Result);
    }

    private string[] ArgumentsOf(Step step) =>
    [
        .. Escapes.Split(cluster.Expand(step.Text)).SkipWhile(static word => word == "sluice")
            .Select(word => word == "$KEPT" ? _kept : word),
    ];

    private byte[] InputOf(Step step) => Escapes.Encode(cluster.Expand(step.Input));
}
