using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Reopening;
using Xunit;

namespace Sluice.Tests.Storage.Disks;

public sealed class PortableDiskTests : FileSystemConformance
{
    private protected override IDisk Disk { get; } = new ReopeningDisk(new PortableDisk());

    [Fact]
    public void The_portable_disk_and_the_Linux_disk_respect_the_locks_of_each_other()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "there is only one of them elsewhere");
        using (IDisposable? ours = Disk.TryLock($"{Root}/.lock"))
        {
            Assert.NotNull(ours);
            Assert.Null(new LinuxDisk().TryLock($"{Root}/.lock"));
        }

        using IDisposable? theirs = new LinuxDisk().TryLock($"{Root}/.lock");
        Assert.NotNull(theirs);
        Assert.Null(Disk.TryLock($"{Root}/.lock"));
    }

    [Fact]
    public void A_rename_or_deletion_waits_for_another_program_that_has_the_file_open()
    {
        Assert.SkipUnless(OperatingSystem.IsWindows(), "Only on Windows can another program prevent a rename.");
        FileStream? scanner = null;
        var disk = new PortableDisk { Pause = _ => scanner!.Dispose() };
        Put($"{Root}/f", "x");

        scanner = File.OpenRead($"{Root}/f");
        disk.Rename($"{Root}/f", $"{Root}/g");
        scanner = File.OpenRead($"{Root}/g");
        disk.Open($"{Root}/g", DiskOpenMode.ReadWrite).Dispose();
        scanner = File.OpenRead($"{Root}/g");
        disk.DeleteFile($"{Root}/g");

        Assert.Empty(disk.List(Root));
    }

    [Fact]
    public void A_file_that_stays_in_use_fails_after_five_seconds()
    {
        Assert.SkipUnless(OperatingSystem.IsWindows(), "Only on Windows can another program prevent a rename.");
        int waitedMs = 0;
        var disk = new PortableDisk { Pause = ms => waitedMs += ms };
        using FileStream held = File.Create($"{Root}/f");

        Assert.Throws<DiskException>(() => disk.Rename($"{Root}/f", $"{Root}/g"));
        Assert.InRange(waitedMs, 5000, 5100);
    }

    [Fact]
    public void The_folder_of_a_topic_may_begin_with_the_name_of_a_device()
    {
        Disk.CreateDirectory($"{Root}/aux.events-0");
        Put($"{Root}/aux.events-0/f", "x");
        Disk.Rename($"{Root}/aux.events-0", $"{Root}/aux.events-0.1-delete");

        Assert.Equal("aux.events-0.1-delete", Assert.Single(Disk.List(Root)).Name);
        Assert.Equal(1, Assert.Single(Disk.List($"{Root}/aux.events-0.1-delete")).Length);
        Disk.DeleteDirectory($"{Root}/aux.events-0.1-delete");
        Assert.Empty(Disk.List(Root));
    }

    [Fact]
    public void New_folders_and_files_are_closed_to_others()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no such modes.");
        if (OperatingSystem.IsWindows()) return;
        Disk.CreateDirectory($"{Root}/folder");
        Disk.Open($"{Root}/file", DiskOpenMode.CreateNew).Dispose();

        Assert.Equal(default, (File.GetUnixFileMode($"{Root}/folder") | File.GetUnixFileMode($"{Root}/file")) & UnixFileMode.OtherRead);
    }
}
