using System.Net;
using System.Net.Sockets;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Sluice.Outbox;
using Sluice.TestKit;

namespace ClientBenchmarks;

/// <summary>
/// Counts the round trips of a save with 1,000 rows and events, in a proxy before a PostgreSQL of its own. It needs no broker.
/// </summary>
internal sealed class OutboxRoundTrips
{
    private int _roundTrips;
    private volatile bool _isAsking;

    public static async Task RunAsync()
    {
        await using PostgresServer postgres = await PostgresServer.CreateAsync();
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        var counter = new OutboxRoundTrips();
        var settings = new NpgsqlConnectionStringBuilder(postgres.ConnectionString) { MaxPoolSize = 1, SslMode = SslMode.Disable };
        Task forwarding = counter.ForwardAsync(proxy, settings.Port);
        settings.Port = ((IPEndPoint)proxy.LocalEndpoint).Port;
        await using (var database = NpgsqlDataSource.Create(settings.ConnectionString)) await counter.MeasureAsync(database);
        await forwarding;
    }

    private async Task MeasureAsync(NpgsqlDataSource database)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:kafka"] = "localhost:9092";
        builder.AddSluice().AddOutbox(options => options.UsePostgreSql(database));
        using IHost host = builder.Build();
        await using var store = new Store(
            new DbContextOptionsBuilder<Store>().UseNpgsql(database).UseOutbox(host.Services.GetRequiredService<IOutbox>()).Options);
        await store.Database.EnsureCreatedAsync();
        await store.Database.ExecuteSqlRawAsync(new OutboxOptions().UsePostgreSql(database).GetSchemaScript());

        Console.WriteLine("| A save of 1,000 rows with an event each | Round trips, with begin and commit |");
        Console.WriteLine("|---|---|");
        foreach (bool hasTransaction in new[] { false, true })
        {
            int before = _roundTrips;
            await using IDbContextTransaction? transaction = hasTransaction ? await store.Database.BeginTransactionAsync() : null;
            for (int i = 0; i < 1000; i++)
            {
                Order order = store.Add(new Order()).Entity;
                store.AddEvent(order, "orders", () => ($"{order.Id}", "placed"));
            }
            await store.SaveChangesAsync();
            if (transaction is not null) await transaction.CommitAsync();
            Console.WriteLine($"| {(hasTransaction ? "in the application's transaction" : "by itself")} | {_roundTrips - before} |");
        }
    }

    private async Task ForwardAsync(TcpListener proxy, int port)
    {
        using TcpClient client = await proxy.AcceptTcpClientAsync();
        using var server = new TcpClient { NoDelay = true };
        await server.ConnectAsync(IPAddress.Loopback, port);
        await Task.WhenAny(CopyAsync(client, server, isRequest: true), CopyAsync(server, client, isRequest: false));
    }

    /// <summary>A round trip begins when the client sends something after the server has said that it is ready for a query.</summary>
    private async Task CopyAsync(TcpClient from, TcpClient to, bool isRequest)
    {
        byte[] buffer = new byte[1 << 16];
        while (await from.GetStream().ReadAsync(buffer) is > 0 and int count)
        {
            if (isRequest && !_isAsking) (_isAsking, _roundTrips) = (true, _roundTrips + 1);
            if (!isRequest && buffer.AsSpan(0, count - 1).EndsWith("Z\0\0\0\u0005"u8)) _isAsking = false;
            await to.GetStream().WriteAsync(buffer.AsMemory(0, count));
        }
    }

    private sealed class Order
    {
        public int Id { get; set; }

        public string Status { get; set; } = "placed";
    }

    private sealed class Store(DbContextOptions<Store> options) : DbContext(options)
    {
        public DbSet<Order> Orders => Set<Order>();
    }
}
