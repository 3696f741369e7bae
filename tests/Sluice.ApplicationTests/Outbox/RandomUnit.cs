using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>A unit of work that a seed has chosen. Each step that changes a row adds an event with the text that it has written.</summary>
internal sealed class RandomUnit
{
    private readonly List<Step> _steps = [];
    private readonly Ending _ending;
    private readonly bool _isAsync;
    private readonly bool _clears;

    public RandomUnit(int seed)
    {
        var random = new Random(seed);
        (_isAsync, _clears) = (random.Next(3) > 0, random.Next(3) == 0);
        Retry = (Retrying)new[] { 0, 0, 0, 1, 2 }[random.Next(5)];
        _ending = (Ending)new[] { 0, 0, 0, 0, 0, 1, 2, 3 }[random.Next(8)];
        Step[] changes = [Step.Update, Step.UpdateOther, Step.Insert, Step.Delete];
        Step[] all = [.. changes, Step.Update, Step.Save, Step.Save, Step.ExecuteUpdate, Step.SaveThenAddEvent, Step.Savepoint];
        int savepoints = 0;
        for (int count = random.Next(2, 7); count > 0; count--)
        {
            Step step = random.GetItems(_ending == Ending.NoTransaction ? changes : all, 1)[0];
            if (savepoints > 0 && random.Next(3) == 0) step = Step.RollBackToSavepoint;
            savepoints += step switch { Step.Savepoint => 1, Step.RollBackToSavepoint => -1, _ => 0 };
            _steps.Add(step);
        }
        // What is not saved before a commit is saved afterwards, outside of the unit.
        if (_ending == Ending.NoTransaction || random.Next(4) > 0) _steps.Add(Step.Save);
        // With the old tracker, such a save would write what the last attempt has left behind the savepoint, and no rollback would take it.
        bool savesBeforeRollback = _steps.Contains(Step.RollBackToSavepoint)
            && _steps[.._steps.LastIndexOf(Step.Savepoint)].Exists(step => step is Step.Save or Step.SaveThenAddEvent);
        _clears |= savesBeforeRollback && Retry != Retrying.Never;
    }

    public enum Retrying { Strategy, OwnLoop, Never }

    private enum Ending { Commit, Rollback, Dispose, NoTransaction }

    private enum Step { Update, UpdateOther, Insert, Delete, ExecuteUpdate, SaveThenAddEvent, Save, Savepoint, RollBackToSavepoint }

    public Retrying Retry { get; }

    /// <summary>Each step has a row, which must exist before.</summary>
    public int RowCount => _steps.Count;

    /// <summary>Only a context that is cleared or repeated by a strategy must get through. Others may be refused.</summary>
    public bool MustSucceed =>
        Retry != Retrying.Never && !MayLoseEventInSavepoint && (_clears || (Retry == Retrying.Strategy && IsPlain));

    private bool IsPlain => _steps[^1] == Step.Save && !_steps.Contains(Step.RollBackToSavepoint);

    private bool MayLoseEventInSavepoint => _steps.Contains(Step.RollBackToSavepoint)
        && _steps[.._steps.LastIndexOf(Step.Savepoint)].Exists(step => step is Step.ExecuteUpdate or Step.SaveThenAddEvent);

    public override string ToString() => $"{string.Join(' ', _steps)} {_ending}, {Retry}, clears: {_clears}, async: {_isAsync}";

    /// <summary>Runs the unit as an application would. Returns the failure that it has ended with, or null.</summary>
    public async Task<Exception?> RunAsync(Warehouse context, int[] ids, string run, StatementFaults faults)
    {
        for (int attempt = 0; ; attempt++)
        {
            try
            {
                await context.Database.CreateExecutionStrategy().ExecuteAsync(() => AttemptAsync(context, ids, run, faults));
                return null;
            }
            catch (Exception failure) when (failure
                is DbException or DbUpdateException or TimeoutException or InvalidOperationException or RetryLimitExceededException)
            {
                if (Retry != Retrying.OwnLoop || attempt > 0) return failure;
                // Without a transaction, nothing has ended, and an event that is added again is a second one.
                if (_ending == Ending.NoTransaction) context.ChangeTracker.Clear();
            }
        }
    }

    private async Task AttemptAsync(Warehouse context, int[] ids, string run, StatementFaults faults)
    {
        if (_clears) context.ChangeTracker.Clear();
        await using IDbContextTransaction? transaction =
            _ending == Ending.NoTransaction ? null : await context.Database.BeginTransactionAsync();
        Stack<string> savepoints = [];
        for (int i = 0; i < _steps.Count; i++)
        {
            if (_steps[i] == Step.Savepoint)
            {
                savepoints.Push($"s{i}");
                await transaction!.CreateSavepointAsync($"s{i}");
            }
            else if (_steps[i] == Step.RollBackToSavepoint)
            {
                await transaction!.RollbackToSavepointAsync(savepoints.Pop());
            }
            else
            {
                await ChangeAsync(context, i, ids, $"{run} {i}", faults);
            }
        }
        if (_ending == Ending.Rollback) await transaction!.RollbackAsync();
        else if (_ending == Ending.Commit && _isAsync) await transaction!.CommitAsync();
        else if (_ending == Ending.Commit) transaction!.Commit();
    }

    /// <param name="withoutEvent">A new row that gets its event only after this save. If that fails, it must not be saved later.</param>
    private async Task SaveAsync(Warehouse context, Warehouse.Item? withoutEvent)
    {
        try
        {
            _ = _isAsync ? await context.SaveChangesAsync() : context.SaveChanges();
        }
        catch when (withoutEvent is not null)
        {
            context.Entry(withoutEvent).State = EntityState.Detached;
            throw;
        }
    }

    private async Task ChangeAsync(Warehouse context, int index, int[] ids, string text, StatementFaults faults)
    {
        Step step = _steps[index];
        Warehouse.Item? item = null;
        if (step is Step.Insert or Step.SaveThenAddEvent) item = context.Add(new Warehouse.Item { Status = text }).Entity;
        if (step is Step.Save or Step.SaveThenAddEvent) await SaveAsync(context, item);
        if (step == Step.Save) return;

        // The other column of a row is changed where an earlier step has changed the first.
        int earlier = step == Step.UpdateOther && _steps.IndexOf(step) == index ? _steps.IndexOf(Step.Update, 0, index) : -1;
        if (earlier >= 0 && _steps[earlier..index].Contains(Step.RollBackToSavepoint)) earlier = -1; // The new event would replace its own.
        int id = ids[earlier >= 0 ? earlier : index];
        item ??= await context.Items.FindAsync(id);
        if (item is null) return;
        if (step == Step.Update) item.Status = text;
        if (step == Step.UpdateOther) item.Note = text;
        if (step == Step.Delete) context.Remove(item);
        if (step == Step.ExecuteUpdate)
            await context.Items.Where(row => row.Id == id).ExecuteUpdateAsync(set => set.SetProperty(row => row.Status, text));
        context.AddEvent(item, "orders", () => (faults.ChooseKey($"{item.Id}"), text));
    }
}
