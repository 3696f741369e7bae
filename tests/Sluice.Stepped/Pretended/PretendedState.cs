namespace Sluice.Stepped.Pretended;

/// <summary>What a pretended broker does.</summary>
internal enum PretendedState
{
    /// <summary>Its process has ended.</summary>
    Stopped,

    Running,

    /// <summary>It asks the controller to move its leaderships, and stops when that allows it.</summary>
    Stopping,

    /// <summary>Its machine is lost: connections stay open, and nothing comes over them.</summary>
    Silent,
}
