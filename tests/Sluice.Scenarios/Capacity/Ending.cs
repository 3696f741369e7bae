namespace Sluice.Scenarios.Capacity;

/// <summary>Why a node got no more.</summary>
internal enum Ending
{
    /// <summary>It keeps refusing, with an error after which clients try again.</summary>
    Refuses,

    /// <summary>It refuses with an error at which clients give up.</summary>
    RefusesForGood,

    /// <summary>It no longer knows something that it has acknowledged.</summary>
    Forgets,
    Stalls,
    Dies,

    /// <summary>The campaign stops at this count. The node might take more.</summary>
    BoundOfCount,

    /// <summary>The campaign stops after this time. The node might take more.</summary>
    BoundOfTime,
}
