using System.Globalization;

namespace Sluice.Cli.Support.Terminals.Tables;

/// <summary>A value in a <see cref="Table"/>, in an exact form for programs and in another for people. The default has no value.</summary>
internal readonly record struct Cell
{
    private Cell(object? value, string? text = null) => (Value, Text) = (value, text);

    /// <summary>Null, a string, a long, a double, a bool, an array of cells or a table.</summary>
    public object? Value { get; }

    /// <summary>What people see instead of the value, or null.</summary>
    public string? Text { get; init; }

    public Tint Tint { get; init; }

    public static implicit operator Cell(string? text) => new(text);

    public static implicit operator Cell(long? number) => new(number);

    public static implicit operator Cell(bool? flag) => new(flag, flag switch { true => "yes", false => "no", null => null });

    public static implicit operator Cell(Table table) => new(table);

    public static Cell Count(long? count) => new(count, count is { } known ? HumanText.FormatCount(known) : null);

    public static Cell Size(long? bytes) => new(bytes, bytes is { } known ? HumanText.FormatSize(known) : null);

    /// <summary>A number with a fraction, and how people see it. JSON has no infinity, so that counts as no value.</summary>
    public static Cell Number(double number, string text) => double.IsFinite(number) ? new(number, text) : default;

    /// <summary>Programs get milliseconds, so the name of the column ends with "Ms".</summary>
    public static Cell Duration(TimeSpan? time) =>
        time is { } known ? new((long)known.TotalMilliseconds, HumanText.FormatDuration(known)) : default;

    /// <summary>Programs get UTC in the form of RFC 3339.</summary>
    public static Cell Time(DateTimeOffset? time) => time is { } known
        ? new(known.UtcDateTime.ToString(JsonText.TimeFormat, CultureInfo.InvariantCulture), HumanText.FormatTime(known))
        : default;

    public static Cell List(IEnumerable<int> numbers) => new(numbers.Select(static number => (Cell)number).ToArray());

    public static Cell List(IEnumerable<string> texts) => new(texts.Select(static text => (Cell)text).ToArray());

    /// <summary>Returns the exact value as a text.</summary>
    public string FormatExact() => Value switch
    {
        bool flag => flag ? "true" : "false",
        Cell[] items => string.Join(',', items.Select(static item => item.FormatExact())),
        Table table => JsonRows.Format(table.Columns, table.Rows, isIndented: false),
        _ => Convert.ToString(Value, CultureInfo.InvariantCulture) ?? "",
    };

    /// <summary>Returns what people see. It has no control characters.</summary>
    public string FormatForPeople() => HumanText.EscapeForPeople(Text ?? (FormatExact() is { Length: > 0 } exact ? exact : "-"));
}
