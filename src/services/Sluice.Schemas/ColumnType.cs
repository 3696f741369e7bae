namespace Sluice.Schemas;

/// <summary>The one type that a field takes besides null. It tells what a database means by a cell such as <c>t</c> or <c>1</c>.</summary>
/// <param name="Kind">The type of the field, or of each of its elements.</param>
/// <param name="IsList">True for an array or a repeated field.</param>
/// <param name="FractionDigits">How many digits of a second the field stores, or null if it is no time with such a limit.</param>
/// <param name="TakesNull">True if the schema allows null for the field, and null is not the same as leaving the field out.</param>
internal readonly record struct ColumnType(ColumnKind Kind, bool IsList = false, int? FractionDigits = null, bool TakesNull = false);
