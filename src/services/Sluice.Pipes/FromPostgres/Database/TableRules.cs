namespace Sluice.Pipes.FromPostgres.Database;

/// <summary>
/// Decides which tables a pipe may publish, before it creates anything. Once a table without a usable replica identity is published,
/// PostgreSQL rejects the application's updates and deletes.
/// </summary>
internal static class TableRules
{
    /// <summary>A sink in the same database writes this table for each batch, so following it could feed itself for ever.</summary>
    private const string SinkOffsets = "sluice_pipe_offsets";

    /// <summary>Returns the tables that the patterns name. A wildcard passes over views and single partitions.</summary>
    public static CatalogTable[] Choose(CatalogTable[] found, IReadOnlyList<TablePattern> patterns) =>
        Array.FindAll(found, table => patterns.Any(pattern => Takes(pattern, table)));

    public static void CheckNames(CatalogTable[] tables, IReadOnlyList<TablePattern> patterns, SourceNames names)
    {
        if (patterns.FirstOrDefault(pattern => !tables.Any(table => Takes(pattern, table))) is { } unused)
        {
            throw CommandFailedException.NotFound(
                $"The database has no table {unused.Text}.\nA name with capitals needs SQL's quotes, such as --table 'public.\"Orders\"'.");
        }

        // Kafka rejects two topics whose names differ only in dots and underscores.
        foreach (var sharing in tables.GroupBy(table => table.Name.ToTopic(names.Pipe).Replace('.', '_')))
        {
            if (sharing.ToArray() is not [var first, var second, ..]) continue;
            throw CommandFailedException.Usage(
                $"{first.Name} and {second.Name} would share the topic {first.Name.ToTopic(names.Pipe)}.\n"
                + "Use a second pipe for one of them.");
        }
        foreach (CatalogTable partition in tables.Where(static table => table.IsPartition))
        {
            CatalogTable? whole = Array.Find(tables, table => table != partition && table.Parts.Any(part => part.Oid == partition.Oid));
            if (whole is null) continue;
            throw CommandFailedException.Usage($"{partition.Name} is a partition of {whole.Name}.\nName only one of them in --table.");
        }
    }

    /// <summary>Throws one error that names the problems of all tables.</summary>
    public static void CheckAccess(CatalogTable[] tables, SourceServer server, SourceNames names)
    {
        string[] problems = [.. tables.Select(table => FindProblem(table, server.Version, names)).OfType<string>()];
        if (problems.Length > 0) throw new CommandFailedException(string.Join('\n', problems));

        string user = TableName.Show(server.User);
        List<string> fixes = [];
        foreach (CatalogTable table in tables)
        {
            if (!table.IsReadable) fixes.Add($"GRANT USAGE ON SCHEMA {TableName.Show(table.Schema)} TO {user};");
            if (!table.IsReadable) fixes.Add($"GRANT SELECT ON {table.Name} TO {user};");
            if (table.HidesRows) fixes.Add($"ALTER ROLE {user} BYPASSRLS; -- Row security would hide rows of {table.Name}.");
        }
        CatalogTable[] unpublished = Array.FindAll(tables, static table => table.Membership is null);
        if (unpublished.Any(table => !table.IsOwned || !server.MayPublish))
        {
            // Without the lock, an open transaction can make the slot of an old minor release pass over the table.
            string publish = ToPublish(names, server, unpublished.Select(static table => $"ONLY {table.Name}"));
            string locked = $"BEGIN; LOCK {string.Join(", ", unpublished.Select(static one => one.Name))} IN SHARE MODE; {publish}; COMMIT";
            fixes.Add($"{(server.Publication is null ? publish : locked)};");
        }
        if (fixes.Count == 0) return;
        throw new CommandFailedException($"The user {user} lacks rights.\nAn administrator can run:\n{string.Join('\n', fixes.Distinct())}")
        {
            Code = ExitCode.NotAuthorized,
        };
    }

    /// <summary>Returns the statement that adds tables to the pipe's publication.</summary>
    public static string ToPublish(SourceNames names, SourceServer server, IEnumerable<string> tables) => server.Publication is null
        ? $"CREATE PUBLICATION {names.Slot} FOR TABLE {string.Join(", ", tables)} WITH (publish_via_partition_root = true)"
        : $"ALTER PUBLICATION {names.Slot} ADD TABLE {string.Join(", ", tables)}";

    /// <summary>Returns why a table can't be followed, with the fix, or null.</summary>
    public static string? FindProblem(CatalogTable table, int version, SourceNames names)
    {
        TableName name = table.Name;
        if (table.Kind is not ("r" or "p")) return $"{name} is a view or a foreign table, whose changes are not in the WAL. Leave it out.";
        if (table.Key is []) return $"{name} has no primary key. Leave it out, or run: ALTER TABLE {name} ADD PRIMARY KEY (COLUMN);";
        if (table.IsKeyDeferrable) return $"The primary key of {name} is deferrable. Leave the table out, or make the key NOT DEFERRABLE.";
        if (table.IsKeyGenerated) return $"The primary key of {name} has a generated column, which PostgreSQL doesn't send. Leave it out.";
        if (table.IsFiltered)
            return $"The publication has only a part of {name}. Run: ALTER PUBLICATION {names.Slot} DROP TABLE {name};";
        return table.Parts.Select(part => FindProblem(part, version)).FirstOrDefault(static problem => problem is not null);
    }

    private static string? FindProblem(CatalogTable.Part part, int version) => part switch
    {
        { HasRows: true, IsLogged: false } =>
            $"{part.Name} is unlogged, so its changes are not in the WAL. Run: ALTER TABLE {part.Name} SET LOGGED;",
        { Identity: not ("d" or "f") } =>
            $"The replica identity of {part.Name} is neither DEFAULT nor FULL. Run: ALTER TABLE {part.Name} REPLICA IDENTITY DEFAULT;",
        { Identity: "f", HasGeneratedColumns: true } when version >= 18 =>
            $"{part.Name} has a generated column and REPLICA IDENTITY FULL, so PostgreSQL would reject its updates once it is published. "
            + $"Run: ALTER TABLE {part.Name} REPLICA IDENTITY DEFAULT;",
        _ => null,
    };

    private static bool Takes(TablePattern pattern, CatalogTable table) => pattern.Matches(table.Name)
        && (!pattern.HasWildcard || table is { Kind: "r" or "p", IsPartition: false, Table: not SinkOffsets });
}
