using Xunit;

namespace Sluice.Tests.Client.WithCluster;

/// <summary>What consumers and producers make of the headers that name an event and its type.</summary>
public sealed class EventIdentityTests : ClusterTest
{
    [Fact]
    public async Task A_record_of_another_type_is_refused_unless_it_is_a_tombstone()
    {
        foreach (string? value in (string?[])[null, "{}"])
            await Kafka.ProduceAsync(Topic, "k", value, new Headers().Add("event-type", "Cancelled;Event"), Token);
        await using var records = Kafka.ConsumeAsync<Paid?>(Topic, from: StartFrom.Beginning).GetAsyncEnumerator(Token);

        Assert.True(await records.MoveNextAsync() && records.Current.IsTombstone);
        var refusal = await Assert.ThrowsAsync<DeserializationException>(async () => await records.MoveNextAsync());
        Assert.Contains("the type \"Cancelled\", and not \"Paid\"", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_result_of_an_event_gets_its_own_id_but_copied_bytes_and_a_chosen_id_stay()
    {
        await Kafka.ProduceAsync(Topic, "k", "event", new Headers().Add("event-id", "own"), Token);

        Assert.Equal("own derived", await ForwardAsync<string, string>("a", "b"));
        Assert.Equal("own derived", await ForwardAsync<string, byte[]>([1], [2]));
        Assert.Equal("own own", await ForwardAsync<byte[], byte[]>([1], [2]));
        Assert.Equal("own own", await ForwardAsync<ReadOnlyMemory<byte>, byte[]>([1], [2]));
        Assert.Equal("own chosen", await ForwardAsync<string, string>("a", "b", chosenId: "chosen"));
    }

    private async Task<string> ForwardAsync<TRead, TSent>(TSent first, TSent second, string? chosenId = null)
    {
        Headers consumed = (await Kafka.ConsumeAsync<TRead>(Topic, from: StartFrom.Beginning).FirstAsync(Token)).Headers;
        var copy = new Headers(consumed).Add("tenant", "a");
        await Kafka.ProduceAsync(Topic, "k", first, consumed, Token);
        await Kafka.ProduceAsync(Topic, "k", second, chosenId is null ? copy : copy.Add("event-id", chosenId), Token);
        return string.Join(' ', (await Cluster.Topic(Topic).ReadAsync<byte[]>(Token)).TakeLast(2)
            .Select(static result => result.Headers.GetString("event-id") is { Length: < 36 } id ? id : "derived"));
    }

    internal readonly record struct Paid(int Amount);
}
