using System.Globalization;

namespace Sluice.Mutation;

/// <summary>The options of <c>./campaign mutate</c>, whose help describes them.</summary>
internal sealed record Options
{
    public int Seed { get; private init; } = Random.Shared.Next();

    public int Count { get; init; } = 200;

    public IReadOnlyList<Area> Areas { get; private init; } = Area.All;

    /// <summary>Only files with this text in their paths are mutated.</summary>
    public string Only { get; private init; } = "";

    public bool WithSlowTests { get; private init; }

    public bool IsBuilt { get; private init; }

    public bool ShowsKills { get; private init; }

    public IEnumerable<TestGroup> Tests => Areas.SelectMany(static area => area.Tests);

    public IEnumerable<string> TestProjects => Tests.Select(static tests => tests.Project).Distinct();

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

    /// <summary>Returns the options that repeat a run.</summary>
    public string[] ToArguments() =>
    [
        "--seed", $"{Seed}", "--count", $"{Count}", "--area", string.Join(',', Areas.Select(static area => area.Name).Distinct()),
        .. Only == "" ? [] : new[] { "--only", Only },
        .. WithSlowTests ? new[] { "--slow" } : [],
    ];

    private Options? With(string name, string value)
    {
        bool isNumber = int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int number);
        string[] names = value.Split(',');
        Area[] areas = [.. Area.All.Where(area => names.Contains(area.Name))];
        return name switch
        {
            "--seed" when isNumber => this with { Seed = number },
            "--count" when isNumber => this with { Count = number },
            "--area" when names.All(one => areas.Any(area => area.Name == one)) => this with { Areas = areas },
            "--only" => this with { Only = value },
            _ => null,
        };
    }
}
