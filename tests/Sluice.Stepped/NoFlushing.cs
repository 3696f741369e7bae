namespace Sluice.Stepped;

/// <summary>For tests of acknowledged records that are not on the disk, and of other flushes, which the default would hide.</summary>
internal static class NoFlushing
{
    public static readonly (string Name, string Value) OfNode = ("sluice.log.flush.before.ack", "false");
    public static readonly (string Name, string Value) OfTopic = ("sluice.flush.before.ack", "false");

    /// <summary>A node that flushes gets no setting, so that the default is tested.</summary>
    public static (string Name, string Value)[] Unless(bool isFlushing) => isFlushing ? [] : [OfNode];
}
