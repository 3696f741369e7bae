using System.Diagnostics;
using Sluice.Storage.Disks;
using Xunit;

namespace Sluice.Tests.Storage.Disks;

/// <summary>Tests for the disks that use real files.</summary>
public abstract class FileSystemConformance : DiskConformance, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    protected override string Root => _folder.Path;

    protected override bool IgnoresCase => !OperatingSystem.IsLinux();

    public void Dispose()
    {
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public void The_message_of_a_failure_names_operation_and_path()
    {
        DiskException thrown = Assert.Throws<DiskException>(() => Disk.Open($"{Root}/nowhere/f", DiskOpenMode.Read));
        Assert.StartsWith($"open {Root}/nowhere/f: ", thrown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Other_users_can_neither_enter_a_new_folder_nor_read_a_new_file()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no file modes.");
        Disk.CreateDirectory($"{Root}/t-0");
        Disk.Open($"{Root}/journal", DiskOpenMode.CreateNew).Dispose();

        Assert.All(["t-0", "journal"], name =>
            Assert.False(OperatingSystem.IsWindows() || File.GetUnixFileMode($"{Root}/{name}").HasFlag(UnixFileMode.OtherRead)));
    }

    [Fact]
    public void A_file_counts_as_missing_only_if_the_system_says_so()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows says that a file with too long a name is missing.");
        string tooLong = $"{Root}/{new string('x', 300)}";

        Assert.Throws<DiskException>(() => Disk.Find(tooLong));
        Assert.Throws<DiskException>(() => Disk.FileExists(tooLong));
        Assert.Throws<DiskException>(() => Disk.DirectoryExists(tooLong));
    }

    [Fact]
    public void The_time_of_the_last_change_is_in_milliseconds()
    {
        Put($"{Root}/f", "x");
        File.SetLastWriteTimeUtc($"{Root}/f", DateTime.UnixEpoch.AddMilliseconds(1_700_000_000_123));
        Assert.Equal(1_700_000_000_123, Disk.Find($"{Root}/f")!.Value.ModifiedMs);
    }

    [Fact]
    public void A_failed_flush_throws()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux has /dev/full.");

        // The flush of .NET ignores this error. For such a device, fsync returns EINVAL.
        using IDiskFile full = Disk.Open("/dev/full", DiskOpenMode.ReadWrite);
        Assert.Throws<DiskException>(full.Flush);
    }

    [Fact]
    public void A_full_disk_is_distinguished_from_other_failures()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux has /dev/full.");
        using IDiskFile full = Disk.Open("/dev/full", DiskOpenMode.ReadWrite);
        DiskException thrown = Assert.Throws<DiskException>(() => full.WriteAt(0, [1]));
        Assert.Equal(DiskFailure.Full, thrown.Failure);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Java_and_Sluice_respect_the_locks_of_each_other()
    {
        TestKit.Installed.Require("java", "javac"); // only a JDK runs source files
        string source = $"{Root}/Locker.java";
        File.WriteAllText(source, """
            import java.nio.channels.*;
            import java.nio.file.*;
            public class Locker {
                public static void main(String[] args) throws Exception {
                    FileChannel channel = FileChannel.open(Paths.get(args[0]), StandardOpenOption.WRITE, StandardOpenOption.CREATE);
                    System.out.println(channel.tryLock() == null ? "refused" : "locked");
                    System.out.flush();
                    System.in.read();
                }
            }
            """);
        IDisposable? ours = Disk.TryLock($"{Root}/.lock");
        Assert.NotNull(ours);
        Assert.Equal("refused", AskJava(source, static _ => { }));
        ours.Dispose();
        IDisposable? whileJava = null;
        Assert.Equal("locked", AskJava(source, _ => whileJava = Disk.TryLock($"{Root}/.lock")));
        Assert.Null(whileJava);
        using IDisposable? after = Disk.TryLock($"{Root}/.lock");
        Assert.NotNull(after);
    }

    private string? AskJava(string source, Action<string?> whileItRuns)
    {
        var start = new ProcessStartInfo("java", ["-Xshare:auto", "-XX:TieredStopAtLevel=1", source, $"{Root}/.lock"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using Process java = Process.Start(start)!;
        string? response = java.StandardOutput.ReadLine();
        whileItRuns(response);
        java.StandardInput.Close();
        Assert.True(java.WaitForExit(600_000));
        return response;
    }

    [Fact]
    public void A_link_to_a_folder_has_the_id_of_that_folder()
    {
        Disk.CreateDirectory($"{Root}/a");
        Disk.CreateDirectory($"{Root}/b");
        Directory.CreateSymbolicLink($"{Root}/c", "a/");

        UInt128?[] ids = [.. Disk.List(Root).Select(static entry => entry.FileId)];

        Assert.NotEqual(ids[0], ids[1]);
        Assert.Equal(ids[0], ids[2]);
    }

    [Fact]
    public void A_folder_keeps_its_id_if_its_parent_is_reached_through_a_link()
    {
        Disk.CreateDirectory($"{Root}/disks/2/t-0");
        Disk.CreateDirectory($"{Root}/disks/1");
        Directory.CreateSymbolicLink($"{Root}/a", "disks/1");
        Directory.CreateSymbolicLink($"{Root}/b", $"{Root}/disks/2");
        Directory.CreateSymbolicLink($"{Root}/a/t-0", "../2/t-0");

        Assert.Equal(Assert.Single(Disk.List($"{Root}/b")).FileId, Assert.Single(Disk.List($"{Root}/a")).FileId);
    }

    [Fact]
    public void A_link_to_a_file_never_passes_for_a_shorter_file()
    {
        File.WriteAllBytes($"{Root}/file", new byte[1000]);
        File.CreateSymbolicLink($"{Root}/link", "file");

        Assert.True(Disk.List(Root)[1] is { Length: 1000 } or { IsBrokenLink: true });
    }
}
