using System.IO.Enumeration;

namespace Sluice.Inspection;

/// <summary>
/// Chooses topics or groups by their whole names. <c>*</c> stands for any text, and <c>?</c> for one character. Behind a backslash, a
/// character stands for itself.
/// </summary>
internal static class NamePattern
{
    public static bool IsPattern(string word) => word.AsSpan().ContainsAny('*', '?');

    public static bool Matches(string word, string name) =>
        word == name || (IsPattern(word) && FileSystemName.MatchesSimpleExpression(word, name, ignoreCase: false));

    /// <summary>For a filter, which lets all names pass if it has no words.</summary>
    public static bool Admits(string[] words, string name) => words is [] || Array.Exists(words, word => Matches(word, name));
}
