namespace Sluice.Registry.State;

/// <summary>What may be changed in a subject or a context.</summary>
internal static class Modes
{
    public const string ReadWrite = "READWRITE";
    public const string ReadOnly = "READONLY";
    public const string ReadOnlyOverride = "READONLY_OVERRIDE";
    public const string Import = "IMPORT";

    public static readonly string[] All = [ReadWrite, ReadOnly, ReadOnlyOverride, Import];
}
