using Sluice.Operations.Records;
using Sluice.Operations.Records.Files;
using Sluice.Operations.Schemas;
using Sluice.Pipes.Lake;
using Sluice.Pipes.Lake.Types;
using Sluice.Schemas;

namespace Sluice.Cli.Commands.Transfers;

/// <summary>
/// Writes an export with the columns of <c>pipe to-lake</c>. A Parquet file has one schema, and any record can bring another column. So
/// all records go to <see cref="Survey"/> first, and are then read again.
/// </summary>
internal sealed class ParquetExport(Stream output) : RecordFileWriter
{
    private readonly RowType _rows = new(LakeType.Struct());
    private readonly JsonBuffer _json = new();
    private RecordFile? _file;

    /// <summary>The number of rows that have an <c>_error</c>.</summary>
    public long ErrorCount => _file?.ErrorCount ?? 0;

    private RecordFile File => _file ??= new RecordFile(output, _rows.Columns);

    public void Survey(in DecodedRecord record) => Admit(record);

    public override void Write(in DecodedRecord record)
    {
        RecordFile file = File;
        var whole = new DecodedRecord(record.Stored, record.Key, SpellOut(record.Value));
        LakeType? type = Admit(whole);
        if (!ReferenceEquals(file.Columns, _rows.Columns))
            throw new CommandFailedException("The topic or its schemas have changed during the export. Run the command again.");
        file.Add(whole, type);
    }

    public override void Finish() => File.Finish();

    /// <summary>The filters of an export work on Protobuf's own JSON, which leaves out zeros and empty texts, and renames fields.</summary>
    private ShownField SpellOut(ShownField value)
    {
        if (value is not { Kind: ShownAs.SchemaJson, BySchema: { Schema.Language: SchemaLanguage.Protobuf } shown }) return value;
        try
        {
            ReadOnlySpan<byte> payload = value.Stored[shown.PayloadStart..];
            return value with { Text = _json.Decode(shown.Schema, payload, shown.MessagePath.Span, JsonView.Whole).Span };
        }
        catch (SchemaException tooLarge)
        {
            return value with { Problem = tooLarge.Message };
        }
    }

    private LakeType? Admit(in DecodedRecord record)
    {
        try
        {
            return _rows.Admit(record.Value);
        }
        catch (ColumnConflictException conflict)
        {
            StoredRecord stored = record.Stored;
            throw new CommandFailedException($"The record at offset {stored.Offset} of {stored.Topic}-{stored.Partition} doesn't fit the "
                + $"file. {conflict.Message}\nExport each schema to a file of its own, with --from and --until, or export to .jsonl.");
        }
    }
}
