using Sluice.Inspection.Schemas;

namespace Sluice.WebConsole.Messages;

/// <summary>The schema that a key or a value names.</summary>
/// <param name="Id">A number or a GUID.</param>
/// <param name="Choice">What a draft names to be written in the same way.</param>
/// <param name="Problem">Why the field is not decoded, or null.</param>
internal sealed record FieldSchema(string Id, string Choice, string? Problem)
{
    public static FieldSchema? Of(DecodedField? decoded) =>
        decoded is { } field ? new(field.Id.ToString(), field.FormatChoice(), field.Problem) : null;
}
