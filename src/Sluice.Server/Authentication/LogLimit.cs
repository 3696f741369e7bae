using Sluice.Base;

namespace Sluice.Server.Authentication;

/// <summary>Keeps peers from filling the log: it allows some lines in ten seconds, and counts the others. Any lane may use it.</summary>
internal sealed class LogLimit(int maxLines)
{
    private const int PeriodMs = 10_000;

    private readonly Lock _lock = new();
    private Instant _periodEnd;
    private long _lines;

    /// <summary>Returns true if a line may be written. It should end with <paramref name="remark"/>, which tells what is missing.</summary>
    public bool Allows(Instant now, out string remark)
    {
        lock (_lock)
        {
            remark = now >= _periodEnd && _lines > maxLines ? $" ({_lines - maxLines} earlier failures were not logged.)" : "";
            if (now >= _periodEnd) (_periodEnd, _lines) = (now.PlusMs(PeriodMs), 0);
            return ++_lines <= maxLines;
        }
    }
}
