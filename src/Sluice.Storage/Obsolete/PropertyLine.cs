using Successor = Sluice.Base.Text.PropertyLine;

namespace Sluice.Storage.Properties;

/// <summary>The name that <see cref="Successor"/> had in release 0.2.0.</summary>
[Obsolete("Use Sluice.Base.Text.PropertyLine.")]
public readonly record struct PropertyLine(string Key, string Value, int Line, bool IsMalformed = false);
