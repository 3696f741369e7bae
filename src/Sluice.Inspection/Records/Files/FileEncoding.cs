using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Sluice.Inspection.Records.Files;

/// <summary>Finds the encoding that a user names, and judges the guess that a file without one is Windows-1252.</summary>
internal static partial class FileEncoding
{
    /// <summary>Stands for bytes that the named encoding doesn't have, so that their line can be told. No text has it.</summary>
    public const string Undecodable = "\uFDD0";

    public const string Advice = "Save it as UTF-8, or name its encoding, such as --encoding cp949 (Korean), cp932 (Japanese), gbk or big5 "
        + "(Chinese), cp1250 (Central European), cp1251 (Cyrillic) or cp1252 (Western).";

    /// <summary>
    /// What French, Spanish, Portuguese, Italian and the Nordic languages add to ASCII. The first has the letters that are the same in
    /// Windows-1250, among them those of German and Dutch.
    /// </summary>
    private static readonly string[] WesternAlphabets =
        ["áâäçéëíîóôöúüß", "àâçéèêëîïôœùûü", "áéíñóúüºª", "áàâãçéêíóôõú", "àèéìòù", "åæøäöé", "µ"];

    public static Encoding Western { get; } = CodePagesEncodingProvider.Instance.GetEncoding(1252)!;

    public static ReadOnlySpan<byte> UndecodableBytes => "\uFDD0"u8;

    /// <summary>Takes a name such as euc-kr, or a code page such as 949 or cp949. Returns null if there is none.</summary>
    public static Encoding? Find(string name)
    {
        name = name.Trim().ToLowerInvariant() switch
        {
            "utf8" or "utf-8-sig" => "utf-8",
            "latin-1" => "latin1",
            "macroman" or "mac-roman" => "macintosh",
            "euc-kr" or "uhc" => "949", // People say EUC-KR for Windows's larger set.
            var other => other,
        };
        var fallback = new DecoderReplacementFallback(Undecodable);
        EncoderFallback unused = EncoderFallback.ExceptionFallback;
        EncodingProvider pages = CodePagesEncodingProvider.Instance;
        try
        {
            return int.TryParse(CodePage().Match(name).Groups[1].ValueSpan, CultureInfo.InvariantCulture, out int page)
                ? pages.GetEncoding(page, unused, fallback) ?? Encoding.GetEncoding(page, unused, fallback)
                : pages.GetEncoding(name, unused, fallback) ?? Encoding.GetEncoding(name, unused, fallback);
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }

    /// <summary>
    /// Any bytes can be read as Windows-1252. But those of other encodings give runs of accents and signs, such as ±èÃ¶¼ö, or words that
    /// mix languages, such as Dvoøák.
    /// </summary>
    public static bool LooksWestern(string text)
    {
        if (MisplacedSign().IsMatch(text)) return false;
        foreach (ValueMatch found in Word().EnumerateMatches(text))
        {
            ReadOnlySpan<char> word = text.AsSpan(found.Index, found.Length);
            if (!Ascii.IsValid(word) && !IsWesternWord(word.ToString().ToLowerInvariant())) return false;
        }
        return true;
    }

    private static bool IsWesternWord(string word)
    {
        char[] accented = [.. word.Where(static letter => !char.IsAscii(letter))];
        if (accented.Length == word.Length) return word is [var only] && "àèéåøöóºªµ".Contains(only, StringComparison.Ordinal);
        return !ForeignSpelling().IsMatch(word) && Array.Exists(WesternAlphabets, alphabet => accented.All(alphabet.Contains));
    }

    [GeneratedRegex(@"\A(?:cp|ms|windows)?-?([1-9][0-9]{2,4})\z")]
    private static partial Regex CodePage();

    [GeneratedRegex(@"\p{L}+")]
    private static partial Regex Word();

    /// <summary>Three accents in a row, and Western letters where only those of Windows-1250 and 1257 can stand.</summary>
    [GeneratedRegex("""
        [^a-z]{3} | iæ\z | ì. | ñ[^aeiouáéíóú] | ñ\z | õ(?!e)
        | \Aè(?!r|mes?\z|s\z) | è[aeiouk]           # Černý begins so, but also the end of 2ème
        | (?:[aeiouydkptvz]|.b)ø(?!erne)[aei]       # Kateřina and Přerov, but not Høeg, Røed or Cookøerne
        | (?<![gjlmnrs])ø[aei][bcdhjkmpstvz]        # Břeclav and Řehoř
        | ..[ºª][a-rt-z] | \Aªt                     # Braşov and Ştefan
        | ã(?![oei]|s?\z|zi)                        # Bălan
        | [aeiouy]œ | œ[cmw] | [zkw]ê | ê[kwbd]     # Kraśnik and Częstochowa
        | [aeoy]æ\z | [aej]è\z                      # Kovač
        | (?<![ofrlbmsdjhpqg])û | î(?![tlnmcv])     # Szűcs and Rīga
        | ç[bdgjklnprtvz]                           # Bērzs
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex ForeignSpelling();

    [GeneratedRegex("""
        [^\x00-\x7F\p{L}\xA0€£¥¢°§©®™«»–—‘’“”„…•·×±²³¼½¾¿¡´]   # a rare sign
        | [€£¥¢°§©®™•·×±²³¼½¾´][^\x00-\x7F\xA0]                 # the first half of a letter of two bytes
        | [^\x00-\x7F\xA0][€£¥¢°§©•·×±²³¼½¾¿¡]                  # its second half
        | \p{L}[^\x00-\x7F\p{L}\xA0’´–—…·×]\p{L}                # a sign within a word
        | [£¥³¼¾]\p{L} | [\p{L}-[m]][³¿¾]                       # Polish and Slovak letters
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex MisplacedSign();
}
