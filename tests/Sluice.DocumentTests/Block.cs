namespace Sluice.DocumentTests;

/// <summary>Code, a file or output on a page. README.md explains the options.</summary>
/// <param name="Line">The number of the first line of the text, counted from 1.</param>
/// <param name="Language">The first word behind the fence.</param>
/// <param name="Options">The other words behind the fence, which readers don't see.</param>
/// <param name="Text">What is between the fences.</param>
internal sealed record Block(int Line, string Language, string[] Options, string Text)
{
    public bool IsPicture => Language == "mermaid" || Has("diagram");

    public bool IsOutput => Language == "text" && this["file"] is null;

    /// <summary>False if nothing would be done with the block, or with one of its options.</summary>
    public bool IsUnderstood => Language switch
    {
        "sh" => HasOnly("background", "repeat", "fails"),
        "csharp" => HasOnly("background", "continues", "fails", "file"),
        _ when IsOutput => HasOnly("from", "unordered", "exact") && !string.IsNullOrWhiteSpace(Text),
        _ => this["file"] is not null && HasOnly("file", "continues"),
    };

    /// <summary>The value of an option of the form <c>name=value</c>, or null.</summary>
    public string? this[string name] =>
        Options.FirstOrDefault(option => option.StartsWith($"{name}=", StringComparison.Ordinal))?[(name.Length + 1)..];

    public bool Has(string option) => Options.Contains(option);

    public override string ToString() => $"{Language} {string.Join(' ', Options)}\n{Text}";

    private bool HasOnly(params string[] names) => Options.All(option => names.Contains(option.Split('=')[0]));
}
