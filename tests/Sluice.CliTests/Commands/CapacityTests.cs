using Sluice.Operations.Reporting;
using Xunit;

namespace Sluice.CliTests.Commands;

public sealed class CapacityTests
{
    /// <summary>A record of 929 bytes that is alone in its batch takes 1,000 bytes.</summary>
    private const string Megabyte = "capacity --rate 1000/s --size 929 --batch 1 ";

    [Theory]
    [InlineData("--peak 3x", "network in", "9000000")]
    [InlineData("--peak 3 --groups 4", "network out", "18000000")]
    [InlineData("--consumer-rate 300", "partitions, at least", "7")]
    [InlineData("--retention 1000s --replication 7", "disk", "20737418240")]
    [InlineData("--retention 1h", "brokers", "3")]
    [InlineData("--retention 7d --disk 500GB", "brokers", "6")]
    [InlineData("--network 1MB/s", "brokers", "10")]
    [InlineData("--replication 1", "brokers", "1")]
    [InlineData("--retention 1000s --replication 7", "disk of each", "3130260480")]
    [InlineData("--retention 1000s --replication 7 --no-flush", "disk of each", "2962488320")]
    [InlineData("--retention 1000s --replication 7 --disk 3000MB", "brokers for the disk", "8")]
    [InlineData("--replication 1 --flush-time 0.1ms", "flushes of each", "2000")]
    [InlineData("--replication 1 --flush-time 0.1ms", "journal writes of each", "8192000")]
    [InlineData("--replication 1 --flush-time 10ms", "journal writes of each", "2457600")]
    [InlineData("--replication 1 --flush-time 10ms", "disk writes of each", "4457600")]
    [InlineData("--replication 1 --flush-time 10ms", "write IOPS of each", "118")]
    [InlineData("--no-flush", "disk writes of each", "3000000")]
    [InlineData("--no-flush", "write IOPS of each", "12")]
    public void The_estimate_is_the_same_as_by_hand(string flags, string what, string needed) =>
        Assert.Contains($"\n{what}\t{needed}\t", RunningCommand.Run(Megabyte + flags).Out, StringComparison.Ordinal);

    [Fact]
    public void A_large_batch_is_written_once_and_flushed_by_itself()
    {
        string plan = RunningCommand.Run("capacity --rate 1000/s --size 299929 --batch 1 --replication 1 --peak 1 --retention 1h").Out;

        Assert.Contains("\nflushes of each\t1000\t", plan, StringComparison.Ordinal);
        Assert.Contains("\ndisk writes of each\t300000000\t", plan, StringComparison.Ordinal);
    }

    /// <summary>A batch has 71 bytes besides its record, and the journal takes up to 256 KiB.</summary>
    [Theory]
    [InlineData(262_073, 100), InlineData(262_074, 1000)]
    public void Batches_share_a_flush_as_long_as_the_journal_takes_them(int size, int flushes) => Assert.Contains(
        $"\nflushes of each\t{flushes}\t",
        RunningCommand.Run($"capacity --rate 1000/s --size {size} --batch 1 --replication 1 --peak 1 --retention 1h --flush-time 10ms").Out,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("--flush-time 0")]
    [InlineData("--peak 0.5x")]
    [InlineData("--peak NaN")]
    [InlineData("--peak 1,5")]
    [InlineData("--replication 0")]
    [InlineData("--consumer-rate 5/h")]
    [InlineData("--disk 0")]
    public void A_wrong_value_is_named(string flag)
    {
        ProgramResult result = RunningCommand.Run(Megabyte + flag);

        Assert.Equal(ExitCode.Usage, result.ExitCode);
        Assert.Contains(flag, result.Error, StringComparison.Ordinal);
    }
}
