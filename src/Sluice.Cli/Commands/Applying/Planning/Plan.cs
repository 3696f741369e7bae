using Sluice.Cli.Commands.Applying.Files;

namespace Sluice.Cli.Commands.Applying.Planning;

/// <summary>The differences between a file and a cluster. Nothing in this folder does any I/O.</summary>
internal sealed class Plan
{
    private readonly Sections _pruned;

    private Plan(Sections pruned) => _pruned = pruned;

    public List<Change> Changes { get; } = [];

    /// <summary>With any of these, nothing may be changed.</summary>
    public List<FileProblem> Problems { get; } = [];

    public List<string> Warnings { get; } = [];

    /// <summary>How many things stay only because their section is not pruned.</summary>
    public SortedDictionary<Sections, int> Unlisted { get; } = [];

    /// <summary>Compares each section of the file with its part of the state, which must have been read.</summary>
    public static Plan Make(ClusterFile file, PresentState present, Sections pruned)
    {
        var plan = new Plan(pruned);
        if (file.Settings is { } settings) SettingPlanner.Add(plan, ConfigTarget.AllBrokers, settings, present.Settings!);
        if (file.Topics is not null) TopicPlanner.Add(plan, file, present.Topics!);
        if (file.Quotas is { } quotas) QuotaPlanner.Add(plan, quotas, present.Quotas!);
        if (file.Acls is { } acls) AclPlanner.Add(plan, acls, present);
        return plan;
    }

    public static Plan Refused(IEnumerable<FileProblem> problems)
    {
        var plan = new Plan(Sections.None);
        plan.Problems.AddRange(problems);
        return plan;
    }

    public bool Prunes(Sections section) => _pruned.HasFlag(section);

    /// <summary>The only way for a deletion into a plan: the user has asked for it, and must still agree.</summary>
    public void AddDeletion(Sections section, Change deletion)
    {
        if (Prunes(section)) Changes.Add(deletion with { Risk = deletion.Risk ?? "This deletes what the file doesn't list." });
        else Unlisted[section] = Unlisted.GetValueOrDefault(section) + 1;
    }

    public void Refuse(Place place, string message) => Problems.Add(new FileProblem(place, message));
}
