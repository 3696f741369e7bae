using Sluice.Base.Text;
using Sluice.Cli.Commands.Acls;
using Sluice.Cli.Commands.Applying.Files;
using Sluice.Cli.Commands.Applying.Planning;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Topics;
using Sluice.Cli.Support.Terminals;
using Sluice.Cli.Support.Terminals.Tables;
using Sluice.Inspection;

namespace Sluice.Cli.Commands.Applying;

/// <summary>Takes one file through reading, planning, validation, consent, the changes, and a last comparison.</summary>
internal sealed class ApplyRun(CommandRun run, string path, Sections pruned)
{
    private const int MaxProblemsShown = 30;
    private const string HowToGoOn = "Run the same command again to see what is left, and to go on.";

    /// <summary>The pauses double up to this one, so brokers get about 25 seconds to hear of the changes.</summary>
    private const int LongestPauseMs = 12_800;

    public bool IsCheck { get; init; }

    public OutputFormat Format { get; init; }

    public long? Rate { get; init; }

    public async Task<int> RunAsync()
    {
        ClusterFile file = ReadFile();
        await using KafkaClient client = await run.ConnectAsync();
        var reader = new StateReader(client.Admin);
        PresentState present = await reader.ReadAsync(file, pruned.HasFlag(Sections.Topics));
        Refuse(reader.Gaps);

        var plan = Plan.Make(file, present with { Caller = run.Cluster!.FindUser() is { } user ? $"User:{user}" : null }, pruned);
        bool onlyPlans = IsCheck || run.IsDryRun;
        await new PlanValidation(run, client.Admin, plan, onlyPlans).RunAsync();
        Refuse(plan.Problems);
        Show(plan);
        if (plan.Changes.Count == 0) return run.Finish("No changes. The cluster has all that the file lists.");

        string count = HumanText.FormatCount(plan.Changes.Count, "change");
        string[] risks = [.. plan.Changes.Select(static change => change.Risk).OfType<string>().Distinct()];
        if (onlyPlans || run.IsConfirmed) Array.ForEach(risks, run.Warn);
        if (onlyPlans)
        {
            run.Say($"Would make {count}.");
            return IsCheck ? ExitCode.Differs : ExitCode.Ok;
        }

        if (risks.Length > 0) run.Confirm(string.Join('\n', risks), FindWordToType(plan));
        bool isAccepted = await new PlanExecution(run, client.Admin, plan).RunAsync(Rate);
        await SayHowToRestoreAsync(client.Admin, plan);
        if (isAccepted && await IsVisibleAsync(client.Admin, file, plan)) return run.Finish($"Made {count}.");
        run.Say($"The file is not fully applied. {HowToGoOn}");
        return run.Terminal.Signal == 0 ? ExitCode.PartlyDone : ExitCode.Signalled + run.Terminal.Signal;
    }

    private static string? FindWordToType(Plan plan) => plan.Changes.FindAll(static change => change is Change.DeleteTopic) switch
    {
        [] => null,
        [var only] => only.Name,
        var several => $"{several.Count} topics",
    };

    private ClusterFile ReadFile()
    {
        List<FileProblem> problems = [];
        string text = path == "-" ? TextFile.Decode(InputFile.ReadStream(run.Terminal.Input)) : InputFile.ReadText(path);
        ClusterFile file = new ClusterFileReader(problems).Read(text);
        Refuse(problems);

        (Sections Section, object? Content)[] sections =
        [
            (Sections.Topics, file.Topics), (Sections.Settings, file.Settings ?? (object?)file.Topics), (Sections.Acls, file.Acls),
            (Sections.Quotas, file.Quotas),
        ];
        problems.AddRange(
            from one in sections
            where one.Content is null && pruned.HasFlag(one.Section)
            select new FileProblem(0, $"--prune {AclText.Word(one.Section)} needs a section of that name, which lists what stays."));
        Refuse(problems);
        return file;
    }

    private void Refuse(List<FileProblem> problems)
    {
        if (problems.Count == 0) return;
        string[] lines = [.. problems.OrderBy(static one => one.Line).Select(one => one.Format(path == "-" ? "stdin" : path)).Distinct()];
        string more = lines.Length > MaxProblemsShown ? $"\nThere are {lines.Length - MaxProblemsShown} more." : "";
        throw new CommandFailedException($"Nothing was changed.\n{string.Join('\n', lines.Take(MaxProblemsShown))}{more}")
        {
            Code = problems.Min(static problem => problem.Code),
        };
    }

    private void Show(Plan plan)
    {
        // People get the risks as sentences below the table.
        string[] columns = ["action", "kind", "name", "property", "before", "after", "line", "risk"];
        int width = Format is OutputFormat.Table or OutputFormat.Plain ? columns.Length - 2 : columns.Length;
        var table = new Table(columns[..width]);
        foreach (Change change in PlanOrder.Split(plan.Changes).SelectMany(static step => step))
        {
            long? line = change.Line > 0 ? change.Line : null;
            Cell[] row = [change.Action, change.Kind, change.Name, change.Property, change.Before, change.After, line, change.Risk];
            table.Add(row[..width]);
        }
        using (run.Terminal.Waits.Pause()) run.Terminal.Out.Write(table.Format(Format, run.OutColors));
        run.Terminal.Out.Flush();

        foreach (string warning in plan.Warnings.Distinct()) run.Warn(warning);
        foreach ((Sections section, int count) in plan.Unlisted)
        {
            string word = AclText.Word(section);
            string things = HumanText.FormatCount(count, section == Sections.Acls ? "ACL" : word.TrimEnd('s'));
            run.Say($"Not in the file, and kept without --prune {word}: {things}.");
        }
    }

    private async Task SayHowToRestoreAsync(IAdminClient admin, Plan plan)
    {
        string[] deleted = [.. plan.Changes.OfType<Change.DeleteTopic>().Select(static change => change.Name)];
        if (deleted.Length == 0 || await DeletedTopics.TryListAsync(admin) is not { NotKeptReason: null } list) return;
        string[] kept = [.. deleted.Intersect(list.Topics.Select(static topic => topic.Name))];
        if (kept.Length > 0)
            run.Say($"Within {HumanText.FormatDuration(list.Retention)}, 'sluice topic restore' can bring back {Sentences.List(kept)}.");
    }

    /// <summary>Plans again until no change is left. Brokers lag behind the controller, and a hosted cluster may ignore a value.</summary>
    private async Task<bool> IsVisibleAsync(IAdminClient admin, ClusterFile file, Plan made)
    {
        using IDisposable waiting = run.Terminal.Waits.For("the brokers to show the changes");
        var touched = made.Changes.Select(static change => change.Name).ToHashSet();
        for (int pauseMs = 50; ; pauseMs *= 2)
        {
            var reader = new StateReader(admin);
            PresentState present = await reader.ReadAsync(file, needsAllTopics: false);
            if (reader.Gaps is [var gap, ..])
            {
                run.Warn($"The cluster has accepted all changes, but the result can't be read. {gap.Message}");
                return true;
            }

            if (Plan.Make(file, present, pruned).Changes.Find(change => touched.Contains(change.Name)) is not { } left) return true;
            if (pauseMs > LongestPauseMs)
            {
                run.Warn($"The cluster has accepted all changes, but this still differs: {left.Kind} {left.Name} {left.Property}");
                return false;
            }
            await Task.Delay(pauseMs);
        }
    }
}
