using Sluice.Cli.Engines.Backups;

namespace Sluice.CliTests.Backups.Rules;

/// <summary>A place for backups that needs no flush, and notes the order of its changes.</summary>
internal sealed class MemoryFiles : IBackupFiles
{
    private readonly TemporaryDirectory _parts = new();

    public Dictionary<string, byte[]> Content { get; } = [];

    public List<string> Changes { get; } = [];

    public string Name => "place";

    public string PartsFolder => _parts.Path;

    public long MaxPartsBytes { get; set; } = long.MaxValue;

    public IDisposable Lock() => throw new NotSupportedException();

    public IEnumerable<string> List(string folder) =>
        [.. Content.Keys.Where(key => key == folder + Path.GetFileName(key)).Select(key => key[folder.Length..])];

    public long? FindSize(string key) => Content.GetValueOrDefault(key)?.Length;

    public byte[] Read(string key) => Content[key];

    public void Put(string part, string key)
    {
        Content[key] = File.ReadAllBytes(part);
        File.Delete(part);
        Changes.Add($"put {key}");
    }

    public void Delete(string key)
    {
        Content.Remove(key);
        Changes.Add($"delete {key}");
    }

    public void Settle(string folder) => Changes.Add($"settle {folder}");

    public void Dispose() => _parts.Dispose();
}
