namespace Sluice.Scenarios.Everyday;

/// <summary>
/// Finds a stall by counting looks, of which there is about one a second. Slow progress is no stall, and neither is a time in which the
/// whole machine stood still.
/// </summary>
internal sealed class Progress
{
    public const int MostIdleLooks = 60;

    private long _last = -1;
    private int _idleLooks;

    /// <summary>Returns true if there was work at too many looks in a row, and the figure has not changed.</summary>
    public bool IsStalled(bool hasWork, long figure)
    {
        _idleLooks = hasWork && figure == _last ? _idleLooks + 1 : 0;
        _last = figure;
        return _idleLooks > MostIdleLooks;
    }
}
