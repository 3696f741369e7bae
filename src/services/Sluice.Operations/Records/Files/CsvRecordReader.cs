using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Sluice.Operations.Records.Writing;
using Sluice.Schemas;

namespace Sluice.Operations.Records.Files;

/// <summary>
/// Reads CSV as spreadsheets save it. The heading names the parts of a record, as <see cref="CsvRecordWriter"/> does, or the fields of a
/// value. Only a schema makes a cell anything but a string, because 007 and 1.10 can't be told from numbers.
/// </summary>
internal sealed partial class CsvRecordReader(ImportForm form)
{
    public const string Details = "details";

    private static readonly SearchValues<byte> OfEmptyRows = SearchValues.Create(" \t,;|\""u8);
    private static readonly string[] RecordColumns = ["topic", "partition", "offset", "timestamp", "key", "value", "headers", Details];

    private readonly List<ReadOnlyMemory<byte>> _cells = [];
    private readonly JsonRecordReader _json = new("The column \"details\" must stay as it was exported.");
    private readonly ArrayBufferWriter<byte> _value = new();
    private readonly CsvNumbers _numbers = new(form.DecimalMark);
    private readonly DatabaseCells _database = new(form);
    private SeparatorGuess? _separatorGuess;
    private EscapeGuess? _escapeGuess;
    private (string Column, KeyField Field)? _nestedKey;
    private string[] _names = [];
    private TextFit[] _fits = [];
    private ColumnType[] _types = [];
    private byte[] _heading = [];
    private bool _hasRows;
    private bool _hasSeenRounded;

    public CsvCutter Cutter { get; } = new() { Separator = form.Separator, HasEscapes = form.HasEscapes };

    public RowContent? Content { get; private set; }

    public string Description => Content == RowContent.Records ? "records in CSV" : $"values with the fields {string.Join(", ", _names)}";

    private bool GuessesHeading => form is { HeaderLine: null, Columns: null };

    /// <summary>Returns null for the heading, and for rows that say nothing.</summary>
    /// <exception cref="FormatException">The row is wrong.</exception>
    public WrittenRecord? Read(ReadOnlyMemory<byte> row, long line)
    {
        if (line < form.HeaderLine) return null;
        if (!row.Span.ContainsAnyExcept(OfEmptyRows) || row.Span.SequenceEqual(_heading)) return null;
        if (Content is null)
        {
            if (ReadNote(row.Span.Trim((byte)'"'))) return null;
            ReadHeading(row);
            if (_heading is not []) return null;
        }
        if (_names.Length > 1 && DatabaseCells.IsRowCount(row.Span)) return null;
        _separatorGuess?.Check(row.Span);
        _escapeGuess?.Check(row.Span, line);
        Cutter.Split(row, _cells);
        if (_cells.Count < _names.Length || _cells.FindLastIndex(static cell => !cell.IsEmpty) >= _names.Length)
        {
            _escapeGuess?.Finish(); // An escaped separator or line break would explain the number of cells.
            string problem = $"It has {_cells.Count} cells, but the heading names {_names.Length}: {string.Join(", ", _names)}.\n"
                + "A cell with a separator needs quotes. If the heading is misread, add --header-line or --separator.";
            bool mayBeTitle = GuessesHeading && (_names.Length == 1 || !_hasRows);
            throw mayBeTitle ? new DoubtfulGuessException(problem) : new FormatException(problem);
        }
        return ReadCells(row);
    }

    /// <summary>Judges the guesses that a later row could still have settled.</summary>
    /// <exception cref="DoubtfulGuessException">One is doubtful.</exception>
    public void Finish()
    {
        if (form.HeaderLine is { } line && _heading is []) throw new DoubtfulGuessException($"It has no heading at --header-line {line}.");
        _escapeGuess?.Finish();
        _separatorGuess?.Finish();
        _numbers.Finish();
    }

    private static string TextOf(ReadOnlyMemory<byte> cell) => Encoding.UTF8.GetString(cell.Span).Trim();

    private static void WriteLiteral(Utf8JsonWriter json, ReadOnlySpan<byte> cell)
    {
        if (Ascii.EqualsIgnoreCase(cell, "true"u8) || Ascii.EqualsIgnoreCase(cell, "false"u8)) json.WriteBooleanValue(cell.Length == 4);
        else if (PlainText.FindJsonFault(cell) is null) json.WriteRawValue(cell, skipInputValidation: true);
        else json.WriteStringValue(cell);
    }

    /// <summary>How a spreadsheet saves a number of twelve digits or more, such as an id or a bar code.</summary>
    [GeneratedRegex(@"\A[1-9](?:[.,][0-9]{1,5})?E\+[12][0-9]\z")]
    private static partial Regex Rounded();

    private WrittenRecord? ReadCells(ReadOnlyMemory<byte> row)
    {
        if (!_hasRows && _heading is not [] && DatabaseCells.IsUnderline(_names, _cells.Select(TextOf))) return null;
        if (!_hasRows && GuessesHeading) HeadingGuess.Compare(_names, _cells.Select(TextOf));
        _hasRows = true;
        if (!form.KeepsRounded && row.Span.IndexOf("E+"u8) >= 0) CheckRounded();
        return Content == RowContent.Records ? ReadRecord() : ReadValue();
    }

    /// <summary>A measurement can be written so too, but hardly a key or what a schema calls a text.</summary>
    private void CheckRounded()
    {
        for (int i = 0; i < _names.Length; i++)
        {
            if (!Rounded().IsMatch(TextOf(_cells[i]))) continue;
            string problem = $"The column \"{_names[i]}\" has {TextOf(_cells[i])}. A spreadsheet has probably rounded a long number.\n"
                + "Its digits are lost in this file. Open the original with that column as text.";
            bool isKey = _names[i] == (Content == RowContent.Records ? "key" : form.KeyField);
            bool isText = Content == RowContent.Values && form.ValueEncoder is not null && _fits[i] is TextFit.Text or TextFit.OptionalText;
            if (isKey || isText) throw new DoubtfulGuessException($"{problem} --keep-rounded takes it as it is.");
            if (!_hasSeenRounded) form.Warn(problem);
            _hasSeenRounded = true;
        }
    }

    /// <summary>Returns true for what Excel and PowerShell put before the heading, and for a comment there.</summary>
    private bool ReadNote(ReadOnlySpan<byte> row)
    {
        if (row is [(byte)'#', ..]) return GuessesHeading && !row.TrimEnd(",;\t\""u8).ContainsAny(",;\t|"u8);
        if (!row.StartsWith("sep="u8) || row.Length != "sep=;".Length) return false;
        Cutter.Separator = form.Separator ?? row[^1];
        return true;
    }

    private void ReadHeading(ReadOnlyMemory<byte> row)
    {
        if (Cutter.Separator is null) _separatorGuess = new SeparatorGuess(row.Span);
        byte separator = Cutter.Separator ??= _separatorGuess!.Separator;
        if (form.Columns is null || form.HeaderLine is not null) _heading = row.ToArray();
        Cutter.Split(row, _cells);
        Cutter.SkipsSpaces = _cells.Count > 1 && row.Span.Count([separator, (byte)' ']) >= _cells.Count - 1;
        _numbers.IsSeparatedByCommas = separator == ',' && _cells.Count > 1;
        _names = form.Columns ?? [.. _cells.Select(TextOf)];
        _names = _names[..(Array.FindLastIndex(_names, static name => name is not "") + 1)];
        if (GuessesHeading) HeadingGuess.Check(_names);
        foreach ((int index, string name) in _names.Index())
        {
            if (name is not "" && Array.IndexOf(_names, name) == index) continue;
            string problem = name is "" ? $"Column {index + 1} has no name." : $"The heading names \"{name}\" twice.";
            throw new DoubtfulGuessException($"{problem}\n{HeadingGuess.Advice} With both, the names replace the heading.");
        }
        ChooseContent();
        bool mayEscapeByLetters = separator == '\t' || _names.Length == 1 || form.NullMark == @"\N";
        bool isOwnExport = Content == RowContent.Records && _names.Contains(Details);
        if (form.HasEscapes is null && !isOwnExport) _escapeGuess = new EscapeGuess(separator, mayEscapeByLetters);
    }

    private void ChooseContent()
    {
        if (form is { Content: not RowContent.Values, KeyField: null } && _names.Contains("partitionID") && _names.Contains("valueSize"))
        {
            throw new DoubtfulGuessException($"{SavedMessageReader.RedpandaConsole} has saved this CSV, and has replaced the commas in its "
                + "keys and values.\nSave the messages as JSON. To take each row as a value, add --rows values.");
        }
        string[] lower = [.. _names.Select(static name => name.ToLowerInvariant())];
        if (form.ChooseContent(lower) == RowContent.Records)
        {
            if (!lower.Contains("value") || !lower.Except(RecordColumns).All(JsonRecordReader.IsRemark))
                throw new FormatException($"Records need a column \"value\", and can only have {string.Join(", ", RecordColumns)}.");
            (_names, Content) = (lower, RowContent.Records);
            return;
        }
        if (form.KeyField is { } key && !_names.Contains(key))
        {
            // A path can lead into a cell that has JSON.
            string column = Array.Find(_names, name => key.StartsWith($"{name}.", StringComparison.Ordinal))
                ?? throw new FormatException($"No column is called \"{key}\". The columns are: {string.Join(", ", _names)}.");
            _nestedKey = (column, new KeyField(key[(column.Length + 1)..]));
        }
        _types = [.. _names.Select(name => form.ValueEncoder?.FindColumnType(name) ?? default)];
        _fits = [.. _names.Select(name => form.ValueEncoder?.FindFit(name) ?? TextFit.Text)];
        Content = RowContent.Values;
    }

    private ReadOnlyMemory<byte> Cell(string name) => Array.IndexOf(_names, name) is >= 0 and int index ? _cells[index] : default;

    private WrittenRecord ReadRecord()
    {
        WrittenRecord details = _json.ReadDetails(Cell(Details).IsEmpty ? "{}"u8.ToArray() : Cell(Details), out _);
        (string partition, string time) = (TextOf(Cell("partition")), TextOf(Cell("timestamp")));
        if (!int.TryParse(partition, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && partition is not "")
            throw new FormatException($"The partition \"{partition}\" is no number.");
        return new WrittenRecord(ReadField("key", details.Key), ReadField("value", details.Value))
        {
            Partition = partition is "" ? null : number,
            Timestamp = time is "" ? null : RecordTime.Parse(_database.AddZone(time, "timestamp")),
            Headers = Cell("headers").IsEmpty ? null : _json.ReadHeaders(Cell("headers")),
        };
    }

    private WrittenField ReadField(string name, WrittenField details)
    {
        // Only an export has guards. It can be told by columns that nobody writes by hand.
        bool isGuarded = _names.Contains(Details) || _names.Contains("offset");
        ReadOnlyMemory<byte> cell = isGuarded ? SpreadsheetText.Unguard(Cell(name)) : Cell(name);
        bool isNull = cell.IsEmpty && (name == "key" ? details.Cell != "empty" : details.Cell == "null");
        if (isNull || _database.IsNullMark(cell.Span)) return default;
        if (name == "value" && form.HasNumberValues && !isGuarded) cell = _numbers.Read(cell.Span, name, TextFit.Mixed).ToArray();
        if (details.Cell != "base64") return details with { Bytes = cell, Json = cell };
        try
        {
            return details with { Bytes = Convert.FromBase64String(TextOf(cell)) };
        }
        catch (FormatException e)
        {
            throw new FormatException($"The {name} is not Base64, although the details say so.", e);
        }
    }

    private bool IsEmptyText(int index)
    {
        if (!_cells[index].IsEmpty) return false;
        bool isQuoted = Cutter.IsQuoted(index);
        return _fits[index] switch
        {
            TextFit.Text => isQuoted,
            TextFit.OptionalText => _database.IsEmptyText(_names[index], isQuoted && (form.NullMark is not null || !Cutter.AreAllQuoted())),
            _ => false,
        };
    }

    private WrittenRecord ReadValue()
    {
        _value.ResetWrittenCount();
        using (var json = new Utf8JsonWriter(_value, new JsonWriterOptions { Encoder = JsonRecordWriter.Escaping }))
        {
            json.WriteStartObject();
            for (int i = 0; i < _names.Length; i++)
            {
                if (IsEmptyText(i))
                {
                    json.WriteString(_names[i], "");
                    continue;
                }

                // A field that is left out gets its default value, which must not replace a null.
                bool isNull = _types[i].TakesNull && _database.IsNullMark(_cells[i].Span);
                if (_cells[i].IsEmpty && _fits[i] != TextFit.Text && !isNull) continue;
                json.WritePropertyName(_names[i]);
                if (_database.TryWrite(json, _cells[i].Span, _names[i], _types[i])) continue;
                if (_fits[i] is TextFit.Text or TextFit.OptionalText) json.WriteStringValue(_cells[i].Span);
                else WriteLiteral(json, _numbers.Read(_cells[i].Span.Trim((byte)' '), _names[i], _fits[i]));
            }
            json.WriteEndObject();
        }
        if (form.KeyField is not { } key) return WrittenRecord.OfBytes(null, _value.WrittenMemory);
        if (_nestedKey is var (column, field)) return WrittenRecord.OfBytes(field.Find(Cell(column)), _value.WrittenMemory);
        return Cell(key).IsEmpty || _database.IsNullMark(Cell(key).Span)
            ? throw new FormatException($"Its \"{key}\", which is to be its key, is empty.")
            : WrittenRecord.OfBytes(Cell(key), _value.WrittenMemory);
    }
}
