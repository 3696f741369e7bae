using System.Globalization;

namespace Sluice.Mutation;

/// <summary>The options of <c>./campaign mutate</c>, whose help describes them.</summary>
internal sealed record Options
{
    public int Seed { get; private init; } = Random.Shared.Next();

    public int Count { get; private init; } = 200;

    /// <summary>No further test begins when the tests have run for so long.</summary>
    public int Seconds { get; private init; } = int.MaxValue;

    public int Jobs { get; private init; } = 2;

    public IReadOnlyList<Area> Areas { get; init; } = Mutation.Areas.Named;

    /// <summary>Only the lines that have changed since this commit are mutated. Null stands for the files of the named areas.</summary>
    public string? Since { get; private init; }

    /// <summary>If there are any, only files with one of these texts in their paths are mutated.</summary>
    public string[] Only { get; private init; } = [];

    /// <summary>If there are any, only tests with one of these texts in their full names run.</summary>
    public string[] Tests { get; private init; } = [];

    /// <summary>A file with the output of an earlier run. If there is one, only the mutants that were left alive then are tried.</summary>
    public string? EarlierOutput { get; private init; }

    public bool WithSlowTests { get; private init; }

    public bool IsBuilt { get; private init; }

    public bool ShowsKills { get; private init; }

    /// <summary>Returns null if an option is unknown or has a wrong value.</summary>
    public static Options? Parse(string[] args) => args switch
    {
        [] => new Options(),
        ["--slow", .. var rest] => Parse(rest) is { } others ? others with { WithSlowTests = true } : null,
        ["--no-build", .. var rest] => Parse(rest) is { } others ? others with { IsBuilt = true } : null,
        ["--kills", .. var rest] => Parse(rest) is { } others ? others with { ShowsKills = true } : null,
        [string name, string value, .. var rest] => Parse(rest)?.With(name, value),
        _ => null,
    };

    public bool HasArea(string path) => Areas.Any(area => area.Contains(path));

    public bool HasTest(string name) => Tests is [] || Tests.Any(text => name.Contains(text, StringComparison.Ordinal));

    /// <summary>Returns the options that repeat a run.</summary>
    public string[] ToArguments() =>
    [
        "--seed", $"{Seed}", "--count", $"{Count}",
        .. Since is null ? new[] { "--area", string.Join(',', Areas.Select(static area => area.Name).Distinct()) } : ["--since", Since],
        .. Only is [] ? [] : new[] { "--only", string.Join(',', Only) },
        .. Tests is [] ? [] : new[] { "--tests", string.Join(',', Tests) },
        .. EarlierOutput is null ? [] : new[] { "--again", EarlierOutput },
        .. WithSlowTests ? new[] { "--slow" } : [],
    ];

    private Options? With(string name, string value)
    {
        bool isNumber = int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int number);
        string[] names = value.Split(',');
        Area[] areas = [.. Areas.Where(area => names.Contains(area.Name))];
        return name switch
        {
            "--seed" when isNumber => this with { Seed = number },
            "--seconds" when isNumber => this with { Seconds = number },
            "--jobs" when number > 0 => this with { Jobs = number },
            "--count" when number > 0 => this with { Count = number },
            "--area" when Since is null && names.All(one => areas.Any(area => area.Name == one)) => this with { Areas = areas },
            "--since" when Areas == Mutation.Areas.Named => this with { Since = value, Areas = Mutation.Areas.Projects },
            "--only" => this with { Only = names },
            "--tests" => this with { Tests = names },
            "--again" when File.Exists(value) => this with { EarlierOutput = value },
            _ => null,
        };
    }
}
