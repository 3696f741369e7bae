using Sluice.Pipes.FromPostgres.Database;
using Sluice.Pipes.FromPostgres.Positions;
using Sluice.Pipes.FromPostgres.Records;
using Sluice.Pipes.Postgres;

namespace Sluice.Pipes.FromPostgres;

/// <summary>
/// <c>sluice pipe from-postgres</c>. An attempt becomes the active process, reads the stored position, copies the new tables, and then
/// follows the slot. Each failure ends the attempt, so recovery from an outage is the same as a start after a kill.
/// </summary>
internal sealed class PostgresSource(PipeContext pipe, SourceOptions options, KafkaClient client)
{
    public const string Kind = "from-postgres";

    /// <summary>Checks both sides, and changes nothing. An outage is an error here, because the address may be wrong.</summary>
    public async Task<SourcePlan> PlanAsync()
    {
        await using var database = new SourceDatabase(options.Database, pipe.Time);
        var source = new SourceContext(pipe, options, client, database);
        await using var lease = new Lease(database, source.Names);

        // While another process runs, the slot and the position move between their readings. A real run compares them once it is active.
        bool isAtRest = pipe.IsDryRun && await lease.TryTakeAsync(pipe.Stop);
        SourcePlan plan = await SourcePlan.CreateAsync(source, pipe.Stop);
        if (isAtRest) Continuity.CheckGaps(plan.Stored, plan.Server, plan.Slot, source.Names);

        // A registry that can't be used must be found before the slot exists.
        if (options.Registry is { } registry) await AvroFormat.FindLatestAsync(registry, plan.Tables[0].Name.ToTopic(pipe.Name), pipe.Stop);
        return plan;
    }

    public Task RunAsync() => pipe.RetryAsync(AttemptAsync, DescribeOutage);

    /// <summary>Runs work beside a guard, which ends only by failing. The first of the two to end also ends the other.</summary>
    private static async Task GuardAsync(
        Func<CancellationToken, Task> guard, Func<CancellationToken, Task> work, CancellationToken cancellation)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task[] both = [guard(ending.Token), work(ending.Token)];
        Task first = await Task.WhenAny(both);
        await ending.CancelAsync();
        await Task.WhenAll(both).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellation.ThrowIfCancellationRequested();
        await first;
    }

    private string? DescribeOutage(Exception e) => e switch
    {
        ProducerFencedException => "Another process has taken over the pipe, or its transaction has timed out.",
        TransactionOutcomeUnknownException => "The cluster has not confirmed a commit.",
        EndOfStreamException => $"Cannot use {options.Database}: it has ended the replication.",
        Npgsql.PostgresException { SqlState: Npgsql.PostgresErrorCodes.ObjectInUse } busy => $"Cannot start: {busy.MessageText}.",
        Npgsql.NpgsqlException { Message: "No suitable host was found." } => $"No server of {options.Database} is the primary.",
        _ => options.Database.DescribeOutage(e),
    };

    private async Task AttemptAsync()
    {
        await using var database = new SourceDatabase(options.Database, pipe.Time);
        var source = new SourceContext(pipe, options, client, database);
        await using var lease = new Lease(database, source.Names);
        await lease.WaitAsync(pipe, pipe.Stop);
        await GuardAsync(lease.KeepAsync, cancellation => LeadAsync(source, cancellation), pipe.Stop);
    }

    private async Task LeadAsync(SourceContext source, CancellationToken cancellation)
    {
        using var writing = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        await using var writer = new ChangeWriter(source, writing.Token);
        await writer.FenceAsync();
        SourcePlan plan = await SourcePlan.CreateAsync(source, cancellation);
        Continuity.CheckGaps(plan.Stored, plan.Server, plan.Slot, source.Names);
        (PipePosition position, FollowedTable[] tables) = await new SourceSetup(source, writer, plan, cancellation).RunAsync();
        foreach (FollowedTable table in tables) pipe.Report.AddRecords(table.Topic, 0);
        pipe.Report.OnRecovered();

        long slotLsn = plan.Slot?.ConfirmedLsn ?? position.Stream!.Value.Lsn;
        var stream = new ChangeStream(source, writer, new ChangeDecoder(source, writer, tables, writing.Token), position, slotLsn);
        var watch = new SourceWatch(source, tables, stream, writer);
        try
        {
            await GuardAsync(watch.RunAsync, MoveAsync, cancellation);
        }
        catch (KafkaException e) when (writer.ExplainSize(e) is { } tooLarge)
        {
            throw tooLarge;
        }

        async Task MoveAsync(CancellationToken moving)
        {
            await using CancellationTokenRegistration link = moving.Register(writing.Cancel);
            FollowedTable[] uncopied = Array.FindAll(tables, static table => !table.Position.IsCopied);

            // A transaction that was open when a table joined the publication is not in the slot, so the copy must see its changes.
            if (uncopied.Length > 0) await source.Database.AwaitOpenTransactionsAsync(pipe.Report, moving);
            foreach (FollowedTable table in uncopied) await new TableCopy(source, writer, table, moving).RunAsync();

            // The end is taken after the copies, so that no row of a resumed copy is left in an older state.
            long endLsn = pipe.EndsWhenCaughtUp ? await source.Database.FlushAsync(moving) : long.MaxValue;
            if (!pipe.EndsWhenCaughtUp) pipe.Report.Say($"Following the changes of {HumanText.FormatCount(tables.Length, "table")}.");
            await stream.RunAsync(endLsn, moving);
        }
    }
}
