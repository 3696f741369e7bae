using System.Globalization;

namespace Sluice.Scenarios.Migration;

/// <summary>The options of <c>./campaign migrate</c>.</summary>
internal sealed record MigrationOptions
{
    /// <summary>Without <c>--on</c>, the first two run.</summary>
    public static readonly string[] Layouts = ["combined-dynamic", "separate-static", "combined-static", "separate-dynamic"];

    public string? Layout { get; init; }

    public string Release { get; init; } = ApacheKafka.Release;

    public string Program { get; init; } = SluiceProgram.Path;

    public int Port { get; init; } = 25_000;

    /// <summary>False to leave out the rolling restart of Kafka. Pauses and logs are then shown, but not judged.</summary>
    public bool Compares { get; init; } = true;

    /// <summary>True to kill nodes instead of stopping them, so that Sluice and Kafka must recover each other's files.</summary>
    public bool Kills { get; init; }

    public bool HasSeparateRoles => Layout?.Split('-') is ["separate", _];

    public bool HasDynamicQuorum => Layout?.Split('-') is [_, "dynamic"];

    /// <summary>Returns null if an option is wrong.</summary>
    public MigrationOptions? With(string[] words) => words switch
    {
        [] => this,
        ["--on", var name, .. var rest] when Layouts.Contains(name) => (this with { Layout = name }).With(rest),
        ["--only-move", .. var rest] => (this with { Compares = false }).With(rest),
        ["--kill", .. var rest] => (this with { Kills = true }).With(rest),
        ["--release", var release, .. var rest] => (this with { Release = release }).With(rest),
        ["--program", var file, .. var rest] when File.Exists(file) => (this with { Program = Path.GetFullPath(file) }).With(rest),
        ["--port", var text, .. var rest] when int.TryParse(text, CultureInfo.InvariantCulture, out int port) =>
            (this with { Port = port }).With(rest),
        _ => null,
    };

    public override string ToString() =>
        $"--on {Layout} --release {Release} --program {Program}{(Compares ? "" : " --only-move")}{(Kills ? " --kill" : "")}";
}
