namespace Samples;

/// <summary>One HTTP request of a load. It must be safe to send it again.</summary>
public readonly record struct LoadRequest(string Method, string Path, string Json = "");
