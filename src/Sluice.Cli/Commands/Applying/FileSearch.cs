using System.IO.Enumeration;
using Sluice.Base.Text;
using Sluice.Cli.Commands.Applying.Files;
using Sluice.Cli.Commands.Applying.Planning;

namespace Sluice.Cli.Commands.Applying;

/// <summary>Finds and loads the files that the arguments name. All sizes are checked before any file is parsed.</summary>
internal sealed class FileSearch(ReadingNotes notes)
{
    public const int MaxFileMebibytes = 16;
    private const int MaxTotalMebibytes = 64;

    private static readonly string[] Readable = ["*.yaml", "*.yml", "*.json"];

    /// <summary>What repositories and systems keep beside the files. A mounted ConfigMap has its files again in ..data.</summary>
    private static readonly string[] UnrelatedFolders = [".git", ".github", ".gitlab", ".idea", ".vscode", "..*"];

    private static readonly string[] UnrelatedFiles =
    [
        ".git*", ".editorconfig", ".DS_Store", "._*", "Thumbs.db", "desktop.ini", "README", "README.txt", "LICENSE", "*OWNERS", "Makefile",
        "*.md", "*.adoc", "*.png", "*.avsc", "*.proto",
    ];

    private readonly HashSet<string> _seen = [];
    private long _totalBytes;

    public List<(string Path, string Text)> Found { get; } = [];

    public void AddInput(Stream input) => Try("stdin", () => Load("stdin", input));

    public void Add(string path) => Try(path, () =>
    {
        if (Directory.Exists(path)) AddFolder(path);
        else AddFile(path);
    });

    private static bool Matches(string[] patterns, string name) =>
        patterns.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: true));

    private void AddFolder(string folder)
    {
        FileSystemInfo[] entries = new DirectoryInfo(folder).GetFileSystemInfos();

        // A submodule that is not checked out looks like this, and so does a volume that is not mounted.
        if (entries.Length == 0) LeaveOut(folder, "The folder is empty. Fill it or remove it.");
        foreach (FileSystemInfo entry in entries.OrderBy(static entry => entry.Name, StringComparer.Ordinal))
        {
            bool isFolder = entry is DirectoryInfo;
            if (Matches(isFolder ? UnrelatedFolders : UnrelatedFiles, entry.Name)) continue;

            string path = Path.Join(folder, entry.Name);
            string? reason = null;
            if (entry.Name.StartsWith('.')) reason = "it is hidden";
            else if (isFolder && entry.LinkTarget is not null) reason = "it is a link to a folder";
            else if (!isFolder && !Matches(Readable, entry.Name)) reason = "its name doesn't end with .yaml, .yml or .json";

            if (reason is null) Add(path);
            else LeaveOut(path, $"This is left out, because {reason}. Move it away, or name the files instead of their folder.");
        }
    }

    private void LeaveOut(string path, string message) => notes.LeaveOut(new Place(path), message, mayList: Sections.All);

    private void AddFile(string path)
    {
        using FileStream file = InputFile.Open(path);
        if (_seen.Add(Path.GetFullPath(path))) Load(path, file);
    }

    private void Load(string path, Stream input)
    {
        if (_totalBytes > MaxTotalMebibytes << 20) return;
        using var content = new MemoryStream();
        byte[] piece = new byte[16 * 1024];
        while (input.Read(piece) is > 0 and int count)
        {
            content.Write(piece, 0, count);
            if (content.Length <= MaxFileMebibytes << 20) continue;
            notes.Refuse(new Place(path), $"A file may have at most {MaxFileMebibytes} MiB. Split it, and apply the parts together.");
            return;
        }

        _totalBytes += content.Length;
        if (_totalBytes <= MaxTotalMebibytes << 20)
        {
            Found.Add((path, TextFile.Decode(content.ToArray())));
            return;
        }
        Found.Clear();
        notes.Refuse(default, $"The files of one run may have at most {MaxTotalMebibytes} MiB together. Name fewer.");
    }

    private void Try(string path, Action read)
    {
        try
        {
            read();
        }
        catch (CommandFailedException e)
        {
            notes.Problems.Add(new FileProblem(default, e.Message, e.Code));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            notes.Problems.Add(new FileProblem(default, $"Cannot read {path}: {e.Message}", ExitCode.Failed));
        }
    }
}
