using System.Data.Common;
using Sluice.Outbox;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>A dialect as an application writes it: only with the public members, and with other tables and marks for parameters.</summary>
internal sealed class OwnDialect : OutboxDialect
{
    private const string Now = "unixepoch() * 1000";
    private const string Select = "select topic, k, v, headers, hash, n, error, blocks, added";

    public int LaterReads { get; private set; }

    public override string CreateTables(string prefix) => $"""
        create table {prefix}_seen (consumer, id, added, primary key (consumer, id));
        create table {prefix}_lease (id integer primary key, owner, expires);
        create table {prefix} (n integer primary key autoincrement, topic, k, v, headers, hash, added, failed, error, blocks);
        """;

    public override string FindTables(string prefix) => $"select 1 from sqlite_master where name = '{prefix}'";

    public override string InsertEvent(string prefix) =>
        $"insert into {prefix} (topic, k, v, headers, hash, added) values (:topic, :key, :value, :headers, :hash, {Now})";

    public override string ReadNewEvents(string prefix, int limit) => $"""
        {Select} from {prefix} e where failed is null
            and not exists (select 1 from {prefix} f where failed is not null and (f.hash = e.hash or blocks and f.topic = e.topic))
        order by n limit {limit}
        """;

    public override string ReadFailedEvents(string prefix, int limit) =>
        $"{Select} from {prefix} where failed is not null order by failed limit {limit}";

    public override string ReadLaterEvents(string prefix, IReadOnlyList<long> hashes, long afterSequence)
    {
        LaterReads++;
        return $"{Select} from {prefix} where n > {afterSequence} and hash in ({string.Join(',', hashes)})";
    }

    public override string DeleteEvents(string prefix, IReadOnlyList<long> sequences) =>
        $"delete from {prefix} where n in ({string.Join(',', sequences)})";

    public override string DeleteEvents(string prefix, IReadOnlyList<(long Sequence, long AddedMs)> events) =>
        $"{base.DeleteEvents(prefix, events)} and (n, added) in (values {string.Join(',', events)})";

    public override string MarkFailed(string prefix, IReadOnlyList<long> sequences) =>
        $"update {prefix} set failed = {Now}, error = :error, blocks = :all where n in ({string.Join(',', sequences)})";

    public override string MarkFailed(string prefix, IReadOnlyList<(long Sequence, long AddedMs)> events) =>
        $"{base.MarkFailed(prefix, events)} and (n, added) in (values {string.Join(',', events)})";

    public override string ReadStatus(string prefix, int limit) =>
        $"select count(*), coalesce({Now} - min(added), 0), count(failed), max(error), (select owner from {prefix}_lease) from {prefix}";

    public override string RenewLease(string prefix) => $"""
        replace into {prefix}_lease select 1, :owner, {Now} + :duration
        where not exists (select 1 from {prefix}_lease where owner != :owner and expires > {Now})
        """;

    public override string ReleaseLease(string prefix) => $"delete from {prefix}_lease where owner = :owner";

    public override string AddToInbox(string prefix, int count) => string.Concat(
        Enumerable.Range(0, count).Select(i => $"insert or ignore into {prefix}_seen values (:consumer, :id{i}, {Now}) returning id;"));

    public override string DeleteOldIds(string prefix, int limit) => $"delete from {prefix}_seen where added < {Now} - :retention";

    public override void Prepare(DbCommand command)
    {
        foreach (DbParameter parameter in command.Parameters) parameter.ParameterName = parameter.ParameterName.Replace('@', ':');
    }
}
