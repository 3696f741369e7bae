using System.Text.Json;
using System.Text.Json.Nodes;
using Sluice.Operations.Records;
using Sluice.Operations.Schemas;
using Sluice.Pipes.Lake.Delta;
using Sluice.Pipes.Lake.Types;
using Sluice.Pipes.Sinks;
using Sluice.Pipes.ToPostgres;
using Sluice.Storage.Disks;
using Sluice.Storage.Remote;

namespace Sluice.Pipes.Lake;

/// <summary>
/// Appends records to a table of Delta Lake. It first stores the files, and then a commit that names them together with the positions.
/// The store gives each version of the table to only one writer, and a writer that loses checks its positions again.
/// </summary>
internal sealed class LakeSink : ISink
{
    private readonly PipeContext _pipe;
    private readonly LakeTarget _target;
    private readonly IConditionalStore _store;
    private readonly DeltaLog _log;
    private readonly DeltaTable _table;
    private readonly LakePositions _positions;
    private LakeBatch? _batch;

    private LakeSink(PipeContext pipe, LakeTarget target, string topic)
    {
        (_pipe, _target, _store) = (pipe, target, target.OpenStore());
        _log = new DeltaLog(_store);
        _table = new DeltaTable(_log, target.Url);
        _positions = new LakePositions(pipe.Name, topic);
    }

    public bool IsFull => _batch is not null && _batch.IsFull(_target.FileBytes);

    public bool MayRefuseCommit => false;

    private bool LacksFolder => _target.Address is { Kind: StoreKind.Folder, Place: var folder } && !Path.Exists(folder);

    /// <summary>Checks the table and its store. The first commit creates the table.</summary>
    public static async Task<ISink> OpenAsync(PipeContext pipe, LakeTarget target, string topic)
    {
        var sink = new LakeSink(pipe, target, topic);
        try
        {
            await sink.RunAsync(sink.Open, pipe.Stop);
            return sink;
        }
        catch
        {
            await sink.DisposeAsync();
            throw;
        }
    }

    public TimeSpan FindDelay(TimeSpan sinceLastCommit) => _target.Every;

    public async Task<IReadOnlyDictionary<int, SinkPosition>> ReadPositionsAsync(CancellationToken cancellation)
    {
        await RunAsync(Refresh, cancellation);
        return _positions.Read(_table.Transactions);
    }

    public Refusal? Add(in DecodedRecord record)
    {
        try
        {
            (_batch ??= new LakeBatch(_table.Columns)).Add(record);
            return null;
        }
        catch (ColumnConflictException conflict)
        {
            var options = new JsonReaderOptions { MaxDepth = JsonBuffer.MaxDepth };
            bool isChange = record.Value.IsJson && ChangeEnvelope.Read(record.Value.Text, options).Operation != 0;
            string reason = $"{conflict.Message} A pipe only adds columns, so such a schema needs a new table.";
            return new Refusal(isChange ? RefusalKind.Blocks : RefusalKind.BadRecord, reason);
        }
    }

    public async Task CommitAsync(IReadOnlyList<PositionMove> moves, CancellationToken cancellation)
    {
        using LakeBatch batch = _batch ?? new LakeBatch(_table.Columns);
        _batch = null;
        await RunAsync(() => Commit(batch, moves), cancellation);
        if (batch.ErrorCount > 0) _pipe.Report.Warn("Some values can't be decoded. Their rows have the columns _raw and _error.");
        if (CheckpointWriter.IsDue(_table.Version, _table.Checkpoint)) await RunAsync(WriteCheckpoint, cancellation);
    }

    public void Discard()
    {
        _batch?.Dispose();
        _batch = null;
    }

    public async Task ConfirmRefusalAsync(CancellationToken cancellation)
    {
        LakeType known = _batch?.Table ?? _table.Columns;
        await RunAsync(Refresh, cancellation);
        if (!ReferenceEquals(known, _table.Columns)) throw new StaleBatchException("The table's columns have changed.");
    }

    public string AdviseRestart() =>
        "To read the topic from its beginning, give the pipe a new name or a new --url.\n"
        + "Under a new name, the pipe appends to the same table, also the records that the table has already.";

    public ValueTask DisposeAsync()
    {
        Discard();
        _store.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>The calls of a store block, and only disposing it ends them.</summary>
    private async Task RunAsync(Action work, CancellationToken cancellation)
    {
        await using CancellationTokenRegistration abort = cancellation.Register(_store.Dispose);
        try
        {
            await Task.Run(work, cancellation);
        }
        catch (IOException) when (cancellation.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellation);
        }
    }

    private void Open()
    {
        // After an outage, a missing folder is a share that is not mounted yet.
        bool mayCreateFolder = _pipe.Report.Retries == 0 && !_pipe.IsDryRun;
        if (LacksFolder && mayCreateFolder) FileModes.DenyOthers(Directory.CreateDirectory(_target.Address.Place).FullName);

        // The files are listed first, because another process may be creating the table right now.
        bool mayBeNew = !LacksFolder && _log.ReadPointer() is null;
        string? other = mayBeNew ? _store.List("").Select(static entry => entry.Name).FirstOrDefault(IsVacuumed) : null;
        Refresh();
        if (_table.Version < 0 && other is not null)
        {
            throw CommandFailedException.Refusal($"{_target.Url} has \"{other}\", but is no Delta table.\n"
                + "Choose an empty folder, because a VACUUM of the new table would delete all other files.");
        }
        ScratchFile.Create().Dispose();
        if (_pipe.IsDryRun && _table.Version < 0) _pipe.Report.Say($"Would create the table {_target.Url}.");
        if (_pipe.IsDryRun || _store.HonorsCondition($"_sluice-check-{Guid.NewGuid()}")) return;
        throw CommandFailedException.Refusal($"The server of {_target.Url} ignores If-None-Match, so two writers could overwrite each "
            + "other's commits.\nUpgrade the server to a release with conditional writes, or use another store.");

        // VACUUM deletes each file that the log doesn't name, also in subfolders, unless it is hidden. A new volume has lost+found.
        static bool IsVacuumed(string name) => name is not (['_' or '.', ..] or "lost+found/");
    }

    private void Refresh()
    {
        if (_pipe.IsDryRun && LacksFolder) return;
        _table.Refresh();
        try
        {
            TypeMerge.ForFile(_table.Columns, RowType.Fixed);
        }
        catch (ColumnConflictException conflict)
        {
            throw new CommandFailedException($"The pipe can't write to the table {_target.Url}.\n{conflict.Message}");
        }
    }

    /// <summary>After any other exception, the commit may have happened. Its files then stay, and VACUUM deletes them if not.</summary>
    private void Commit(LakeBatch batch, IReadOnlyList<PositionMove> moves)
    {
        List<DataFile> files = batch.Upload(_store);
        try
        {
            do Refresh();
            while (!_table.TryCommit(PlanCommit(batch.Columns, files, moves)));
        }
        catch (StaleBatchException)
        {
            foreach (DataFile file in files) _store.Delete(file.Name);
            throw;
        }
    }

    private List<JsonObject> PlanCommit(LakeType written, List<DataFile> files, IReadOnlyList<PositionMove> moves)
    {
        var create = new DeltaActions(_pipe.Time.GetUtcNow().ToUnixTimeMilliseconds());
        List<JsonObject> actions = [create.CommitInfo(_pipe.Name)];
        if (_table.Version < 0) actions.Add(DeltaActions.Protocol());
        try
        {
            LakeType columns = TypeMerge.ForFile(_table.Columns, written);
            if (!ReferenceEquals(columns, _table.Columns)) actions.Add(create.Metadata(_table.Metadata, RowType.SortColumns(columns)));
        }
        catch (ColumnConflictException conflict)
        {
            throw new StaleBatchException(conflict.Message);
        }
        Dictionary<int, SinkPosition> stored = _positions.Read(_table.Transactions);
        actions.AddRange(moves.SelectMany(move => _positions.Move(move, stored)).Select(one => create.Transaction(one.AppId, one.Version)));
        actions.AddRange(files.Select(create.Add));
        return actions;
    }

    /// <summary>The records are committed already, and a table is correct without a checkpoint. The next commit tries again.</summary>
    private void WriteCheckpoint()
    {
        try
        {
            _table.Checkpoint = CheckpointWriter.Write(_log, _table, _pipe.Time.GetUtcNow());
        }
        catch (FileNotFoundException)
        {
            // Another engine has cleaned up the log behind a checkpoint that _last_checkpoint doesn't name.
            _table.Forget();
        }
        catch (Exception e) when (e is IOException || DeltaTable.IsDamage(e))
        {
            _pipe.Report.Warn($"Cannot write a checkpoint of {_target.Url}: {e.Message}");
        }
    }
}
