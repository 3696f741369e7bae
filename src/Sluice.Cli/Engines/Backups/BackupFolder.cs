using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Sluice.Storage.Disks;

namespace Sluice.Cli.Engines.Backups;

/// <summary>
/// A folder with backups. Each is a file <c>NAME.backup</c>: the line <c>sluice-backup 1 SHA-256</c>, and then the <see cref="Manifest"/>
/// as JSON, which has that hash. It is written when all of its files in <c>chunks</c> are flushed. Every file gets its name by a rename,
/// so a run that is killed leaves only files that no backup uses.
/// </summary>
internal sealed class BackupFolder(string path)
{
    private const string Suffix = ".backup";
    private const string PartSuffix = ".part";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly PortableDisk _disk = new() { Pause = Thread.Sleep };
    private readonly string _chunks = Path.Combine(path, "chunks");

    /// <summary>Creates the folder, and keeps other writers out.</summary>
    public IDisposable Lock()
    {
        foreach (string directory in (string[])[path, _chunks])
        {
            try
            {
                if (OperatingSystem.IsWindows()) Directory.CreateDirectory(directory);
                else Directory.CreateDirectory(directory, Private | UnixFileMode.UserExecute);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new CommandFailedException($"Cannot create the folder {directory}. {e.Message} Name a folder that you can write to.");
            }
        }
        IDisposable held = _disk.TryLock(Path.Combine(_chunks, ".lock"))
            ?? throw new CommandFailedException($"Another backup is being written to {path}. Wait until it has ended.");
        foreach (string part in Directory.GetFiles(_chunks, "*" + PartSuffix)) File.Delete(part);
        return held;
    }

    /// <summary>Returns the names of the backups, the oldest first.</summary>
    public string[] List() => Directory.Exists(path)
        ? [.. Directory.GetFiles(path, "*" + Suffix).Select(static file => Path.GetFileName(file)[..^Suffix.Length])
            .Order(StringComparer.Ordinal)]
        : [];

    /// <summary>Returns the names of all backups, or only the given one. There is at least one.</summary>
    public string[] Choose(string? name) => Array.FindAll(List(), one => name is null || one == name) is [_, ..] found
        ? found
        : throw CommandFailedException.NotFound(name is null
            ? $"{path} has no backups.\n'sluice backup create' makes one."
            : $"{path} has no backup \"{name}\".\n'sluice backup list' shows their names.");

    public Manifest Read(string name) => TryRead(name)
        ?? throw new CommandFailedException($"{Path.Combine(path, name + Suffix)} is damaged, or from a newer release of Sluice.");

    public Manifest? TryRead(string name)
    {
        ReadOnlySpan<byte> file = File.ReadAllBytes(Path.Combine(path, name + Suffix));
        int start = file.IndexOf((byte)'\n') + 1;
        if (!file[..start].SequenceEqual(CreateFirstLine(file[start..]))) return null;
        try
        {
            Manifest? manifest = JsonSerializer.Deserialize(file[start..], ManifestJson.Default.Manifest);
            return manifest?.Name == name && manifest.Logs.All(IsSound) && manifest.Chunks.All(static chunk => IsHash(chunk?.Hash))
                ? manifest
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public void Write(Manifest manifest)
    {
        _disk.SyncDirectory(_chunks);
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(manifest, ManifestJson.Default.Manifest);
        string part = NamePart();
        using (FileStream file = Open(part))
        {
            file.Write(CreateFirstLine(json));
            file.Write(json);
            file.Flush(flushToDisk: true);
        }
        _disk.Rename(part, Path.Combine(path, manifest.Name + Suffix));
        _disk.SyncDirectory(path);
    }

    public bool Has(Chunk chunk) => new FileInfo(Path.Combine(_chunks, chunk.Hash)) is { Exists: true } file && file.Length == chunk.Bytes;

    public byte[] Read(Chunk chunk)
    {
        string file = Path.Combine(_chunks, chunk.Hash);
        return chunk.Bytes > 0 && Has(chunk) && File.ReadAllBytes(file) is var bytes && Hash(bytes) == chunk.Hash
            ? bytes
            : throw new CommandFailedException($"{file} is missing or damaged. New backups need 'create --full' once.");
    }

    /// <summary>Adds to an unfinished chunk, or begins one, and returns its path. No file stays open, as there may be thousands.</summary>
    public string Append(string? part, ReadOnlySpan<byte> bytes)
    {
        using FileStream file = Open(part ??= NamePart());
        file.Seek(0, SeekOrigin.End);
        file.Write(bytes);
        return part;
    }

    /// <summary>Finishes a chunk. It replaces one of the same name, which may be damaged.</summary>
    public Chunk Finish(string part, long end)
    {
        Chunk chunk;
        using (FileStream file = Open(part))
        {
            chunk = new Chunk(Convert.ToHexStringLower(SHA256.HashData(file)), file.Length, end);
            file.Flush(flushToDisk: true);
        }
        _disk.Rename(part, Path.Combine(_chunks, chunk.Hash));
        return chunk;
    }

    /// <summary>
    /// Deletes all but the newest backups of a cluster, and the chunks that no backup uses. Those of other clusters stay, so that a
    /// cluster that was formatted by accident doesn't push out what is needed to restore it. The newest without a doubt stays too.
    /// </summary>
    /// <returns>False if nothing was deleted, because a manifest can't be read.</returns>
    public bool Prune(Manifest newest, int keep)
    {
        HashSet<string> used = [];
        List<string> old = [];
        bool hasCertain = false;
        foreach (string name in Enumerable.Reverse(List()))
        {
            if (TryRead(name) is not { } manifest) return false;
            (bool isOwn, bool isCertain) = (newest.Continues(manifest), manifest.Doubt is null);
            if (isOwn && keep-- <= 0 && (hasCertain || !isCertain)) old.Add(name);
            else used.UnionWith(manifest.Chunks.Select(static chunk => chunk.Hash));
            hasCertain |= isOwn && isCertain;
        }
        foreach (string name in old) File.Delete(Path.Combine(path, name + Suffix));
        _disk.SyncDirectory(path);
        foreach (string file in Directory.GetFiles(_chunks))
        {
            if (Path.GetFileName(file) is var name && IsHash(name) && !used.Contains(name)) File.Delete(file);
        }
        return true;
    }

    private static bool IsSound(SavedLog? log) => log is { Start: >= 0 } && log.End >= log.Start
        && log.Open.All(static one => one is not null) && log.Offsets.All(static one => one is not null)
        && (log.Shares ?? []).All(static one => one is not null && one.Ranges.All(static range => range is not null));

    private static bool IsHash(string? name) => name is { Length: 2 * SHA256.HashSizeInBytes } && name.All(char.IsAsciiHexDigitLower);

    private static string Hash(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    private static byte[] CreateFirstLine(ReadOnlySpan<byte> json) => Encoding.ASCII.GetBytes($"sluice-backup 1 {Hash(json)}\n");

    private static FileStream Open(string file)
    {
        var options = new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, BufferSize = 0 };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = Private;
        return new FileStream(file, options);
    }

    private string NamePart() => Path.Combine(_chunks, $"{Guid.NewGuid():N}{PartSuffix}");
}
