using System.Buffers.Binary;
using System.Text;
using Sluice.Registry;
using Sluice.Registry.State;
using Sluice.Registry.Store;
using Xunit;

namespace Sluice.RegistryTests;

public sealed class LogReplayTests
{
    [Theory]
    [InlineData(0, 6, 2)]
    [InlineData(0, 2, 1)]
    [InlineData(4, 6, 1)]
    public void A_version_gets_another_id_only_if_compaction_may_have_removed_its_deletion(long first, long second, int validId)
    {
        var replay = new LogReplay(new LogPosition(new RegistryView(RegistryState.Empty)), static (_, _) => { });
        replay.Add(OwnBatch(first, id: 1, "'int'"));
        replay.Add(OwnBatch(second, id: 2, "'long'"));

        RegistryState state = replay.Finish(second + 2)!.State;
        Assert.Equal((validId, validId == 2), (state.Find("a", 1, withDeleted: false)!.Id, state.Disputed.IsEmpty));
    }

    private static byte[] OwnBatch(long offset, int id, string schema)
    {
        (string key, string value) = Samples.Stored("a", 1, id, schema);
        var record = new LogRecord(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value));
        byte[] batch = default(WriteSlot).Fill([record], WriteSlot.CreateMark(), timestampMs: 0);
        BinaryPrimitives.WriteInt64BigEndian(batch, offset);
        return batch;
    }
}
