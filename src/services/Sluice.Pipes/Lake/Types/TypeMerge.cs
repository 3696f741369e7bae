namespace Sluice.Pipes.Lake.Types;

/// <summary>
/// Decides how a table's type grows. Fields are only ever added, because the files that a table has can't change. Each method returns the
/// table's own instance if nothing is added, and throws a <see cref="ColumnConflictException"/> if a column would have to change.
/// </summary>
internal static class TypeMerge
{
    /// <summary>Makes room for the values of a record. They may be narrower than their columns, because the pipe converts them.</summary>
    public static LakeType ForValues(LakeType table, LakeType values) => Merge(table, values, path: "", Holds);

    /// <summary>Makes room for a file that is written already, so its types must be those of the table.</summary>
    public static LakeType ForFile(LakeType table, LakeType file) => Merge(table, file, path: "", IsSame);

    private static bool IsSame(LakeType column, LakeType value) => column.Name == value.Name;

    private static bool Holds(LakeType column, LakeType value) => (column.Kind, value.Kind) switch
    {
        _ when column.Spelling == Spelling.Json => true,
        (LakeKind.Struct, _) when value.IsEmptyRecord => true,
        (LakeKind.Long or LakeKind.Double, LakeKind.Integer) or (LakeKind.Double, LakeKind.Float) => true,
        (LakeKind.Decimal, LakeKind.Decimal) =>
            column.Scale >= value.Scale && column.Precision - column.Scale >= value.Precision - value.Scale,
        _ => IsSame(column, value),
    };

    private static LakeType Merge(LakeType table, LakeType added, string path, Func<LakeType, LakeType, bool> fits)
    {
        if (!fits(table, added))
            throw new ColumnConflictException($"The column \"{path}\" has the type {table}, but the schema has {added} for it.");
        if (added.Children is [] || added.Kind != table.Kind) return table;

        var fields = new OrderedDictionary<string, LakeField>(StringComparer.OrdinalIgnoreCase);
        foreach (LakeField field in table.Children) fields[field.Name] = field;
        Dictionary<string, string> sources = [];
        bool hasGrown = false;
        foreach (LakeField field in added.Children)
        {
            string name = Join(path, field.Name);
            if (!sources.TryAdd(field.Name, field.Source))
                throw new ColumnConflictException($"Both \"{sources[field.Name]}\" and \"{field.Source}\" would be the column \"{name}\".");
            LakeField? known = fields.GetValueOrDefault(field.Name);
            if (known is not null && known.Name != field.Name)
                throw new ColumnConflictException($"The columns \"{Join(path, known.Name)}\" and \"{name}\" would differ only in case.");

            // A new field is merged into an empty one of its kind, which checks the names within it.
            LakeType type = Merge(known?.Type ?? field.Type with { Children = [] }, field.Type, name, fits);
            hasGrown |= !ReferenceEquals(type, known?.Type);
            fields[field.Name] = (known ?? field) with { Type = type };
        }
        return hasGrown ? table with { Children = [.. fields.Values] } : table;
    }

    private static string Join(string path, string name) => path is "" ? name : $"{path}.{name}";
}
