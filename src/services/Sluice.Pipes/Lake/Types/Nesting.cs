namespace Sluice.Pipes.Lake.Types;

/// <summary>Keeps the columns of a schema finite. A schema can refer to itself, and a small one can unfold to billions of fields.</summary>
internal sealed class Nesting
{
    private const int MaxDepth = 24;
    private const int MaxFields = 20_000;

    private readonly HashSet<object> _open = new(ReferenceEqualityComparer.Instance);
    private int _fields;

    /// <summary>Describes a type with parts. It is JSON text if it lies within itself or too deep, or if it has no parts.</summary>
    /// <param name="node">The type in its schema.</param>
    /// <param name="describe">Describes the type and its parts.</param>
    public LakeType Enter(object node, Func<LakeType> describe)
    {
        if (_open.Count == MaxDepth || !_open.Add(node)) return LakeType.JsonText;
        LakeType type = describe();
        _open.Remove(node);
        _fields += type.Children.Length;
        if (_fields > MaxFields) throw new ColumnConflictException($"The schema has more than {MaxFields} columns, with the nested ones.");
        return type.Children is [] ? LakeType.EmptyRecord : type;
    }
}
