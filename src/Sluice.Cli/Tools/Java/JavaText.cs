using System.Globalization;
using System.Numerics;

namespace Sluice.Cli.Tools.Java;

/// <summary>Formats values as Java does.</summary>
internal static class JavaText
{
    /// <summary>Formats a number as <c>Double.toString</c>: <c>1.0</c>, <c>0.25</c>, <c>1.048576E7</c>.</summary>
    public static string Format(double number) => FormatFloat(number);

    /// <summary>Formats a <see cref="float"/> as <c>Float.toString</c>, and a <see cref="double"/> as <c>Double.toString</c>.</summary>
    public static string FormatFloat<T>(T number) where T : IFloatingPointIeee754<T>
    {
        if (!T.IsFinite(number)) return number.ToString(null, CultureInfo.InvariantCulture);
        if (T.IsZero(number) || double.CreateChecked(T.Abs(number)) is >= 1e-3 and < 1e7)
        {
            string plain = number.ToString("R", CultureInfo.InvariantCulture);
            return plain.Contains('.', StringComparison.Ordinal) ? plain : plain + ".0";
        }
        for (int decimals = 1; ; decimals++)
        {
            string text = number.ToString($"E{decimals}", CultureInfo.InvariantCulture);
            if (T.Parse(text, CultureInfo.InvariantCulture) != number) continue;
            string[] parts = text.Split('E');
            return $"{parts[0]}E{int.Parse(parts[1], CultureInfo.InvariantCulture)}";
        }
    }

    public static string Format(bool value) => value ? "true" : "false";

    /// <summary>Formats a list or set: <c>[a, b]</c>.</summary>
    public static string FormatList<T>(IEnumerable<T> items) => $"[{string.Join(", ", items)}]";
}
