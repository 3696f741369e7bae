using System.Data.Common;
using Microsoft.Data.SqlClient;
using Microsoft.SqlServer.TransactSql.ScriptDom;
using Sluice.Outbox;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>What can be known of the statements without a server: Microsoft's parser reads them as SQL Server 2016 would.</summary>
public sealed class SqlServerStatementTests
{
    private static readonly SqlServerDialect Sql = new();
    private static readonly (long, long)[] Many = [.. Enumerable.Range(1, 501).Select(number => ((long)number, 1_700_000_000_000))];

    [Fact]
    public void Each_statement_parses_and_uses_exactly_the_parameters_that_it_gets()
    {
        (string Text, string Parameters)[] statements =
        [
            (Sql.LockCreation("t") + Sql.CreateTables("t"), ""),
            (Sql.FindTables("t"), ""),
            (Sql.FindAnyTable, ""),
            ($"{Sql.Savepoints.Set}; {Sql.Savepoints.RollBack}", ""),
            (Sql.InsertEvent("t"), "@hash @headers @key @topic @value"),
            (Sql.LockCreation("[s].t") + Sql.CreateTables("[s].t"), ""),
            (Sql.InsertEvent("[s].t"), "@hash @headers @key @topic @value"),
            (SqlServerDialect.LockKeys("t", 2), "@hash0 @hash1"),
            (SqlServerDialect.InsertRows("t", 2), "@hash0 @hash1 @headers0 @headers1 @key0 @key1 @topic0 @topic1 @value0 @value1"),
            (Sql.IdentifyTables("t"), ""),
            (Sql.FindRecentLease("t"), ""),
            (Sql.ReadNewEvents("t", 9), ""),
            (Sql.ReadFailedEvents("t", 9), ""),
            (Sql.ReadLaterEvents("t", [-1, 2], 9), ""),
            (Sql.DeleteEvents("t", Many), ""),
            (Sql.MarkFailed("t", Many), "@all @error"),
            (Sql.ReadStatus("t", 9), ""),
            (Sql.RenewLease("t"), "@duration @owner"),
            (Sql.ReleaseLease("t"), "@owner"),
            (Sql.AddToInbox("t", 2), "@consumer @id0 @id1"),
            (Sql.DeleteOldIds("t", 9), "@retention"),
        ];
        HashSet<string> columns = [.. Find<ColumnDefinition>(Sql.CreateTables("t")).Select(column => column.ColumnIdentifier.Value)];
        columns.UnionWith(["millisecond", "name", "is_read_committed_snapshot_on", "snapshot_isolation_state", "is_ms_shipped"]);
        Assert.All(statements, statement =>
        {
            List<TSqlFragment> parts = Parse(statement.Text);
            IEnumerable<string> ofProcedure = parts.OfType<ExecuteParameter>().Select(parameter => parameter.Variable.Name);
            IEnumerable<string> declared = parts.OfType<DeclareVariableElement>().Select(variable => variable.VariableName.Value);
            IEnumerable<string> used = parts.OfType<VariableReference>().Select(variable => variable.Name);
            Assert.Equal(statement.Parameters, string.Join(' ', used.Except(declared).Except(ofProcedure).Order(StringComparer.Ordinal)));
            Assert.Empty(parts.OfType<ColumnReferenceExpression>().Where(column => column.ColumnType == ColumnType.Regular)
                .Select(column => column.MultiPartIdentifier.Identifiers[^1].Value).Except(columns));
        });
    }

    [Fact]
    public void A_writer_checks_that_it_has_the_lock_before_it_takes_a_number() => Assert.Equal(
        [typeof(ThrowStatement), typeof(ExecuteStatement), typeof(ThrowStatement), typeof(InsertStatement)],
        Parse(Sql.InsertEvent("t")).Where(part => part is ThrowStatement or ExecuteStatement or InsertStatement)
            .Select(part => part.GetType()));

    [Fact]
    public void The_relay_reads_row_versions_and_changes_rows_without_a_scan()
    {
        foreach (string query in new[] { Sql.ReadNewEvents("t", 9), Sql.ReadFailedEvents("t", 9), Sql.ReadStatus("t", 9) })
        {
            Assert.Empty(Find<TableHint>(query));
            Assert.Equal(
                ["ReadCommitted", "Snapshot"],
                Find<SetTransactionIsolationLevelStatement>(query).Select(statement => $"{statement.Level}"));
        }
        foreach (string change in new[] { Sql.DeleteEvents("t", Many), Sql.MarkFailed("t", Many) })
        {
            Assert.Equal(2, Find<TableHint>(change).Count(hint => hint.HintKind == TableHintKind.ForceSeek));
            Assert.Equal(Many.Length, Find<InPredicate>(change).Sum(list => list.Values.Count));
            Assert.Equal(Many.Length, Find<SimpleWhenClause>(change).Count(when => when.ThenExpression is Literal { Value.Length: 13 }));
        }
    }

    [Fact]
    public void The_server_is_told_to_keep_no_plan_for_a_list_of_rows() => Assert.All(
        [Sql.DeleteEvents("t", Many), Sql.MarkFailed("t", Many)],
        change => Assert.Equal(2, Find<OptimizerHint>(change).Count(hint => hint.HintKind == OptimizerHintKind.Recompile)));

    [Fact]
    public void Several_events_lock_their_whole_hashes_here_and_in_PostgreSQL()
    {
        using var transaction = new PlayedTransaction(hasSavepoints: false, failing: "");
        OutboxOptions options = new();
        StoredEvent[] events = RuleTests.Parse("tb1 ta2");

        Assert.Equal(["116097", "116098"], ValuesOf(Sql.InsertEvents(transaction, options, events).First()));
        Assert.Contains("{116097,116098}", ValuesOf(new PostgreSqlDialect().InsertEvents(transaction, options, events).First()));

        static IEnumerable<object?> ValuesOf(DbCommand command) => command.Parameters.Cast<DbParameter>().Select(static one => one.Value);
    }

    [Fact]
    public void The_driver_gets_texts_and_bytes_of_any_length()
    {
        using var command = new SqlCommand();
        command.With(new StoredEvent("orders", null, [], [1], null)).For(Sql);
        Assert.Equal(
            ["NVarChar -1", "VarBinary -1", "VarBinary -1", "VarBinary -1", "BigInt 0"],
            command.Parameters.Cast<SqlParameter>().Select(parameter => $"{parameter.SqlDbType} {parameter.Size}"));
    }

    private static IEnumerable<T> Find<T>(string text) => Parse(text).OfType<T>();

    /// <summary>Returns all parts of a batch, and of the texts that it executes.</summary>
    private static List<TSqlFragment> Parse(string text)
    {
        TSqlFragment batch = new TSql130Parser(initialQuotedIdentifiers: true).Parse(new StringReader(text), out IList<ParseError> errors);
        Assert.Empty(errors.Select(error => $"{error.Line}: {error.Message}"));
        var collector = new Collector();
        batch.Accept(collector);
        IEnumerable<StringLiteral> executed = collector.Parts.OfType<ExecutableStringList>().SelectMany(list => list.Strings)
            .Cast<StringLiteral>();
        return [.. collector.Parts, .. executed.SelectMany(literal => Parse(literal.Value))];
    }

    private sealed class Collector : TSqlFragmentVisitor
    {
        public List<TSqlFragment> Parts { get; } = [];

        public override void Visit(TSqlFragment fragment) => Parts.Add(fragment);
    }
}
