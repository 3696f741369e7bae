using Npgsql;
using Sluice.Operations.Records;
using Sluice.Pipes.Postgres;
using Sluice.Pipes.Sinks;
using Cell = System.ReadOnlyMemory<byte>?;

namespace Sluice.Pipes.ToPostgres;

/// <summary>Stores records in a table of PostgreSQL, in one transaction with the positions in the <see cref="OffsetTable"/>.</summary>
internal sealed class PostgresSink : ISink
{
    private const int FullRows = 2000;
    private const int FullBytes = 2 << 20;

    // The first three end the locks of a process that hangs or is cut off, for which the next owner of its partitions would wait.
    // The fourth turns a long wait for a lock into a notice.
    // The next two keep the plans on the primary key, which they would miss if they were prepared while the table was small.
    // The others make the meaning of a value independent of the database's defaults.
    private const string SessionSql = """
        SET idle_in_transaction_session_timeout = '30s'; SET tcp_keepalives_idle = 15; SET tcp_keepalives_interval = 5;
        SET lock_timeout = '10s'; SET enable_seqscan = off; SET jit = off;
        SET IntervalStyle = postgres; SET lc_monetary = 'C'; SET array_nulls = on; SET xmloption = content
        """;

    /// <summary>A commit costs as much as dozens of rows. So a busy pipe commits this often, and a quiet one at once.</summary>
    private static readonly TimeSpan CommitInterval = TimeSpan.FromMilliseconds(100);

    private readonly PipeContext _pipe;
    private readonly PostgresTarget _target;
    private readonly SinkTopic _topic;
    private readonly NpgsqlDataSource _source;
    private readonly NpgsqlConnection _connection;
    private TargetTable _table = null!;
    private RowReader _rows = null!;
    private OffsetTable _offsets = null!;

    private PostgresSink(PipeContext pipe, PostgresTarget target, SinkTopic topic)
    {
        (_pipe, _target, _topic) = (pipe, target, topic);
        _source = target.Database.CreateDataSource(static settings => (settings.MaxAutoPrepare, settings.AutoPrepareMinUsages) = (64, 2));
        _connection = _source.CreateConnection();
    }

    public bool IsFull => _rows.Batch.Count >= FullRows || _rows.Bytes >= FullBytes;

    public bool MayRefuseCommit => true;

    /// <summary>Checks everything before it creates the table of positions, which a dry run doesn't create.</summary>
    public static async Task<ISink> OpenAsync(PipeContext pipe, PostgresTarget target, SinkTopic topic)
    {
        var sink = new PostgresSink(pipe, target, topic);
        try
        {
            await sink._connection.OpenAsync(pipe.Stop);
            await sink._connection.QueryAsync(SessionSql, [], pipe.Stop);
            await sink.ReadTableAsync(pipe.Stop);
            sink._offsets = await OffsetTable.ChooseAsync(sink._connection, target.Database, pipe.Name, sink._table, pipe.Stop);
            if (sink._offsets.Exists) return sink;
            if (pipe.IsDryRun) pipe.Report.Say($"Would create the table {sink._offsets.Name}, for the pipe's positions.");
            else sink._offsets = await sink._offsets.CreateAsync(sink._connection, pipe.Stop);
            return sink;
        }
        catch
        {
            await sink.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns the <see cref="SinkIdentity.Place"/> of a database, which a failover doesn't change.</summary>
    public static async Task<string> IdentifyAsync(PostgresAddress database, CancellationToken cancellation)
    {
        const string Query = "SELECT system_identifier || '/' || current_database() FROM pg_control_system()";
        await using NpgsqlDataSource source = database.CreateDataSource();
        await using NpgsqlConnection connection = await source.OpenConnectionAsync(cancellation);
        return (await connection.QueryAsync(Query, [], cancellation))[0][0]!;
    }

    public TimeSpan FindDelay(TimeSpan sinceLastCommit) => CommitInterval - sinceLastCommit;

    public async Task<IReadOnlyDictionary<int, SinkPosition>> ReadPositionsAsync(CancellationToken cancellation)
    {
        (var positions, bool hasChanges) = await _offsets.ReadAsync(_connection, _pipe.Name, _topic.Name, _table.Name, cancellation);
        _rows.HasSeenChanges |= hasChanges;
        return positions;
    }

    public Refusal? Add(in DecodedRecord record) => _rows.Add(record, Math.Max(_topic.PartitionCount, record.Stored.Partition + 1));

    public void Discard() => _rows.Clear();

    public async Task CommitAsync(IReadOnlyList<PositionMove> moves, CancellationToken cancellation)
    {
        try
        {
            await WriteAsync(moves, cancellation);
        }
        catch (PostgresException e) when (_rows.Batch.Count > 0 && IsRefusal(e))
        {
            bool mayBecomeLetter = IsFaultOfRow(e) && !_rows.HasChanges;
            string reason = $"{_table.Name} refuses it: {e.MessageText} ({e.SqlState}).";
            throw new BatchRefusedException(new Refusal(mayBecomeLetter ? RefusalKind.BadRecord : RefusalKind.Blocks, reason));
        }
        finally
        {
            _rows.Clear();
        }
    }

    public async Task ConfirmRefusalAsync(CancellationToken cancellation)
    {
        List<string?[]> versions = await _connection.QueryAsync(TargetTable.VersionSql, [_table.Name], cancellation);
        if (versions.FirstOrDefault()?[0] != _table.Version) throw await OnTableChangedAsync(cancellation);
    }

    public string AdviseRestart() =>
        $"To read the topic from its beginning, run 'sluice pipe delete {_pipe.Name} --database URL', empty {_table.Name}, and start "
        + $"the pipe again.\nTo go on elsewhere, set next_offset in {_offsets.Name}, and set topic_id to NULL there.";

    public async ValueTask DisposeAsync()
    {
        await _connection.DisposeAsync();
        await _source.DisposeAsync();
    }

    /// <summary>The classes are a repeated key (21), data (22), constraints (23), a row's size (54), and triggers (P0).</summary>
    private static bool IsFaultOfRow(PostgresException e) => e.SqlState[..2] is "21" or "22" or "23" or "54" or "P0";

    private bool IsRefusal(PostgresException e) => e.InvariantSeverity == "ERROR" && _target.Database.DescribeOutage(e) is null;

    private async Task ReadTableAsync(CancellationToken cancellation)
    {
        _table = await TargetTable.ReadAsync(_connection, _target.Database, _target.Table, cancellation);
        _rows = new RowReader(_table, _target.IgnoresUnknownFields);
        if (_table.ForeignKeys is []) return;
        _pipe.Report.Warn($"{_table.Name} takes part in foreign keys: {string.Join(", ", _table.ForeignKeys)}.\n"
            + "Topics have no order among each other, so such a key can block the pipe. Drop it if pipes write both tables.");
    }

    private async Task<StaleBatchException> OnTableChangedAsync(CancellationToken cancellation)
    {
        await ReadTableAsync(cancellation);
        return new StaleBatchException($"{_table.Name} has changed.");
    }

    private async Task WriteAsync(IReadOnlyList<PositionMove> moves, CancellationToken cancellation)
    {
        // The positions come first. Their locks keep a second process out, and a stale batch is never mistaken for a bad one.
        await using NpgsqlTransaction transaction = await _connection.BeginTransactionAsync(cancellation);
        (long moved, string? version) = await MoveAsync(moves, cancellation);
        if (moved != moves.Count) throw new StaleBatchException("Another process has moved a position.");
        if (version != _table.Version) throw await OnTableChangedAsync(cancellation);

        await using var statements = new NpgsqlBatch(_connection);
        foreach ((RowShape shape, Cell[][] columns) in _rows.Batch.Plan())
        {
            foreach (string sql in shape.Statements)
            {
                var command = new NpgsqlBatchCommand(sql);
                foreach (Cell[] cells in columns)
                    command.Parameters.Add(new NpgsqlParameter<Cell[]> { TypedValue = cells, DataTypeName = "text[]" });
                statements.BatchCommands.Add(command);
            }
        }
        if (statements.BatchCommands.Count > 0) await statements.ExecuteNonQueryAsync(cancellation);
        await transaction.CommitAsync(cancellation);
    }

    /// <summary>Returns how many positions have moved, and the version that the table has now.</summary>
    private async Task<(long Moved, string? Version)> MoveAsync(IReadOnlyList<PositionMove> moves, CancellationToken cancellation)
    {
        object[] values =
        [
            _pipe.Name, _topic.Name, _table.Name, moves.Select(static move => move.Partition).ToArray(),
            moves.Select(static move => move.From ?? -1).ToArray(), moves.Select(static move => move.To.Offset).ToArray(),
            moves.Select(static move => move.To.LeaderEpoch).ToArray(), _topic.Id.IsZero ? "" : _topic.Id.ToString(),
            _rows.HasSeenChanges,
        ];
        var move = new NpgsqlBatchCommand(_offsets.MoveSql);
        foreach (object value in values) move.Parameters.Add(new NpgsqlParameter { Value = value });
        var version = new NpgsqlBatchCommand(TargetTable.VersionSql) { Parameters = { new NpgsqlParameter { Value = _table.Name } } };
        await using var both = new NpgsqlBatch(_connection) { BatchCommands = { move, version } };
        await using NpgsqlDataReader reader = await both.ExecuteReaderAsync(cancellation);
        await reader.ReadAsync(cancellation);
        long moved = reader.GetInt64(0);
        await reader.NextResultAsync(cancellation);
        return (moved, await reader.ReadAsync(cancellation) ? reader.GetString(0) : null);
    }
}
