using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Sluice.Outbox;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>What a release has stored still opens.</summary>
public sealed class ReleasedTablesTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("sluice-outbox-");

    [Theory]
    [MemberData(nameof(Release.With), "outbox", MemberType = typeof(Release))]
    public async Task Waiting_events_are_published_as_they_were_added_and_the_inbox_remembers(string version)
    {
        var release = new Release(version);
        release.Unpack("outbox", _folder.FullName);
        string[] ids = release.ReadLines("outbox-ids");
        await using Shop shop = await Shop.OpenAsync(options =>
            options.UseSqlite(SqliteFactory.Instance.CreateDataSource($"Data Source={_folder}/shop.db;Pooling=false;Default Timeout=600")));
        IHost host = await shop.StartAsync(options =>
            (options.TablePrefix, options.InboxRetention) = (new OutboxOptions().TablePrefix, TimeSpan.FromDays(365_000)));
        await shop.DrainAsync();

        var records = await shop.Cluster.Topic("orders").ReadAsync<string>();
        Assert.Equal(
            [
                $"a|coffee|null empty= 이름=값 event-id={ids[0]} event-sequence=2",
                $"a|none|event-id={ids[1]} event-sequence=3",
                $"none||event-id={ids[2]} event-sequence=4",
            ],
            records.Select(record => $"{record.Key ?? "none"}|{record.Value ?? "none"}|{Describe(record.Headers)}")
                .Order(StringComparer.Ordinal));
        await using DbTransaction transaction = await shop.BeginAsync();
        bool[] areNew = await host.Services.GetRequiredService<IInbox>().TryAddAllAsync(transaction, "billing", ["seen", "new"]);
        Assert.Equal([false, true], areNew);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static string Describe(Headers headers) =>
        string.Join(' ', headers.Select(static header => header.ValueIsNull ? header.Key : $"{header.Key}={header.GetString()}"));
}
