using System.IO.MemoryMappedFiles;
using System.Text;

namespace Sluice.Scenarios.Outages;

/// <summary>What the disk of a <see cref="SickMachine"/> does.</summary>
internal enum DiskState
{
    Healthy,
    Hung,
    FlushesHung,
    Slow,
}

/// <summary>Steers the disk and the clock of a node that has <c>sick-machine.c</c> preloaded. That file describes the layout.</summary>
internal sealed class SickMachine : IDisposable
{
    public const int SlowDiskMs = 200;

    private const int DiskAt = 0;
    private const int DelayAt = 4;
    private const int ClockAt = 8;
    private const int FolderAt = 12;
    private const int FileBytes = 1024;

    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _steering;

    public SickMachine(string path)
    {
        SteeringFile = path;
        _file = MemoryMappedFile.CreateFromFile(path, FileMode.Create, mapName: null, FileBytes);
        _steering = _file.CreateViewAccessor();
        _steering.Write(DelayAt, SlowDiskMs);
    }

    public string SteeringFile { get; }

    /// <summary>Compiles the library into a folder, and returns its path.</summary>
    public static string Compile(string folder)
    {
        string library = Path.Combine(folder, "sick-machine.so");
        string source = Path.Combine(AppContext.BaseDirectory, "Outages", "sick-machine.c");
        SluiceProgram.Succeed("gcc", "-O2", "-shared", "-fPIC", "-o", library, source, "-ldl");
        return library;
    }

    /// <summary>Changes how the files in a folder are written.</summary>
    public void SetDisk(DiskState state, string folder)
    {
        byte[] name = Encoding.UTF8.GetBytes(folder + "/\0");
        _steering.WriteArray(FolderAt, name, 0, name.Length);
        _steering.Write(DiskAt, (int)state);
    }

    public void SetClockAhead(TimeSpan time) => _steering.Write(ClockAt, (int)time.TotalSeconds);

    public void Heal()
    {
        _steering.Write(DiskAt, (int)DiskState.Healthy);
        SetClockAhead(TimeSpan.Zero);
    }

    public void Dispose()
    {
        _steering.Dispose();
        _file.Dispose();
    }
}
