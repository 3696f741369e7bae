using System.Globalization;
using System.Xml.Linq;

namespace Sluice.Load.Reports;

/// <summary>
/// Draws ratios as SVG, the highest first. The scale is logarithmic and bars begin at 1, so that a loss is as visible as a gain. There is
/// no background, and all colours have about the same contrast with white and with black.
/// </summary>
internal static class Chart
{
    private const string Caption = "Apache Kafka's CPU time ÷ Sluice's";
    private const string Grey = "#7a7f87";
    private const string Blue = "#3382d9";
    private const string Orange = "#d4661a";
    private const string Green = "#2e9a6b";
    private const int Width = 760;
    private const int Left = 300;
    private const int Right = Width - 50;
    private const int Top = 92;
    private const int RowHeight = 22;
    private const int BarHeight = 14;
    private const int SecondBarOffset = BarHeight + 2;

    private static readonly XNamespace Svg = "http://www.w3.org/2000/svg";

    public static string Draw(IReadOnlyCollection<ChartRow> rows)
    {
        double[] powers = [0, .. rows.SelectMany(row => (double[])[row.Ratio, row.FlushingRatio ?? 1], (_, ratio) => PowerOf(ratio))];
        int secondBars = rows.Count(row => row.FlushingRatio is not null);
        int least = (int)Math.Floor(powers.Min());
        int most = Math.Max(1, (int)Math.Ceiling(powers.Max()));
        int bottom = Top + (rows.Count * RowHeight) + (secondBars * SecondBarOffset);
        XElement svg = Element(
            "svg", ("width", Width), ("height", bottom + 8), ("viewBox", $"0 0 {Width} {bottom + 8}"), ("role", "img"),
            ("font-family", "system-ui, sans-serif"), ("font-size", 13), ("fill", Grey));
        svg.Add(new XElement(Svg + "title", Caption), Text(Caption, 4, 18, ("font-size", 16), ("font-weight", 600)));
        svg.Add(Text("Sluice flushes before it acknowledges. Above 1, Sluice needs less. The scale is logarithmic.", 4, 38));
        svg.Add(Text("■ Kafka's defaults, which don't flush", 4, 58, ("fill", Blue)));
        if (secondBars > 0) svg.Add(Text("■ Kafka with flush.messages=1", Left, 58, ("fill", Green)));
        for (int power = least; power <= most; power++)
        {
            svg.Add(Text(Times(Math.Pow(2, power), "0.###"), X(power), Top - 8, ("text-anchor", "middle")));
            svg.Add(Element(
                "rect", ("x", X(power)), ("y", Top), ("width", 1), ("height", bottom - Top), ("opacity", power == 0 ? 1 : 0.2)));
        }
        int y = Top;
        foreach (ChartRow row in rows.OrderByDescending(row => row.Ratio))
        {
            svg.Add(Text(row.Title, Left - 12, y + 15, ("text-anchor", "end")));
            AddBar(row.Ratio, Blue);
            if (row.FlushingRatio is { } flushingRatio)
            {
                y += SecondBarOffset;
                AddBar(flushingRatio, Green);
            }
            y += RowHeight;
        }
        return $"{svg}\n";

        void AddBar(double ratio, string colourOfGain)
        {
            double end = X(PowerOf(ratio));
            string colour = ratio >= 1 ? colourOfGain : Orange;
            svg.Add(Element(
                "rect", ("x", Math.Min(end, X(0))), ("y", y + 4), ("width", Math.Round(Math.Abs(end - X(0)))), ("height", BarHeight),
                ("fill", colour)));
            string figure = double.IsNaN(ratio) ? "failed" : Times(ratio, ratio < 2 ? "0.00" : "0.0");
            svg.Add(Text(figure, Math.Max(end, X(0)) + 6, y + 15, ("fill", colour), ("font-weight", 600)));
        }

        double X(double power) => Math.Round(Left + ((Right - Left) * (power - least) / (most - least)));
    }

    private static double PowerOf(double ratio) => double.IsFinite(Math.Log2(ratio)) ? Math.Log2(ratio) : 0;

    private static string Times(double ratio, string format) => ratio.ToString(format, CultureInfo.InvariantCulture) + "×";

    private static XElement Text(string text, double x, double y, params (string Name, object Value)[] attributes)
    {
        XElement element = Element("text", [("x", x), ("y", y), .. attributes]);
        element.Add(text);
        return element;
    }

    private static XElement Element(string name, params (string Name, object Value)[] attributes) =>
        new(Svg + name, attributes.Select(attribute => new XAttribute(attribute.Name, attribute.Value)));
}
