using Npgsql.Replication;
using Npgsql.Replication.PgOutput;
using Npgsql.Replication.PgOutput.Messages;
using NpgsqlTypes;
using Sluice.Pipes.FromPostgres.Positions;

namespace Sluice.Pipes.FromPostgres;

/// <summary>Reads the slot, and commits its records. The position is committed with the records, and only then is the slot told.</summary>
internal sealed class ChangeStream(SourceContext source, ChangeWriter writer, ChangeDecoder decoder, PipePosition stored, long slotLsn)
{
    /// <summary>PostgreSQL sends each message alone. Waking up for each would cost more CPU time than decoding does.</summary>
    private static readonly TimeSpan Nap = TimeSpan.FromMilliseconds(2);

    private readonly StreamCursor _cursor = new(stored.Stream!.Value, slotLsn, source.Names);
    private LogicalReplicationConnection _connection = null!;
    private long _committedLsn = slotLsn;

    /// <summary>Any thread may read it.</summary>
    public long CommittedLsn => Volatile.Read(ref _committedLsn);

    private CommitTiming Timing => field ??= new(_cursor, source.Time, () => writer.SinceCommit);

    /// <param name="endLsn">Where to stop, or <see cref="long.MaxValue"/>.</param>
    public async Task RunAsync(long endLsn, CancellationToken cancellation)
    {
        await using LogicalReplicationConnection connection = _connection = await source.Database.OpenReplicationAsync(cancellation);
        using var reading = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        string slot = source.Names.Slot;
        IAsyncEnumerator<PgOutputReplicationMessage> messages = connection.StartReplication(
            new PgOutputReplicationSlot(slot), new PgOutputReplicationOptions(slot, PgOutputProtocolVersion.V1), reading.Token,
            new NpgsqlLogSequenceNumber((ulong)_cursor.ReadLsn)).GetAsyncEnumerator(CancellationToken.None);
        Task<bool>? waiting = null;
        try
        {
            while (_cursor.ReadLsn < endLsn)
            {
                cancellation.ThrowIfCancellationRequested();
#pragma warning disable CA2012 // It is consumed once: by AsTask if the read must wait, and by Result otherwise.
                ValueTask<bool> next = messages.MoveNextAsync();
#pragma warning restore CA2012
                waiting = next.IsCompletedSuccessfully ? null : next.AsTask();
                if (waiting is not null && !await WaitAsync(waiting, endLsn, cancellation)) break;
                bool hasMessage = waiting is null ? next.Result : await waiting;
                if (!hasMessage) throw new EndOfStreamException("The database has ended the replication.");
                await HandleAsync(messages.Current);
            }
            await CommitAsync();
            await ConfirmEndAsync(cancellation);
        }
        finally
        {
            // Npgsql allows no disposal during a read.
            await reading.CancelAsync();
            if (waiting is not null) await ((Task)waiting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ConfirmEndAsync(CancellationToken cancellation)
    {
        try
        {
            await _connection.SendStatusUpdate(cancellation);
        }
        catch (InvalidOperationException)
        {
            // There was nothing to read, so the replication never began, or it has just broken. A slot may be behind the position.
            return;
        }
        await source.Database.AwaitConfirmationAsync(source.Names, _cursor.ReadLsn, cancellation);
    }

    /// <summary>Commits and advances the position while no message arrives. Returns false if the position has reached the end.</summary>
    private async Task<bool> WaitAsync(Task next, long endLsn, CancellationToken cancellation)
    {
        while (true)
        {
            // Npgsql hides keepalives, but notes their LSN. Everything that committed before that LSN has been sent, and between two
            // transactions it has been handled too. A message that is just arriving raises the LSN only to its own transaction's start.
            long received = (long)(ulong)_connection.LastReceivedLsn;
            if (next.IsCompleted) return true;
            _cursor.Pass(received);
            if (_cursor.ReadLsn >= endLsn) return false;

            TimeSpan longestWait = endLsn == long.MaxValue ? CommitTiming.IdleInterval / 5 : 10 * Nap;
            if (Timing.IsDueWhileIdle(writer.OpenBytes)) await CommitAsync();
            else if (Timing.IsBusy(writer.OpenBytes)) await Task.Delay(Nap, source.Time, cancellation);
            else await next.WaitAsync(longestWait, source.Time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
        }
    }

    private ValueTask HandleAsync(PgOutputReplicationMessage message)
    {
        switch (message)
        {
            case InsertMessage or UpdateMessage or DeleteMessage or TruncateMessage:
                if (_cursor.IsNextChangeWritten)
                {
                    _cursor.CountChange();
                    return default;
                }

                if (Timing.IsDueBeforeChange(writer.OpenBytes)) return SplitAsync(message);
                _cursor.CountChange();
                return decoder.WriteAsync(message);
            case BeginMessage begin:
                long time = (begin.TransactionCommitTimestamp - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
                _cursor.Begin(new DatabaseCommit((long)(ulong)begin.TransactionFinalLsn, time));
                Timing.OnDatabaseBegin();
                decoder.Begin(begin);
                return default;
            case CommitMessage commit:
                _cursor.End((long)(ulong)commit.TransactionEndLsn);
                Timing.OnDatabaseCommit();
                return Timing.IsDueAfterTransaction(writer.OpenBytes) ? new(CommitAsync()) : default;
            case RelationMessage relation:
                decoder.OnDescribed(relation);
                return default;
            default:
                return default;
        }
    }

    private async ValueTask SplitAsync(PgOutputReplicationMessage message)
    {
        await CommitAsync();
        _cursor.CountChange();
        await decoder.WriteAsync(message);
    }

    private async Task CommitAsync()
    {
        await writer.StoreAsync(PositionTopic.Encode(stored with { Stream = _cursor.Position }));
        await writer.CommitAsync();
        _connection.SetReplicationStatus(new NpgsqlLogSequenceNumber((ulong)_cursor.ReadLsn));
        if (_cursor.ReadLsn > _committedLsn) source.Report.OnStep();
        Volatile.Write(ref _committedLsn, _cursor.ReadLsn);
        Timing.OnKafkaCommit();
    }
}
