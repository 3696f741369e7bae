using System.Text.Json;
using Sluice.Streams.AspNetCore;
using Sluice.Streams.Queries;
using Xunit;

namespace Sluice.StreamsTests.Runtime;

/// <summary>How the entries of a store look over HTTP.</summary>
public sealed class EntryJsonTests : ShopFixture
{
    [Fact]
    public async Task An_entry_is_shown_with_the_names_of_the_host_and_with_the_fields_of_a_tuple()
    {
        await SendAsync(A, "x");
        Instance shop = await StartAsync(streams => streams.From<string, string>("in").Select(value => (value, 7)).ToTable("pairs"));
        await shop.IdleAsync();
        var store = (StateStore<string, (string, int)>)shop.App.Store<string, (string, int)>("pairs");

        var entries = new LocalAnswers<string, (string, int)>(store, JsonSerializerOptions.Web).Find(A, null!, Token);

        Assert.Equal("""{"key":"a","value":{"item1":"x","item2":7}}""", (await entries.SingleAsync(Token)).ToJsonString());
    }
}
