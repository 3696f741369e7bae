using System.Globalization;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>
/// Runs seeded units of work, each once for every step that can fail, and compares the table with what the relay has published.
/// <c>SLUICE_OUTBOX_SEEDS</c> sets the number of units, and <c>SLUICE_OUTBOX_FIRST</c> the first seed.
/// </summary>
internal sealed class UnitsOfWork(Shop shop, string connectionString)
{
    private readonly StatementFaults _faults = new();
    private readonly Dictionary<string, (string Story, bool MayRepeat)> _runs = [];
    private readonly List<string> _rowsBefore = [];
    private readonly List<string> _problems = [];

    public async Task CheckAsync(int usualSeeds)
    {
        await shop.StartAsync(options => options.RunRelay = false);
        await StatementFaults.PrepareAsync(shop);
        PooledDbContextFactory<Warehouse> plain = await CreatePoolAsync(retries: false), retrying = await CreatePoolAsync(retries: true);
        await shop.ExecuteAsync("delete from items");
        foreach (int seed in Enumerable.Range(Read("SLUICE_OUTBOX_FIRST", 0), Read("SLUICE_OUTBOX_SEEDS", usualSeeds)))
        {
            var unit = new RandomUnit(seed);
            int step = 0;
            while (await RunAsync(unit, unit.Retry == RandomUnit.Retrying.Strategy ? retrying : plain, seed, step)) step++;
        }
        await shop.StartAsync();
        ILookup<string, string> published = (await shop.DrainAsync()).ToLookup(RunOf);
        ILookup<string, string> stored = (await ReadChangesAsync(plain)).ToLookup(RunOf);

        foreach ((string run, (string story, bool mayRepeat)) in _runs)
        {
            string changes = Describe(stored[run], mayRepeat), events = Describe(published[run], mayRepeat);
            if (changes != events) _problems.Add($"{story}: the changes are [{changes}], and the events [{events}]");
        }
        TestContext.Current.TestOutputHelper?.WriteLine($"{_runs.Count} runs, {published.Sum(run => run.Count())} events");
        IEnumerable<string> oneForEachSeed = _problems.DistinctBy(problem => problem.Split('/')[0]);
        Assert.True(_problems.Count == 0, $"{_problems.Count} of {_runs.Count} runs:\n{string.Join('\n', oneForEachSeed)}");
        Assert.NotEmpty(published);
    }

    private static int Read(string variable, int usual) =>
        Environment.GetEnvironmentVariable(variable) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : usual;

    private static string RunOf(string text) => text.Split(' ')[0];

    /// <summary>Work that is repeated after its commit makes an update twice, which its row doesn't show.</summary>
    private static string Describe(IEnumerable<string> texts, bool mayRepeat) =>
        string.Join(' ', (mayRepeat ? texts.Distinct() : texts).Select(text => text.Split(' ')[1]).Order(StringComparer.Ordinal));

    private async Task<PooledDbContextFactory<Warehouse>> CreatePoolAsync(bool retries) =>
        new((await Warehouse.ConfigureAsync(shop, connectionString, retries)).AddInterceptors(_faults).Options);

    /// <summary>Returns false if the unit has had fewer steps, and has thus run without a fault.</summary>
    private async Task<bool> RunAsync(RandomUnit unit, PooledDbContextFactory<Warehouse> pool, int seed, int step)
    {
        string run = $"{seed}/{step}";
        await using Warehouse context = pool.CreateDbContext();
        Warehouse.Item[] rows = [.. Enumerable.Range(0, unit.RowCount).Select(i => new Warehouse.Item { Name = $"{run} {i}" })];
        context.AddRange(rows);
        await context.SaveChangesAsync();
        context.ChangeTracker.Clear();
        _rowsBefore.AddRange(rows.Select(row => row.Name!));

        bool dropsConnection = (seed + step) % 3 == 0;
        _faults.Fail(step, dropsConnection);
        Exception? failure = await unit.RunAsync(context, [.. rows.Select(row => row.Id)], run, _faults);
        _faults.Stop();
        string story = $"{run} ({unit}) with a failed {_faults.Failed ?? "nothing"}, dropped: {dropsConnection}";
        _runs[run] = (story, _faults.HasLostAcknowledgement);
        if (failure is not null && unit.MustSucceed && !_faults.HasLostAcknowledgement) _problems.Add($"{story}: {failure.Message}");

        // The application goes on with the same context, which saves whatever is left.
        context.Add(new Warehouse.Item());
        Exception? later = await Record.ExceptionAsync(() => context.SaveChangesAsync());
        bool isExpected = later is null or DbUpdateConcurrencyException || later.Message.StartsWith("SLU521", StringComparison.Ordinal);
        isExpected |= _faults.HasLostAcknowledgement; // The rows that are still pending may exist already.
        if (!isExpected) _problems.Add($"{story}: the next save throws {later!.GetBaseException().Message}");
        return _faults.Failed is not null;
    }

    private async Task<IEnumerable<string>> ReadChangesAsync(PooledDbContextFactory<Warehouse> pool)
    {
        await using Warehouse context = pool.CreateDbContext();
        List<Warehouse.Item> rows = await context.Items.AsNoTracking().ToListAsync();
        IEnumerable<string?> deleted = _rowsBefore.Except(rows.Select(row => row.Name));
        return rows.SelectMany(row => new[] { row.Status, row.Note }).Concat(deleted).OfType<string>();
    }
}
