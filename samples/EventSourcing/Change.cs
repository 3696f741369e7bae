namespace EventSourcing;

/// <summary>The event that a client asks for.</summary>
/// <param name="Version">One more than the version that the client has seen. If somebody else was faster, the change is refused.</param>
internal sealed record Change(int Version, string Type, int Amount = 0);
