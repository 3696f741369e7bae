using Sluice.Protocol;
using Xunit;

namespace Sluice.CliTests.Mirroring;

public sealed class ManyGroupsTests : MirrorPair
{
    private const int Groups = 120;

    [Fact]
    public async Task Groups_share_all_requests_but_their_commits()
    {
        await WriteAsync(Old, "abcd");
        await using KafkaClient source = Old.CreateClient(), target = New.CreateClient();
        for (int i = 0; i < Groups; i++) await source.Admin.AlterGroupOffsetsAsync($"{i}", [new(Topic, 0, i % 5)], Token);

        Mirror(Old, New);

        int shared = Old.Faults.Count(ApiKey.OffsetFetch) + New.Faults.Count(ApiKey.OffsetFetch) + New.Faults.Count(ApiKey.Produce);
        Assert.InRange(shared, 1, Groups / 2);
        var copied = await target.Admin.ListOffsetsOfGroupsAsync(Enumerable.Range(0, Groups).Select(static i => $"{i}"), Token);
        Assert.All(copied, static (group, i) => Assert.Equal(i % 5, group.EnsureSuccess().Single().Offset.Value));
    }
}
