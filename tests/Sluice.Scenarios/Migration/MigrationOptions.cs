namespace Sluice.Scenarios.Migration;

/// <summary>The options of <c>./campaign migrate</c>.</summary>
internal sealed class MigrationOptions(Campaign campaign)
{
    /// <summary>Without <c>--on</c>, the first two run.</summary>
    public static readonly string[] Layouts = ["combined-dynamic", "separate-static", "combined-static", "separate-dynamic"];

    /// <summary>The one that is being played.</summary>
    public string? Layout { get; set; }

    public string Release { get; } = campaign.Text("--release") ?? ApacheKafka.Release;

    public string Program { get; } = campaign.Program;

    public int Port { get; } = campaign.Port(25_000);

    /// <summary>False to leave out the rolling restart of Kafka. Pauses and logs are then shown, but not judged.</summary>
    public bool Compares { get; } = !campaign.Flag("--only-move");

    /// <summary>True to kill nodes instead of stopping them, so that Sluice and Kafka must recover each other's files.</summary>
    public bool Kills { get; } = campaign.Flag("--kill");

    public bool HasSeparateRoles => Layout?.Split('-') is ["separate", _];

    public bool HasDynamicQuorum => Layout?.Split('-') is [_, "dynamic"];
}
