namespace Sluice;

/// <summary>
/// The base of everything that the client throws, except <see cref="OperationCanceledException"/>, which is thrown only for the caller's
/// own token, <c>ConfigException</c>, <see cref="ArgumentException"/> and <see cref="ObjectDisposedException"/>.
/// </summary>
public class KafkaException(Error error, Exception? innerException = null) : Exception($"{error.Id} {error.Reason}", innerException)
{
    public Error Error => error;

    /// <summary>True if the same call may succeed later.</summary>
    public bool IsRetriable => error.IsRetriable;

    /// <summary>True if the producer or consumer can't be used any more.</summary>
    public bool IsFatal => error.IsFatal;
}
