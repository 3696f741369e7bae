using System.Text.Json.Nodes;
using Parquet.Schema;
using Sluice.Pipes.Lake.Types;

namespace Sluice.Pipes.Lake.Columns;

/// <summary>A struct, an array or a map. Parquet stores only its leaves.</summary>
internal sealed class GroupColumn(Place place, Column[] children) : Column(place)
{
    public Column[] Children => children;

    public override IEnumerable<LeafColumn> Leaves => children.SelectMany(static child => child.Leaves);

    /// <summary>Returns null if no leaf is left, or if an array or a map would lack a part.</summary>
    public static GroupColumn? CreateWithChildren(Place place)
    {
        LakeType type = place.Field.Type;
        bool isStruct = type.Kind == LakeKind.Struct;
        Column[] children = [.. type.Children.Select(CreateChild).OfType<Column>()];
        bool isWhole = isStruct ? children.Length > 0 : children.Length == type.Children.Length;
        return isWhole ? new GroupColumn(place, children) : null;

        // An array or a map takes one level for "not empty", and a key takes none for "not null".
        Column? CreateChild(LakeField field, int index) => Create(place with
        {
            Field = field,
            Level = place.Level + (isStruct ? 0 : 1) + (IsKey(type, index) ? 0 : 1),
            Depth = place.Depth + (isStruct ? 0 : 1),
        });
    }

    /// <summary>Adds an array or a map without elements.</summary>
    public void AddEmpty(int repetition) => AddAbsent(repetition, Place.Level);

    public override void AddAbsent(int repetition, int definition)
    {
        foreach (Column child in children) child.AddAbsent(repetition, definition);
    }

    public Field[] DescribeChildren(FieldView view) =>
        [.. children.Select((child, index) => child.Describe(view, isNullable: !IsKey(Type, index)))];

    public override Field Describe(FieldView view, bool isNullable) => (Type.Kind, DescribeChildren(view)) switch
    {
        (LakeKind.Array, [var element]) => new ListField(Name, element),
        (LakeKind.Map, [var key, var value]) => new MapField(Name, key, value),
        (_, var fields) => new StructField(Name, fields),
    };

    public override JsonNode? Summarize(Func<LeafColumn, JsonNode?> statistic)
    {
        var found = new JsonObject(children
            .Select(child => KeyValuePair.Create(child.Name, child.Summarize(statistic))).Where(static one => one.Value is not null));
        return found.Count > 0 ? found : null;
    }

    private static bool IsKey(LakeType group, int index) => group.Kind == LakeKind.Map && index == 0;
}
