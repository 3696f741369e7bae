namespace Sluice.Scenarios.Outages;

/// <summary>The options of <c>./campaign outages</c>, whose help explains them.</summary>
internal sealed class OutageOptions(Campaign campaign)
{
    private const int HealthyDelayMs = 40;
    private const int MaxBrokers = 24;

    /// <summary>The <c>sluice</c> that runs the nodes, unless they are Apache Kafka's, and <c>cluster health</c>.</summary>
    public string Program { get; } = campaign.Program;

    public string[] Faults { get; } = campaign.Choices("--faults", [.. OutageFaults.All.Select(static fault => fault.Name)]);

    /// <summary>More settings for all nodes.</summary>
    public string[] Settings { get; } = campaign.All("--set");

    public int Brokers { get; } = campaign.Number("--nodes", 3, least: 3, MaxBrokers);

    public TimeSpan FaultLength { get; } = TimeSpan.FromSeconds(campaign.Number("--seconds", 20, least: 1));

    /// <summary>How long a cluster without a sick node is watched. Zero if faults are played.</summary>
    public TimeSpan HealthyLength { get; } = TimeSpan.FromMinutes(campaign.Number("--healthy", 0));

    public bool IsHealthyRun => HealthyLength > TimeSpan.Zero;

    /// <summary>The time that is added to a round trip between two nodes.</summary>
    public int DelayMs { get => field < 0 && IsHealthyRun ? HealthyDelayMs : field; } = campaign.Number("--delay", -1, least: -1);

    public bool HasTls { get; } = campaign.Flag("--tls");

    public bool HasSeparateControllers { get; } = campaign.Flag("--separate-controllers");

    public bool IsApache { get; } = campaign.Flag("--kafka");

    public bool HitsActiveController { get; } = campaign.Flag("--controller");

    public bool HasJava { get; } = campaign.Flag("--java");

    public bool MayEndEarly { get; } = !campaign.Flag("--whole");

    public bool IsOverloaded { get; } = campaign.Flag("--overload");

    public bool HasOneDirectory { get; } = campaign.Flag("--one-directory");
}
