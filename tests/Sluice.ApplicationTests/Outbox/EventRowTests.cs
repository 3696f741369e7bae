using Microsoft.Data.Sqlite;
using Sluice.ApplicationTests.Hosts;
using Sluice.Outbox;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

public sealed class EventRowTests
{
    [Fact]
    public async Task A_row_has_its_own_id_and_the_headers_of_its_serializers_but_not_the_history_of_a_consumed_event()
    {
        OutboxOptions options = new OutboxOptions().UseSqlite(SqliteFactory.Instance.CreateDataSource("Data Source=:memory:"));
        var writer = new OutboxWriter(options, new SerdeRegistry().Add(new MarkingSerde<string>()), () => { }, new LogLines());
        var consumed = new Headers { { "event-id", "e1" }, { "event-sequence", "7" }, { "sluice-attempt", "3" }, { "tenant", "a" } };

        StoredEvent row = await writer.ToRowAsync(Guid.Empty, "later", target: "orders", "k", "v", consumed, CancellationToken.None);

        Assert.Equal($"tenant=a event-id={Guid.Empty} Key=orders Value=orders", string.Join(' ', StoredHeaders.Read(row.Headers)));
    }
}
