namespace Sluice.Cli.Support.Terminals;

/// <summary>
/// Shows how far long work is, with its rate and the time left, in one line of standard error. It shows nothing unless that is a terminal,
/// and nothing for work that ends at once. Only one thread may use it at a time.
/// </summary>
/// <param name="terminal">Where the line is shown.</param>
/// <param name="formatAmount">Formats what is counted, such as <see cref="HumanText.FormatSize"/>.</param>
/// <param name="time">The clock, or null for that of the system.</param>
internal sealed class ProgressBar(Terminal terminal, Func<double, string> formatAmount, TimeProvider? time = null) : IDisposable
{
    private const int BarWidth = 16;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private (long Timestamp, long Done)? _first;
    private TimeSpan _shownAfter;
    private long _shownDone;
    private int _length;
    private long? _firstLog;
    private TimeSpan _logAfter = TimeSpan.FromSeconds(3);

    /// <summary>Shows the state. It may be called for each record. The rate is that since the first call.</summary>
    /// <param name="done">How much is done.</param>
    /// <param name="total">How much there is in all, or null if that is unknown.</param>
    /// <param name="note">What stands at the end of the line.</param>
    /// <param name="showsRate">False if the note has a better rate and time, as for work that grows while it is done.</param>
    public void Show(long done, long? total = null, string? note = null, bool showsRate = true)
    {
        if (!terminal.IsErrorInteractive) return;
        (long began, long doneBefore) = _first ??= (_time.GetTimestamp(), done);
        TimeSpan elapsed = _time.GetElapsedTime(began);
        if (elapsed - _shownAfter < Pause) return;
        _shownAfter = elapsed;
        string state = showsRate ? Format(done, total, Math.Max(0, done - doneBefore) / elapsed.TotalSeconds) : FormatBar(done, total ?? 0);
        string line = $"{state}  {note}".TrimEnd();

        // A line that wraps could not be overwritten.
        line = line[..Math.Min(line.Length, terminal.GetSize().Columns - 1)];
        terminal.Error.Write($"\r{line.PadRight(_length)}");
        _length = terminal.Waits.BarLength = line.Length;
        if (done != _shownDone) terminal.Waits.Restart();
        _shownDone = done;
    }

    /// <summary>Removes the line, so that others can be written. The next <see cref="Show"/> brings it back.</summary>
    public void Clear()
    {
        if (_length > 0) terminal.Error.Write($"\r{new string(' ', _length)}\r");
        _length = terminal.Waits.BarLength = 0;
    }

    /// <summary>Stands in for the bar without a terminal: writes the state three seconds after the first call, then every ten.</summary>
    public void Log(string state)
    {
        if (terminal.IsErrorInteractive) return;
        terminal.Waits.Restart();
        TimeSpan elapsed = _time.GetElapsedTime(_firstLog ??= _time.GetTimestamp());
        if (elapsed < _logAfter) return;
        _logAfter = elapsed + TimeSpan.FromSeconds(10);
        Output.TryWrite(terminal.Error, state);
    }

    public void Dispose() => Clear();

    private static string FormatBar(long done, long total)
    {
        double share = Math.Clamp((double)done / Math.Max(1, total), 0, 1);
        string bar = new string('#', (int)(share * BarWidth)).PadRight(BarWidth, '-');
        return $"[{bar}] {(int)(share * 100),3} %";
    }

    private string Format(long done, long? total, double rate)
    {
        string amounts = $"{formatAmount(done)}  {formatAmount(rate)}/s";
        if (total is not (> 0 and long all)) return amounts;
        double secondsLeft = Math.Min(Math.Ceiling((all - done) / rate), int.MaxValue);
        string left = rate > 0 && done < all ? $"  {HumanText.FormatDuration(TimeSpan.FromSeconds(secondsLeft))} left" : "";
        return $"{FormatBar(done, all)}  {amounts}{left}";
    }
}
