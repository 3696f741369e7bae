namespace Sluice.Load.Reports;

/// <summary>A cell in the <see cref="Chart"/>. A ratio that is NaN stands for a failure, and is listed without a bar.</summary>
/// <param name="Title">What the work is called.</param>
/// <param name="Ratio">Kafka's CPU time divided by Sluice's.</param>
/// <param name="FlushingRatio">The same while Kafka flushes, or null if that was not measured.</param>
internal sealed record ChartRow(string Title, double Ratio, double? FlushingRatio);
